package raftpath

import (
	"context"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// offerTo has a node take a leader's offer in the background, and returns the wait for its response.
func (d *driven) offerTo(x *node, a wire.Anchor) (wait func() error) {
	run, done := x.path.running(), make(chan error, 1)
	a.Term = run.r.CurrentTerm()
	go func() {
		_, err := wire.ParseReply(x.path.takeOffer(run, d.nodes[0].id, wire.Offer{Term: a.Term, Anchor: a}))
		done <- err
	}()
	return func() error { return <-done }
}

const farIndex = 1 << 20

func TestAnOfferKeepsTheEntriesThatWereAppliedWhileItWaited(t *testing.T) {
	testmode.E2E(t)
	timing := patient
	timing.CatchUp = patience
	d := newFixed(t, 4, timing)
	x, before := d.nodes[1], d.attest("before", d.nodes...)
	answered := d.offerTo(x, wire.Anchor{Index: farIndex, Seq: before.Size + 1})
	eventually(t, "the offer to wait", func() bool { return x.path.offers.awaited.Load() > 0 })
	first := d.order("first", d.nodes...)
	signed := d.order("signed", d.nodes...)
	run := x.path.running()
	x.path.Finalize(first.Size)
	if err := answered(); code(err) != CodeNotReady || x.path.running() != run {
		t.Fatalf("the offer is answered with %v, or has restarted Raft", err)
	}

	// The same, if the entry is applied just before Raft stops.
	if err := x.path.reanchor(run, wire.Anchor{Index: farIndex, Term: run.r.CurrentTerm(), Seq: first.Size}); err != nil {
		t.Fatal(err)
	}
	if got, want := x.path.running().floor(), run.cursor.Load().Index; got < want {
		t.Errorf("after the offer a leader may replace the entries above index %d, want %d", got, want)
	}
	d.order("later", d.nodes...)
	x.kill()
	if x.open(); !x.replays(signed) {
		t.Errorf("after a restart the node has %d entries, and had applied %d", x.head().Size, signed.Size)
	}
}

func TestAnOfferKeepsTheEntriesThatARestartHasReplayed(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	x, final := d.nodes[1], d.attest("final", d.nodes...)
	signed := d.order("signed", d.nodes...)
	for _, y := range d.nodes {
		y.kill()
	}
	x.open()
	x.replays(signed)
	d.begin(d.fixedGroup(), x)
	run := x.path.running()
	if err := x.path.reanchor(run, wire.Anchor{Index: farIndex, Term: run.r.CurrentTerm(), Seq: final.Size}); err != nil {
		t.Fatal(err)
	}

	x.kill()
	if x.open(); !x.replays(signed) {
		t.Errorf("after a second restart the node has %d entries, and had applied %d", x.head().Size, signed.Size)
	}
}

func TestOffersRestartRaftOnlySoOften(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	x := d.nodes[1]
	d.attest("final", d.nodes...)
	x.path.offers.restarts.SetLimit(0) // however long the test takes
	for i := range uint64(restartBurst + 1) {
		synced := x.forge("from the sync stream")
		x.path.Finalize(synced.Size)
		run := x.path.running()
		err := x.path.followOffer(run, wire.Anchor{Index: farIndex + i, Term: run.r.CurrentTerm(), Seq: synced.Size})
		if restarted := x.path.running() != run; restarted != (i < restartBurst) || restarted != (err == nil) {
			t.Errorf("offer %d has restarted Raft: %t, %v", i+1, restarted, err)
		}
	}
}

func TestALogIsEmptiedOnlyIfItHasNotReachedTheOfferAndAllIsOnDisk(t *testing.T) {
	testmode.E2E(t)
	d := newFixed(t, 4, patient)
	x := d.nodes[1]
	d.attest("one", d.nodes...)
	reached := *x.path.running().cursor.Load()
	last := d.attest("two", d.nodes...)
	if err := x.path.reanchor(x.path.running(), reached); err != nil {
		t.Fatal(err)
	}
	if err := x.path.running().disk.Logs.GetLog(reached.Index+1, new(raft.Log)); err != nil {
		t.Errorf("the entry after an anchor that the log has reached: %v", err)
	}
	far := wire.Anchor{Index: farIndex, Term: reached.Term, Seq: last.Size}
	if err := x.path.reanchor(x.path.running(), far); err != nil {
		t.Fatal(err)
	}
	if got := x.path.running().disk.Anchors.Get(); got != far {
		t.Errorf("the log continues after %+v, want %+v", got, far)
	}
	if staged, _ := x.store.Staged(); staged > 0 {
		t.Errorf("%d entries are only in memory", staged)
	}
}

func TestABaseIsMissingUntilAnyVoterSendsItsEntries(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient)
	d.attest("one", d.nodes...)
	x, signer, other := d.nodes[0], d.nodes[1], d.nodes[2]
	base := other.forge("certified")
	g := d.group(1, 1, base)
	g.Holders = []string{signer.id}
	x.host.Cut(other.id)

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- x.path.Begin(ctx, g) }()
	eventually(t, "the base to be missing", func() bool {
		size, missing := x.path.MissingBase()
		return size == base.Size && missing > 0
	})
	cancel()
	if err := <-done; err == nil {
		t.Fatal("the group has begun without its base")
	}
	if x.path.aligner.Missing.Note(base) {
		t.Error("a reset with the same base restarts the time")
	}

	x.path.Abandon()
	if size, _ := x.path.MissingBase(); size != 0 {
		t.Errorf("a node that follows the attested log instead still misses %d leaves", size)
	}

	x.path.aligner.Missing.Note(base)
	x.host.Heal(other.id)
	d.begin(g, x)
	if size, _ := x.path.MissingBase(); size != 0 || x.head() != base {
		t.Errorf("the node is at entry %d and misses %d, want %d and none", x.head().Size, size, base.Size)
	}
}
