package raftpath

import (
	"context"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
)

// One voter's complaint replaces no leader. So a node passes an action that waits too long
// to all voters. Each checks it, offers it to the leader itself and times it.
const (
	shareEvery   = 100 * time.Millisecond // one action each time
	shareBurst   = 8                      // actions; after that, four in an election timeout
	witnessFor   = 15                     // election timeouts
	maxWitnessed = 8                      // actions of one peer at a time
)

// waiter is an action that this node has admitted and not seen in an entry.
type waiter struct {
	action  []byte
	applied chan result // holds one

	// Guarded by waits.mu.
	offered time.Time // to the present leader; zero: to none yet
	roomy   uint64    // waits.roomy then
	pardon  bool      // offered may still be reset for a new leader
	shared  bool      // the voters have it
}

// waits are these actions.
type waits struct {
	mu       sync.Mutex
	byAction map[string][]*waiter
	leader   string
	roomy    uint64          // live entries that had room for more actions
	delays   []time.Duration // of those applied since the last observation
	last     []byte          // the last action that was applied while it waited here
	lastSeq  uint64          // of its entry
	final    uint64          // the last final entry, as of finalAt
	finalAt  time.Time
}

func (s *waits) add(action []byte, shared bool) *waiter {
	w := &waiter{action: action, applied: make(chan result, 1), pardon: true, shared: shared}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byAction == nil {
		s.byAction = map[string][]*waiter{}
	}
	s.byAction[string(action)] = append(s.byAction[string(action)], w)
	return w
}

// remove reports whether other nodes have been asked to submit the action.
func (s *waits) remove(w *waiter) (shared bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var rest []*waiter
	for _, o := range s.byAction[string(w.action)] {
		if o != w {
			rest = append(rest, o)
		}
	}
	if len(rest) == 0 {
		delete(s.byAction, string(w.action))
	} else {
		s.byAction[string(w.action)] = rest
	}
	return w.shared
}

func (s *waits) has(action []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byAction[string(action)]) > 0
}

func (s *waits) offer(w *waiter) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w.offered.IsZero() {
		w.offered, w.roomy = time.Now(), s.roomy
	}
}

func (s *waits) each(f func(*waiter)) {
	for _, same := range s.byAction {
		for _, w := range same {
			f(w)
		}
	}
}

// restart starts all clocks again: a new group is not to blame for the one before.
func (s *waits) restart() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.each(func(w *waiter) { w.offered, w.pardon = time.Time{}, true })
	s.delays, s.last, s.lastSeq = nil, nil, 0
}

// newLeader does that once for each action, so that leaders gain nothing by taking turns.
func (s *waits) newLeader(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if id == s.leader {
		return
	}
	s.leader = id
	s.each(func(w *waiter) {
		if w.pardon && !w.offered.IsZero() {
			w.offered, w.roomy, w.pardon = time.Now(), s.roomy, false
		}
	})
}

// observe returns how long the oldest action has waited, and the recent delays.
func (s *waits) observe() (longest time.Duration, delays []time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	s.each(func(w *waiter) {
		if !w.offered.IsZero() {
			longest = max(longest, now.Sub(w.offered))
		}
	})
	delays, s.delays = s.delays, nil
	return longest, delays
}

// passedBy is how many entries with room to spare may go by before an action counts as passed over.
const passedBy = 8

// delivered hears of the newest committed entry. One that is less than half full shows
// that the leader had nothing else waiting.
func (s *waits) delivered(actions, bytes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if actions < MaxBatch/2 && bytes < MaxBatchBytes/2 {
		s.roomy++
	}
}

// passedOver reports whether an action has waited so long while such entries went by. Load
// does not explain that, and the leader may be causing the load.
func (s *waits) passedOver(long time.Duration) (passed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.each(func(w *waiter) {
		passed = passed || len(w.action) > 0 && !w.offered.IsZero() && s.roomy-w.roomy > passedBy && time.Since(w.offered) > long
	})
	return passed
}

// toShare picks the oldest action that has waited so long and that the voters do not have.
func (s *waits) toShare(after time.Duration) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var oldest *waiter
	s.each(func(w *waiter) {
		if !w.shared && !w.offered.IsZero() && (oldest == nil || w.offered.Before(oldest.offered)) {
			oldest = w
		}
	})
	if oldest == nil || time.Since(oldest.offered) < after {
		return nil
	}
	oldest.shared = true
	return oldest.action
}

