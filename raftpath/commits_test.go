package raftpath

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// leak is a follower that has an entry which its silent leader has sent to nobody else.
type leak struct {
	*driven
	from, to    *node
	index, term uint64
	seq         uint64
	heard       atomic.Uint64 // the last entry that OnApplied has had at any node
	waiter      *submit.Waiter
}

func newLeak(t *testing.T, fixed bool) *leak {
	l := new(leak)
	listen := func(cfg *Config) {
		cfg.OnApplied = func(o []Outcome) { l.heard.Store(o[len(o)-1].Seq) }
	}
	if fixed {
		l.driven = newFixed(t, 4, patient, listen)
	} else {
		l.driven = newDriven(t, 4, patient, listen)
	}
	l.attest("before", l.nodes...)
	l.from, _ = l.followedLeader()
	l.to = l.without(l.from)[0]
	l.from.path.mute(true)
	x, at := l.to.path.running(), l.to.path.state.At()
	l.index, l.term, l.seq = x.r.LastIndex()+1, x.r.CurrentTerm(), at.Seq+1
	l.waiter = l.to.path.submitter.Waits.Add([]byte("leaked"), nil)
	l.send(l.index-1, l.index-1, &raft.Log{Term: l.term, Data: encodeEntry(0, 0, at.Stamp, [][]byte{[]byte("leaked")})})
	if fixed {
		eventually(t, "the entry to be applied", func() bool { return x.cursor.Load().Index == l.index })
	}
	return l
}

func (l *leak) send(prev, commit uint64, entries ...*raft.Log) {
	l.t.Helper()
	if err := l.from.ask(l.to, wire.EncodeAppend(&guard.Append{Term: l.term, Prev: prev, PrevTerm: l.term,
		Commit: commit, Entries: entries})); err != nil {
		l.t.Fatal(err)
	}
}

func (l *leak) notify(prevTerm uint64) {
	frame := wire.EncodeAppend(&guard.Append{Term: l.term, Prev: l.index, PrevTerm: prevTerm, Commit: l.index})
	if err := l.to.path.takeNotice(l.from.id, l.to.path.running().t.Tagged(frame)); err != nil {
		l.t.Fatal(err)
	}
}

const (
	hidden = "state false, wait false, callback false, answer false"
	shown  = "state true, wait true, callback true, answer true"
)

// shows lists the ways in which a client could learn of the entry.
func (l *leak) shows() string {
	var value []byte
	if err := l.to.store.ViewOrdered(func(tx machine.Tx) (err error) { value, err = tx.Get([]byte("a/leaked")); return err }); err != nil {
		l.t.Fatal(err)
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	return fmt.Sprintf("state %t, wait %t, callback %t, answer %t", value != nil,
		l.to.path.WaitApplied(ended, l.seq) == nil, l.heard.Load() == l.seq, l.waiter.Answered())
}

func TestAnEntryAppliedOnAppendIsShownOnceAMajorityHasIt(t *testing.T) {
	for name, commit := range map[string]func(*leak){
		"append":     func(l *leak) { l.send(l.index, l.index) },
		"notice":     func(l *leak) { l.notify(l.term) },
		"checkpoint": func(l *leak) { l.to.path.Finalize(l.to.head().Size) },
		"base":       func(l *leak) { l.begin(l.group(1, 2, l.to.head()), l.to) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeak(t, true)
			l.send(l.index, l.index-1)
			if n := l.to.path.Numbers(); n.Committed != wire.IndexOf(l.seq-1) {
				t.Errorf("entry %d waits for its commit: %+v", l.seq, n)
			}
			l.send(l.index-1, l.index)   // matches only the log before the entry
			l.send(l.index+5, l.index+4) // matches nothing
			l.notify(l.term - 1)
			l.to.path.mute(true)
			l.to.path.running().takeAppend(l.from.id, &guard.Append{Term: l.term, Prev: l.index + 9, PrevTerm: l.term})
			l.to.path.mute(false)
			if got := l.shows(); got != hidden || l.to.get("a/leaked") == "" {
				t.Fatalf("before the commit: %s", got)
			}
			if x := l.to.path.running(); x.trueCommit(l.index+1) != l.index+1 {
				t.Error("a refused append hides later commits")
			}
			commit(l)
			eventually(t, "the entry to be shown", func() bool { return l.shows() == shown })
		})
	}
}

