package raftpath

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// What no quota pays for is charged to the leader that sent it. Races between admission and
// apply cost an honest leader a little. When it has used a quarter of its allowance, at a quarter
// of the rate, it applies each entry on trial first: see package propose.
const (
	unpaidAllowance = 32 << 20
	unpaidPerSecond = 64 << 10 // by which the allowance refills
	ownShare        = 4

	emptyEntryCost = 2 << 10 // of an entry that has no paid action and does nothing that is due
)

// debtor is who is charged for an entry. A leader must pass on entries of earlier terms, which
// may be another leader's excess, so it has a second and larger allowance for those.
type debtor struct {
	id      string
	relayed bool
}

// debt is how much of an allowance is used.
type debt struct {
	bytes  float64
	stamp  machine.Stamp
	at     time.Duration // after debts.since
	forged bool          // some of it is what no honest leader orders
}

// debts belong to the Path, so that they outlast groups.
type debts struct {
	self string // this node, which has a smaller allowance

	mu    sync.Mutex
	of    map[debtor]debt
	since time.Time
}

// charge adds bytes to a debt and reports whether it is above its allowance. Cluster time
// refills the allowance, so that a follower which catches up judges as the others did. So does
// local time, because cluster time can stand still.
func (s *debts) charge(who debtor, bytes int, forged bool, stamp machine.Stamp) (d debt, exceeded bool) {
	allowance, rate := float64(unpaidAllowance), float64(unpaidPerSecond)
	if who.relayed {
		allowance += windowBytes
	} else if who.id == s.self {
		allowance, rate = allowance/ownShare, rate/ownShare
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.of == nil {
		s.of, s.since = map[debtor]debt{}, time.Now()
	}
	d, now := s.of[who], time.Since(s.since)
	stamp, now = max(stamp, d.stamp), max(now, d.at)
	if d.bytes -= rate * max((now-d.at).Seconds(), float64(stamp-d.stamp)/1000); d.bytes <= 0 {
		d = debt{}
	}
	d = debt{d.bytes + float64(bytes), stamp, now, d.forged || forged}
	s.of[who] = d
	return d, d.bytes > allowance
}

func (x *run) overdrawn(who debtor) bool {
	_, exceeded := x.debts.charge(who, 0, false, x.state.At().Stamp)
	return exceeded
}

// unpaid is what an applied entry costs its leader. forged: it holds what is no entry or no action.
func unpaid(inspector Inspector, entry []byte, o *apply.Outcome) (bytes int, forged bool) {
	if len(o.Unpaid) == len(o.Answers) && !o.Settled {
		bytes = emptyEntryCost
	}
	if len(o.Unpaid) == 0 && len(o.Answers) > 0 {
		return 0, false
	}
	actions := inspector.Actions(entry)
	if len(actions) == 0 && len(entry) > propose.LeastActionCost { // more than a tick
		return bytes + len(entry), true
	}
	for i, action := range actions {
		if refusal, unpaid := o.Unpaid[i]; unpaid {
			bytes += max(len(action), propose.LeastActionCost)
			forged = forged || wire.CodeOf(refusal) == machine.CodeMalformed
		}
	}
	return bytes, forged
}

// senders remembers who sent the entries that Raft has not delivered, and which leaders have
// exceeded their allowance in this group.
type senders struct {
	mu       sync.Mutex
	byIndex  map[uint64]sender
	exceeded map[string]bool
}

type sender struct {
	debtor
	term uint64 // of the entry
}

func (s *senders) note(from string, term uint64, entries []*raft.Log) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byIndex == nil {
		s.byIndex = map[uint64]sender{}
	}
	for _, e := range entries {
		if delete(s.byIndex, e.Index); e.Type == raft.LogCommand {
			s.byIndex[e.Index] = sender{debtor{from, e.Term != term}, e.Term}
		}
	}
}

// take reports false for an entry of this node's own, and for one from before its start.
func (s *senders) take(l *raft.Log) (debtor, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from, ok := s.byIndex[l.Index]
	delete(s.byIndex, l.Index)
	return from.debtor, ok && from.term == l.Term
}

// blame marks a leader for the rest of the group, and reports whether that is new.
func (s *senders) blame(id string) (first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.exceeded == nil {
		s.exceeded = map[string]bool{}
	}
	first, s.exceeded[id] = !s.exceeded[id], true
	return first
}

func (s *senders) blamed(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.exceeded[id]
}

func (s *senders) anyBlamed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.exceeded) > 0
}

var errExcess = machine.Refuse(machine.CodeOverQuota, "the voters replace this leader; remove it if that happens again",
	"the leader has ordered more entries that no quota pays for than its allowance")

// refuseExcess refuses a leader that has exceeded its allowance in this group, or still does
// from an earlier one.
func (x *run) refuseExcess(from string) error {
	if x.overdrawn(debtor{from, false}) || x.overdrawn(debtor{from, true}) {
		x.blame(from)
	}
	if x.senders.blamed(from) {
		return errExcess
	}
	return nil
}

func (x *run) blame(id string) (first bool) {
	if first = x.senders.blame(id); first {
		x.log.Warn("a leader has ordered too much that no quota pays for: this node refuses its entries until the next reset", "leader", id)
	}
	return first
}

// chargeFor charges the leaders for delivered entries. answers are as in [fsm.ApplyBatch].
func (x *run) chargeFor(logs []*raft.Log, answers []any) {
	resettable := x.owner.Resettable()
	for i, l := range logs {
		who, received := x.senders.take(l)
		o, applied := answers[i].(*apply.Outcome)
		if !applied || !resettable {
			continue
		}
		if term, leads := x.leads(); !received && leads && term == l.Term {
			who = debtor{id: x.id}
		} else if !received {
			continue
		}
		bytes, forged := unpaid(x.inspector, l.Data, o)
		// Only forged actions cost a leader its connection: no honest leader can be led to order those.
		if d, exceeded := x.debts.charge(who, bytes, forged, o.Stamp); exceeded && received && x.blame(who.id) &&
			d.forged && !who.relayed {
			x.cfg.Host.Exceeded(who.id, errExcess)
		}
	}
}