// stranded picks an action that is in an entry here, each time that nothing has become final
// for so long: a leader may have given that entry to this node alone.
func (s *waits) stranded(final uint64, after time.Duration) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.finalAt.IsZero() || final != s.final || final >= s.lastSeq {
		s.final, s.finalAt = final, time.Now()
	}
	if time.Since(s.finalAt) < after {
		return nil
	}
	s.finalAt = time.Now()
	return s.last
}

// maxDelays is how many delays an observation reports.
const maxDelays = 16

// answerWaits gives those who wait for an action this node's own answer.
func (p *Path) answerWaits(outcomes []Outcome, entries [][]byte) {
	s := &p.waits
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := 0; i < len(outcomes) && len(s.byAction) > 0 && p.inspector != nil; i++ {
		actions := p.inspector.Actions(entries[i])
		for j := range min(len(actions), len(outcomes[i].Answers)) {
			if len(actions[j]) == 0 {
				continue // the key of a probe
			}
			for _, w := range s.byAction[string(actions[j])] {
				s.last, s.lastSeq = w.action, outcomes[i].Seq
				w.applied <- result{answer: outcomes[i].Answers[j], seq: outcomes[i].Seq, own: true}
				if !w.offered.IsZero() && len(s.delays) < maxDelays {
					s.delays = append(s.delays, time.Since(w.offered))
				}
			}
			delete(s.byAction, string(actions[j]))
		}
	}
}

// share passes one waiting action to the voters, where they could replace a leader.
func (p *Path) share() {
	voters := p.Group().Voters
	// Under overload every action waits long, and each one that is shared costs every voter as much as a write.
	if len(voters) < 4 || p.leaderNow() == "" || p.sharing.Tokens() < 1 {
		return
	}
	action := p.waits.toShare(p.cfg.Timing.Election / 8)
	if action == nil {
		action = p.waits.stranded(p.pos.getFinal(), p.cfg.Timing.Election/2)
	}
	if action == nil {
		return
	}
	p.sharing.Allow()
	request := append([]byte{askWitness}, action...)
	for _, id := range voters {
		if id != p.id {
			p.spawn(func() { _, _ = p.cfg.Host.Call(p.ctx, id, p2p.Forward, request) }) // a quorum is enough
		}
	}
}

// probe times a linearizable read as if it were an action, so that a leader which orders
// writes and answers no reads is noticed too.
func (p *Path) probe() {
	if len(p.Group().Voters) < 4 || p.running() == nil {
		return
	}
	w := p.waits.add(nil, true)
	defer p.waits.remove(w)
	for p.ctx.Err() == nil && p.Fatal() == nil && p.running() != nil {
		ctx, cancel := context.WithTimeout(p.ctx, p.cfg.Timing.Election/2)
		err := p.ReadIndex(ctx)
		if cancel(); err == nil || p.leaderNow() == "" {
			return
		}
		p.waits.offer(w)
		select {
		case <-time.After(againMost):
		case <-p.ctx.Done():
		}
	}
}

// serveWitness submits an action that has waited too long at a peer.
func (p *Path) serveWitness(from string, action []byte) ([]byte, error) {
	if !p.distrusts() || len(action) > MaxActionBytes {
		return nil, errRequest
	}
	if p.waits.has(action) {
		return nil, nil
	}
	if err := p.witnessed.enter(from, maxWitnessed); err != nil {
		return nil, err
	}
	p.spawn(func() {
		defer p.witnessed.leave(from)
		p.submitFor(action)
	})
	return nil, nil
}

// mustOrder reports whether a leader orders an action although Config.Admit has refused it
// as over quota. Admit also counts what never reaches the state, so a Byzantine node could
// provoke a refusal that the other voters take for censorship. Each peer has a few exceptions.
func (p *Path) mustOrder(from string, action []byte, refusal error) bool {
	if !p.distrusts() || codeOf(refusal) != machine.CodeOverQuota {
		return false
	}
	if answer, _, err := p.cfg.Check(action, refusal); answer != nil || err != nil {
		return false
	}
	return p.budgets.Spend(peerwork.Exceptions, from, 1, time.Now())
}

// submitFor submits an action on behalf of another node, if this one would admit it.
func (p *Path) submitFor(action []byte) {
	ctx, cancel := context.WithTimeout(p.ctx, witnessFor*p.cfg.Timing.Election)
	defer cancel()
	w := p.waits.add(action, true) // before the check, so that its entry cannot be missed
	defer p.waits.remove(w)
	if answer, _, err := p.cfg.Check(action, nil); answer == nil && err == nil {
		p.submit(ctx, w)
	}
}
