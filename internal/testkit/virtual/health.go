//go:build byzantine

package virtual

import (
	"slices"
	"sync"
	"time"
)

// reconnect is the longest that a voter still counts as faulty after its fault has ended, while it is not back.
// Its peers may have just begun a dial that fails, and then pause.
const reconnect = 3 * time.Second

// health records which honest voters have been faulty, and when. The promises about time hold
// only while at most f voters are Byzantine or faulty.
type health struct {
	spare int // f, less the Byzantine voters

	mu      sync.Mutex
	spells  []*spell
	untimed time.Time // when more voters than that were last seen to be faulty
}

// spell is a time in which a voter is faulty.
type spell struct {
	voter *voter
	ended time.Time // the fault itself; zero: it has not, or the voter is gone
	until time.Time // zero: not known yet
}

func (s *spell) reaches(t time.Time) bool { return s.until.IsZero() || s.until.After(t) }

// impair counts a voter as faulty until end is called.
func (h *health) impair(v *voter) (end func()) {
	s := &spell{voter: v}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.spells = append(h.spells, s)
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		s.ended, s.until = time.Now(), time.Now().Add(reconnect)
	}
}

// review ends the spells of the voters that are back since their faults have ended.
func (h *health) review(isBack func(v *voter, since time.Time) bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.spells {
		if !s.ended.IsZero() && s.reaches(time.Now()) && isBack(s.voter, s.ended) {
			s.until = time.Now()
		}
	}
}

// isBack reports whether a voter is neither down nor cut off in the sense of the fault model: it has the attested log,
// and it and each other honest voter have heard each other.
func (c *checks) isBack(v *voter, since time.Time) bool {
	own := v.running.Load()
	if own == nil {
		return false
	}
	for _, other := range c.honest() {
		p := other.running.Load()
		if p == nil || other == v || !other.votes.Load() {
			continue
		}
		if !own.Parts().Host.Heard(other.id).After(since) || !p.Parts().Host.Heard(v.id).After(since) {
			return false
		}
	}
	_, final := own.Parts().Path.Positions()
	return final >= c.ledger.honest
}

// forget ends the spells of a voter that is no longer one.
func (h *health) forget(v *voter) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.spells {
		if s.voter == v && s.until.IsZero() {
			s.until = time.Now().Add(reconnect)
		}
	}
}

// faultySince reports whether a voter has been faulty after a time.
func (h *health) faultySince(v *voter, t time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.spells, func(s *spell) bool { return s.voter == v && s.reaches(t) })
}

// soundFor is how long a voter has not been faulty.
func (h *health) soundFor(v *voter) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	sound := Forever
	for _, s := range h.spells {
		if s.voter == v && s.reaches(time.Now()) {
			return 0
		} else if s.voter == v {
			sound = min(sound, time.Since(s.until))
		}
	}
	return sound
}

// anyFaultySince is faultySince for any voter.
func (h *health) anyFaultySince(t time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.spells, func(s *spell) bool { return s.reaches(t) })
}

// timelySince is when more than f voters were last faulty, which may be now. Call it at every step.
func (h *health) timelySince() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	faulty := map[*voter]bool{}
	for _, s := range h.spells {
		if s.reaches(time.Now()) && (s.voter.votes.Load() || s.voter.removed.Load()) {
			faulty[s.voter] = true
		}
	}
	if len(faulty) > h.spare {
		h.untimed = time.Now()
	}
	return h.untimed
}
