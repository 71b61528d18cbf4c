package raftpath

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/propose"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// unpaidPrefix marks an action that the ledger refuses, and charges to nobody.
var unpaidPrefix = []byte("unpaid")

func unpaidAction(size int) []byte { return append(bytes.Clone(unpaidPrefix), make([]byte, size)...) }

// owe leaves a debtor so many bytes of an allowance at this node.
func (p *Path) owe(who debtor, allowance, left int) {
	p.debts.mu.Lock()
	defer p.debts.mu.Unlock()
	later := time.Now().Add(time.Hour) // so that nothing refills
	p.debts.of = map[debtor]debt{who: {bytes: float64(allowance - left), stamp: machine.Stamp(later.UnixMilli()), at: time.Hour}}
	p.debts.since = time.Now()
}

func TestAFollowerHoldsABoundedLogAboveTheAttestedHead(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	leader, x := d.leader(), d.followers()[0].path.running()
	term, data := x.r.CurrentTerm(), make([]byte, wire.MaxEntryBytes)
	send := func(commit uint64, entry []byte) error {
		last := x.r.LastIndex()
		m := &guard.Append{Term: term, Prev: last, PrevTerm: term, Commit: commit, Entries: []*raft.Log{{Index: last + 1, Term: term, Data: entry}}}
		_, err := wire.ParseReply(x.takeAppend(leader.id, m))
		return err
	}
	for range windowBytes / wire.MaxEntryBytes {
		if err := send(0, data); err != nil {
			t.Fatal(err)
		}
	}
	full := x.r.LastIndex()
	if err := send(0, data); code(err) != machine.CodeBusy || x.path().Observe().Excess {
		t.Fatalf("beyond the window of uncommitted entries: %v, %+v", err, x.path().Observe())
	}
	first := full - windowBytes/wire.MaxEntryBytes + 1
	if err := send(first, data); code(err) != machine.CodeBusy {
		t.Fatalf("beyond the window of unattested entries: %v", err)
	}
	eventually(t, "the refused append's commit to be applied", func() bool { return x.cursor.Load().Index == first })
	x.path().Finalize(x.path().state.At().Head.Size)
	if err := send(first, data); err != nil || x.r.LastIndex() != full+1 {
		t.Errorf("after attestation: %v", err)
	}
}

func TestTheWindowCountsEntriesAndLetsANewLeaderReplaceThem(t *testing.T) {
	w := window{after: 1, slots: make([]slot, windowEntries-1)}
	entries := func(prev, term uint64) *guard.Append {
		m := &guard.Append{Prev: prev}
		for i := range uint64(3) {
			m.Entries = append(m.Entries, &raft.Log{Index: prev + 1 + i, Term: term})
		}
		return m
	}
	if known, fitting := w.fit(entries(w.last()-1, 0), apply.Usage{}); known != 1 || fitting != 2 {
		t.Errorf("at its end the window knows %d entries and fits %d", known, fitting)
	}
	if known, fitting := w.fit(entries(w.after, 7), apply.Usage{}); known != 0 || fitting != 3 {
		t.Errorf("of a new term the window knows %d entries and fits %d", known, fitting)
	}
}

func TestALeaderThatExceedsItsAllowanceIsRefusedAlsoInTheNextGroup(t *testing.T) {
	testmode.E2E(t)
	for name, entry := range map[string][]byte{
		"a refused action": encodeEntry(0, 0, machine.Stamp(time.Now().UnixMilli()), [][]byte{unpaidAction(4096)}),
		"no entry":         append(make([]byte, 24), bytes.Repeat([]byte{0xff}, 4096)...),
		"an empty entry":   encodeEntry(0, 0, machine.Stamp(time.Now().UnixMilli()), nil),
	} {
		t.Run(name, func(t *testing.T) {
			d := newDriven(t, 4, patient)
			leader, x := d.leader(), d.followers()[0]
			x.path.owe(debtor{id: leader.id}, unpaidAllowance, 1024)
			if err := leader.path.running().r.Apply(entry, 0).Error(); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the excess to be seen", func() bool { return x.path.Observe().Excess })
			if d.followers()[1].path.Observe().Excess {
				t.Error("a follower sees an excess within the allowance")
			}
			if name == "no entry" { // the leader is cut off
				return
			}
			next := d.group(1, 1, wire.LogHead{})
			next.First = leader.id
			d.begin(next, d.nodes...)
			eventually(t, "the debt to count in the next group", func() bool { return x.path.Observe().Excess })
			if last := x.path.running().r.LastIndex(); last > 1 {
				t.Errorf("the follower has taken entries up to %d", last)
			}
		})
	}
}