func TestAFollowerOfAnElectedLeaderWaitsForTheCommit(t *testing.T) {
	l := newLeak(t, false)
	if r := l.to.path.running().r; r.LastIndex() != l.index || r.CommitIndex() >= l.index {
		t.Errorf("Raft has %d entries, and %d committed", r.LastIndex(), r.CommitIndex())
	}
}

func TestAnAssumedCommitIsNotPassedOn(t *testing.T) {
	l := newLeak(t, true)
	x := l.to.path.running()
	m, err := wire.DecodeAppend(x.t.Encode(&raft.AppendEntriesRequest{Term: l.term, PrevLogEntry: l.index,
		PrevLogTerm: l.term, LeaderCommitIndex: x.r.CommitIndex()})[1:])
	if err != nil || m.Commit != l.index-1 {
		t.Errorf("as a leader it would send %+v, %v", m, err)
	}
}

func TestAReplayedEntryStillWaitsForItsCommit(t *testing.T) {
	l := newLeak(t, true)
	head := l.to.head()
	l.to.kill()
	l.to.start()
	if !l.to.replays(head) {
		t.Fatal("the entry was applied and not synced")
	}
	l.waiter = l.to.path.submitter.Waits.Add([]byte("leaked"), nil)
	l.begin(l.fixedGroup(), l.to)
	if got := l.shows(); got != hidden {
		t.Fatalf("before the commit: %s", got)
	}
	eventually(t, "the entry to be shown", func() bool {
		// fails until it is connected
		_ = l.from.ask(l.to, wire.EncodeAppend(&guard.Append{Term: l.term, Prev: l.index, PrevTerm: l.term,
			Commit: l.index}))
		return l.shows() == shown
	})
}

func TestARevokedEntryThatWasNeverCommittedAnswersNobody(t *testing.T) {
	l := newLeak(t, true)
	old := l.to.path.running()
	l.begin(l.group(1, 2, l.from.head()), l.to)
	if got := l.shows(); got != hidden || l.to.get("a/leaked") != "" {
		t.Fatalf("after the reset: %s", got)
	}
	p := l.to.path
	p.state.Applying.Lock()
	_, err := p.state.Apply([][]byte{encodeEntry(0, 0, p.state.At().Stamp, [][]byte{[]byte("leaked")})},
		apply.Rules{Withhold: true})
	p.state.Applying.Unlock()
	if old.told(l.index, l.index); err != nil || l.shows() != hidden {
		t.Errorf("after a late notice of the group before: %s, %v", l.shows(), err)
	}
}

func TestAFollowerThatIsElectedShowsWhatItHadAppliedOnAppend(t *testing.T) {
	l := newLeak(t, true)
	l.from.kill()
	for _, x := range l.running() {
		if x != l.to { // a restart makes it forget its leader, as a timeout would
			x.kill()
			x.start()
			l.begin(l.fixedGroup(), x)
			eventually(t, "a connection", func() bool { _, err := l.to.path.standingOf(x.id); return err == nil })
		}
		x.path.AllowElections()
	}
	if err := l.to.path.running().standNow(l.to.id); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the answer", func() bool { return l.waiter.Answered() })
}

func TestAnEntryInPlaceOfARevokedOneWaitsForItsCommit(t *testing.T) {
	l := newLeak(t, true)
	l.notify(l.term)
	eventually(t, "the entry to be shown", func() bool { return l.shows() == shown })
	l.begin(l.group(1, 2, l.from.head()), l.to)
	if ordered := l.to.path.state.Ordered(); ordered != l.seq-1 {
		t.Errorf("entry %d is revoked, and the log counts as ordered up to %d", l.seq, ordered)
	}
}

type waived struct{ Prover }

func (waived) Unsigned() bool { return true }

func TestAFollowerWaitsForTheCommitInALogWithoutSignatures(t *testing.T) {
	d := newFixed(t, 4, patient, func(cfg *Config) { cfg.Prover = waived{cfg.Prover} })
	d.order("before", d.nodes...)
	d.followedLeader()
	d.nodes[0].path.mute(true)
	r := d.nodes[1].path.running().r
	l, last := &leak{driven: d, from: d.nodes[0], to: d.nodes[1], term: r.CurrentTerm()}, r.LastIndex()
	l.send(last, last, &raft.Log{Term: l.term, Data: encodeEntry(0, 0, l.to.path.state.At().Stamp, nil)})
	if r.LastIndex() != last+1 || r.CommitIndex() != last {
		t.Errorf("Raft has %d entries, and %d committed", r.LastIndex(), r.CommitIndex())
	}
}
