package raftpath

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/align"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// poisons are the actions on which a fragile Applier fails.
var poisons = []string{"Apply errs", "Apply panics", "Prepare panics", "Check panics"}

// fragile is a ledger with a bug for each of the poisons.
type fragile struct{ inspected }

func withBugs(cfg *Config) { cfg.Applier = fragile{cfg.Applier.(inspected)} }

func contains(prepared any, action string) bool {
	e, ok := prepared.(*entry)
	return ok && slices.ContainsFunc(e.actions, func(a []byte) bool { return bytes.Equal(a, []byte(action)) })
}

func panicOn(prepared any, action string) {
	if contains(prepared, action) {
		panic(action)
	}
}

func (f fragile) Prepare(tx machine.Tx, raw []byte) any {
	prepared := f.inspected.Prepare(tx, raw)
	panicOn(prepared, "Prepare panics")
	return prepared
}

func (fragile) Checks(any) int            { return 2 }
func (fragile) Check(prepared any, _ int) { panicOn(prepared, "Check panics") }

func (f fragile) Apply(tx machine.Tx, prepared any) (Outcome, error) {
	if panicOn(prepared, "Apply panics"); contains(prepared, "Apply errs") {
		return Outcome{}, errors.New("a bug")
	}
	return f.inspected.Apply(tx, prepared)
}

func entryOf(action string) []byte { return encodeEntry(0, 0, 1<<50, [][]byte{[]byte(action)}) }

// streamEntry has a node answer each sync request with one entry, and a proof of the head.
func (d *driven) streamEntry(from *node, entry []byte, head wire.LogHead) {
	proof, err := from.path.cfg.Prover.ProveLog(d.t.Context(),
		machine.Checkpoint{Seq: head.Size, Size: head.Size, Root: head.Root}, 1)
	noError(d.t, err)
	frame := wire.EntriesFrame{BeatFrame: wire.BeatFrame{Target: head.Size}, Entries: [][]byte{entry}, Seq: head.Size,
		Head: head, Proof: proof}
	from.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
		return errors.Join(silence(s), s.Send(frame.Encode()), silence(s))
	})
}

// sendTail has a node answer x's requests for the entries up to a base with one entry.
func sendTail(from, x *node, l wire.Link) {
	from.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) { return l.Append(nil), nil })
	x.host.Cut(from.id) // streams from before
	x.host.Heal(from.id)
}

func TestASourceWhoseEntriesCannotBeAppliedIsAskedLast(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient, withBugs)
	head := d.attest("one", d.nodes...)
	liar, x := d.nodes[1], d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, wire.LogHead{}))
	f := &catchup.Follower{Client: x.path.fetcher}
	for _, poison := range poisons {
		d.streamEntry(liar, entryOf(poison), head)
		if err := f.Try(t.Context(), catchup.Source{Peer: liar.id}); !errors.As(err, new(apply.Unappliable)) ||
			x.path.Fatal() != nil {
			t.Fatalf("%s: %v; halted by %v", poison, err, x.path.Fatal())
		}
	}
	if order := x.path.fetcher.Sources.Order([]string{liar.id, d.nodes[2].id}); order[0] == liar.id {
		t.Error("the source is still asked first")
	}
	if err := x.path.CatchUp(t.Context(), liar.id); err != nil || x.head() != head {
		t.Errorf("the node is at entry %d: %v", x.head().Size, err)
	}
}

func TestANodeHaltsIfMoreThanFVotersSendWhatItCannotApply(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x := d.add()
	x.open()
	x.path.setGroup(d.group(1, 0, wire.LogHead{}))
	x.ledger.fail.Store(true)
	noError(t, x.path.Start())
	eventually(t, "the node to halt", func() bool { return x.path.Fatal() != nil })
	if err := x.path.Fatal(); !errors.As(err, new(apply.Unappliable)) {
		t.Errorf("it halts with %v, and not with the Applier's error", err)
	}
}

func TestABaseIsFetchedElsewhereIfAHoldersEntriesCannotBeApplied(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient, withBugs)
	before := d.attest("one", d.nodes...)
	x, liar, holder := d.nodes[0], d.nodes[1], d.nodes[2]
	base := holder.forge("true")
	sendTail(liar, x, wire.Link{Seq: base.Size, Before: before, Entry: entryOf("Apply panics")})
	eventually(t, "the false entry", func() bool {
		_, err := x.path.aligner.AlignWith(t.Context(), new(align.OfferedTails), liar.id, base, patience,
			apply.FirstTailBytes)
		return errors.As(err, new(apply.Unappliable))
	})
	g := d.group(1, 1, base)
	g.Holders = []string{liar.id, holder.id}
	if d.begin(g, x); x.head() != base || x.path.Fatal() != nil {
		t.Errorf("the node is at entry %d (%v)", x.head().Size, x.path.Fatal())
	}

	broken := d.nodes[3]
	broken.ledger.fail.Store(true)
	if err := broken.path.Begin(t.Context(), g); code(err) != CodeHalted {
		t.Errorf("a node that cannot apply the entries of two voters: %v", err)
	}
}

func TestALeadersEntryThatCannotBeAppliedEndsOnlyItsGroup(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient, withBugs)
	base := d.attest("one", d.nodes...)
	d.leader().path.running().r.Apply(encodeEntry(0, 0, d.nodes[0].path.cfg.Clock(), [][]byte{[]byte("Apply errs")}), 0)
	eventually(t, "a voter to leave the group", func() bool {
		return slices.ContainsFunc(d.nodes, func(x *node) bool { return x.path.running() == nil })
	})
	for _, x := range d.nodes {
		x.path.Abandon() // or a slow voter would submit the action again
	}
	d.begin(d.group(1, 1, base), d.nodes...)
	d.order("two", d.nodes...)
}

func TestWithoutResetsAnEntryThatCannotBeAppliedHaltsTheNode(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 1, quick, withBugs)
	x := d.leader()
	x.path.running().r.Apply(entryOf("Apply panics"), 0)
	eventually(t, "the node to halt", func() bool { return errors.As(x.path.Fatal(), new(apply.Unappliable)) })
}
