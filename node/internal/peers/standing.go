// Members poll each other for their progress, clocks and links. The answers are unverified.

package peers

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// AskEvery is how often a node asks every member how it stands.
const AskEvery = 5 * time.Second

// Standings are what the members said of themselves when last asked.
type Standings struct {
	self    string
	members func() *Set
	host    *p2p.Host
	store   *store.Store
	path    *raftpath.Path

	mu sync.Mutex
	of map[string]Answer
}

// NewStandings takes no path, because a path needs [Standings.OwnLinks] to be made.
func NewStandings(self string, members func() *Set, host *p2p.Host, s *store.Store) *Standings {
	return &Standings{self: self, members: members, host: host, store: s}
}

// AskOver sets the path that carries the questions. Call it before Poll, AskAll and Own.
func (s *Standings) AskOver(path *raftpath.Path) { s.path = path }

// Poll asks every other member and keeps the answers. It lists who has just been lost and who is back.
func (s *Standings) Poll() (lost, back []string) { return s.set(s.AskAll()) }

// Answer is the result of polling one member.
type Answer struct {
	Says     *api.Standing // the last word; nil: none yet
	Ahead    time.Duration // its clock against this node's
	Answers  bool          // when last asked
	observer bool
	missed   int          // how often in a row it has not answered
	Links    links.Report // the last that it has sent
	behind   bool         // it runs, but has not shown all the entries that this node had applied
	Stuck    int          // for how many polls in a row it was behind and showed no progress
}

// lostAfter is how many questions in a row a member leaves unanswered before it
// counts as lost: one alone may be a restart.
const lostAfter = 2

// StuckAfter is after how many polls without progress a voter that is behind counts as failed.
const StuckAfter = 4

// Get is a member's answer to the last poll.
func (s *Standings) Get(id string) Answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.of[id]
}

// set keeps the answers of members only, and the last word of the silent ones.
// It lists who has just been lost and who is back, ascending.
func (s *Standings) set(now map[string]Answer) (lost, back []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, a := range now {
		before := s.of[id]
		if a.behind && (!a.Answers || before.Says != nil && a.Says.AppliedIndex == before.Says.AppliedIndex) {
			a.Stuck = before.Stuck + 1
			now[id] = a
		}
		if a.Answers {
			if before.missed >= lostAfter {
				back = append(back, id)
			}
			continue
		}
		a.Says, a.Links, a.missed = before.Says, before.Links, before.missed+1
		if a.missed == lostAfter {
			lost = append(lost, id)
		}
		now[id] = a
	}
	s.of = now
	slices.Sort(lost)
	slices.Sort(back)
	return lost, back
}

// ClockAhead is this node's clock against the median of the voters' clocks and its own: a few
// wrong ones move it little. Observers do not count, because one operator can add many.
func (s *Standings) ClockAhead() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	clocks := []time.Duration{0}
	for _, a := range s.of {
		if a.Answers && !a.observer {
			clocks = append(clocks, a.Ahead)
		}
	}
	slices.Sort(clocks)
	return -(clocks[(len(clocks)-1)/2] + clocks[len(clocks)/2]) / 2
}

// AskAll asks every other member now, and does not keep the answers.
func (s *Standings) AskAll() map[string]Answer {
	var mu sync.Mutex
	var wg sync.WaitGroup
	out := map[string]Answer{}
	for _, m := range s.members().Members {
		if m.Node == s.self {
			continue
		}
		wg.Go(func() {
			known, applied := s.path.Numbers().Committed, s.path.Head().Index
			said, err := s.path.StandingOf(m.Node)
			a := Answer{Answers: err == nil, Ahead: said.Ahead, observer: !slices.Contains(s.members().Voters, m.Node)}
			if err == nil {
				a.Says, a.Links = standingOf(said, known), links.Decode([]byte(said.Links))
				a.behind = said.Applied < min(known, applied)
			} else { // a link that loses large packets is made again and again, and then carries little
				a.behind = time.Since(s.host.Heard(m.Node)) < AskEvery
			}
			mu.Lock()
			defer mu.Unlock()
			out[m.Node] = a
		})
	}
	wg.Wait()
	return out
}

func standingOf(s raftpath.Standing, known uint64) *api.Standing {
	return &api.Standing{Role: string(s.Role), AppliedIndex: s.Applied, Lag: known - min(known, s.Applied),
		DiskFree: BytesOf(s.Free), DiskFull: s.Room != store.Enough,
		Version: s.Version, ClockAheadMS: s.Ahead.Milliseconds()}
}

// Own is what this node says of itself. As in its answer to a peer, entries that wait
// for their commit count as applied.
func (s *Standings) Own() *api.Standing {
	now, free := s.path.Numbers(), s.store.Free()
	return standingOf(raftpath.Standing{
		Role: now.Role, Applied: s.path.Head().Index, Free: free, Room: store.RoomOf(free), Version: buildinfo.Read().Version,
	}, now.Committed)
}

// BytesOf is a number of bytes for JSON, which carries 53 bits: nil when not known.
func BytesOf(free uint64) *uint64 {
	if free == math.MaxUint64 {
		return nil
	}
	free = min(free, 1<<53-1)
	return &free
}

// Responding are the members that this node reaches now.
func (s *Standings) Responding() []string {
	c := s.members()
	return slices.DeleteFunc(s.host.Connected(), func(id string) bool {
		return !c.Admit[id] || !s.Get(id).Answers && time.Since(s.host.Heard(id)) >= AskEvery
	})
}

// OwnLinks is what this node tells the members that poll it.
func (s *Standings) OwnLinks() links.Report {
	report := links.Report{}
	for _, id := range s.Responding() {
		via, _ := s.host.Relayed(id)
		report.Add(id, via)
	}
	return report
}
