package raftpath

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// driven is a cluster in which the test plays the voters: it attests, and begins groups.
type driven struct {
	*cluster
	attested atomic.Uint64
	revoked  [8]atomic.Int64 // calls of OnRevoked, by node
}

// signing is a notary for which only so much is signed.
type signing struct {
	*notary
	size *atomic.Uint64
}

func (s signing) Signed(ctx context.Context, above uint64) uint64 {
	for s.size.Load() <= above && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	return s.size.Load()
}

// patient are timings under which a group's first leader stays, and no action is passed to all voters.
var patient = func() Timing {
	t := quick
	t.Heartbeat, t.Election, t.Lease = 10*time.Minute, 10*time.Minute, 10*time.Minute
	return t
}()

func newDriven(t *testing.T, n int, timing Timing, tune ...func(*Config)) *driven {
	d := new(driven)
	prover := signing{newNotary(), &d.attested}
	d.cluster = found(t, n, timing, nil, func(x *node, cfg *Config) {
		cfg.Prover = prover
		cfg.OnRevoked = func() { d.revoked[x.i].Add(1) }
		for _, f := range tune {
			f(cfg)
		}
	})
	d.begin(d.group(1, 0, wire.LogHead{}), d.nodes...)
	return d
}

func (d *driven) group(epoch, generation uint64, base wire.LogHead) Group {
	return Group{Epoch: epoch, Generation: generation, Size: base.Size, Root: base.Root, Voters: d.founders,
		Holders: d.founders}
}

func (d *driven) begin(g Group, nodes ...*node) {
	d.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, x := range nodes {
		if err := x.path.Begin(ctx, g); err != nil {
			d.t.Fatalf("node %d begins %+v: %v", x.i, g, err)
		}
	}
}

// order has nodes apply an action, and returns the head after it.
func (d *driven) order(action string, nodes ...*node) wire.LogHead {
	d.t.Helper()
	nodes[0].submit(action)
	// An action that was sent again during an election can take a second entry after it is answered.
	eventually(d.t, "the last offer to be answered", func() bool {
		return !slices.ContainsFunc(nodes, func(x *node) bool {
			r := x.path.running()
			return r != nil && r.lead.HasOffer([]byte(action))
		})
	})
	d.same(nodes...)
	return nodes[0].head()
}

// attest is order, and makes the action final at these nodes.
func (d *driven) attest(action string, nodes ...*node) wire.LogHead {
	d.t.Helper()
	head := d.order(action, nodes...)
	d.attested.Store(head.Size)
	for _, x := range nodes {
		x.path.Finalize(head.Size)
	}
	return head
}

func (x *node) head() wire.LogHead { return x.path.state.At().Head }

// forge makes a node apply entries that no group has ordered, as a forking leader would.
func (x *node) forge(actions ...string) wire.LogHead {
	x.path.state.Applying.Lock()
	defer x.path.state.Applying.Unlock()
	for _, a := range actions {
		if _, err := x.path.state.Apply([][]byte{encodeEntry(0, 0, x.path.state.At().Stamp, [][]byte{[]byte(a)})},
			apply.Rules{}); err != nil {
			x.c.t.Fatal(err)
		}
	}
	return x.head()
}

func (x *node) finalHas(action string) (has bool) {
	err := x.store.ViewFinal(func(tx machine.Tx) error {
		b, err := tx.Get([]byte("a/" + action))
		has = b != nil
		return err
	})
	if err != nil {
		x.c.t.Error(err)
	}
	return has
}

func (x *node) replays(head wire.LogHead) bool {
	ok, err := x.path.Replay(head.Size, head.Root)
	if err != nil {
		x.c.t.Fatal(err)
	}
	return ok
}