func TestAnHonestLeaderStopsOrderingWhatNobodyPaysFor(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient)
	d.order("one", d.nodes...)
	leader, follower := d.leader(), d.followers()[0]
	leader.path.owe(debtor{id: leader.id}, unpaidAllowance/ownShare, 1024)
	offers := []*propose.Pending{propose.NewPending(unpaidAction(1 << 19)), propose.NewPending(unpaidAction(4096)),
		propose.NewPending([]byte("two"))}
	for _, batch := range [][]*propose.Pending{offers[:1], offers[1:]} {
		if err := leader.path.running().lead.Add(batch...); err != nil {
			t.Fatal(err)
		}
		eventually(t, "an answer", func() bool { return len(batch[0].Done) > 0 })
	}
	if first, second, paid := <-offers[0].Done, <-offers[1].Done, <-offers[2].Done; first.Err != nil ||
		second.Err == nil || paid.Err != nil {
		t.Errorf("the unpaid actions get %v and %v, and the paid one %v", first.Err, second.Err, paid.Err)
	}
	d.order("three", d.nodes...)
	if owed, _ := follower.path.debts.charge(debtor{id: leader.id}, 0, false, 0); owed.bytes >= 1<<19+4096 {
		t.Errorf("the leader owes %v bytes", owed.bytes)
	}
}

func TestAnAllowanceRefillsByClusterTimeOrByLocalTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, who := &Path{debts: debts{self: "self"}}, debtor{id: "leader"}
		p.debts.charge(who, unpaidAllowance, false, 0)
		if _, exceeded := p.debts.charge(who, unpaidPerSecond, false, 1000); exceeded {
			t.Error("a follower that catches up finds an excess")
		}
		time.Sleep(time.Second)
		if _, exceeded := p.debts.charge(who, unpaidPerSecond, false, 1000); exceeded {
			t.Error("nothing refills while cluster time stands still")
		}
		if _, exceeded := p.debts.charge(who, 1, false, 1000); !exceeded {
			t.Error("the allowance has no end")
		}
	})
}

func TestWithoutResetsNoLeaderIsRefused(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 3, patient)
	for _, x := range d.followers() {
		x.path.owe(debtor{id: d.leader().id}, unpaidAllowance, -1<<30)
	}
	if d.order("one", d.nodes...); d.followers()[0].path.Observe().Excess {
		t.Error("a follower sees an excess")
	}
}

func TestAPeerHasABoundedNumberOfBatchesAtTheLeader(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 1, patient)
	d.order("one", d.nodes...)
	p, release := d.nodes[0].path, make(chan struct{})
	hold := func() *wire.Result {
		<-release
		return nil
	}
	p.tamper.Store(&hold)
	results := make(chan error)
	forward := func(from string) {
		_, err := p.serveForward(context.Background(), from, wire.AppendBytes([]byte{wire.AskSubmit, 1}, []byte("two")))
		results <- err
	}
	for range propose.MaxPeerBatches + 1 {
		go forward("flooding")
	}
	if err := <-results; code(err) != CodeBusy {
		t.Errorf("one batch too many: %v", err)
	}
	if _, err := p.serveForward(t.Context(), "flooding", []byte{wire.AskStanding}); err != nil {
		t.Errorf("another request of that peer: %v", err)
	}
	go forward("honest")
	close(release)
	for range propose.MaxPeerBatches + 1 {
		if err := <-results; err != nil {
			t.Error(err)
		}
	}
}
