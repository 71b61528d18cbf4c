package raftpath

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/smalldisk"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// moveTo puts a node's folder on another disk.
func (x *node) moveTo(disk string) {
	x.c.t.Helper()
	x.kill()
	to := filepath.Join(disk, fmt.Sprint("node", x.i))
	if err := os.CopyFS(to, os.DirFS(x.dir)); err != nil {
		x.c.t.Fatal(err)
	}
	x.dir = to
	x.start()
}

func TestANodeWithAFullDiskStepsAsideAndComesBack(t *testing.T) {
	testmode.E2E(t)
	disk := smalldisk.Mount(t, 5*store.Reserve)
	c := newCluster(t, 3, quick)
	x := c.leader()
	x.moveTo(disk)
	w := c.load(2, c.nodes[(x.i+1)%3], c.nodes[(x.i+2)%3])
	progress := func(what string) {
		t.Helper()
		before := w.count()
		eventually(t, "writes "+what, func() bool { return w.count() > before+20 })
	}
	progress("after the move")
	for c.leader() != x {
		hand(t, c.leader())
	}
	empty := smalldisk.Fill(t, disk, store.Reserve/2)
	eventually(t, "another leader", func() bool { return c.leader() != x })
	eventually(t, "a full disk", func() bool { return x.path.cfg.Store.Room() == store.Full })
	progress("while it takes what was under way")
	last := x.path.running().r.LastIndex()
	progress("without the full node")
	if now := x.path.running().r.LastIndex(); now != last {
		t.Errorf("the full node took the entries from %d to %d", last, now)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if _, _, err := x.path.Submit(ctx, []byte("at the full node")); code(err) != CodeDiskFull {
		t.Errorf("the full node refuses with %v", err)
	}
	// Elections make it note terms and votes, for which there is no room but the reserve.
	for range 3 {
		hand(t, c.leader())
		progress("after an election")
	}
	if c.leader() == x {
		t.Error("the full node leads again")
	}
	x.kill()
	x.start()
	progress("after its restart")
	if err := x.path.Fatal(); err != nil {
		t.Fatalf("the full node has stopped: %v", err)
	}
	empty()
	w.end()
	c.same(c.nodes...)
}

// hand has another node lead.
func hand(t *testing.T, l *node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := l.path.HandOver(ctx); err != nil {
		t.Log(err) // somebody else was quicker
	}
}

func TestASleepingSoleVoterRefusesWritesWhileItsDiskIsFull(t *testing.T) {
	testmode.E2E(t)
	disk := smalldisk.Mount(t, 5*store.Reserve)
	c := newClusterWith(t, 1, quick, func(_ *node, cfg *Config) {
		cfg.Ticker = func(time.Duration) (<-chan time.Time, func()) { return nil, func() {} }
	})
	x := c.leader()
	x.moveTo(disk)
	c.leader().submit("before")
	if err := x.path.cfg.Store.KeepReserve(); err != nil {
		t.Fatal(err)
	}
	empty := smalldisk.Fill(t, disk, store.Reserve+store.Reserve/2)
	write := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, _, err := x.path.Submit(ctx, []byte("later"))
		return err
	}
	eventually(t, "a refusal", func() bool {
		r, ok := machine.IsRefusal(write())
		return ok && r.Code == CodeDiskFull
	})
	empty()
	eventually(t, "a write", func() bool { return write() == nil })
}

func TestOnceNoVoterHasRoomWritesAreRefusedAsDiskFullUntilThereIs(t *testing.T) {
	testmode.E2E(t)
	disk := smalldisk.Mount(t, 8*store.Reserve)
	c := newCluster(t, 3, quick)
	c.leader().submit("first")
	c.same(c.nodes...) // a node without entries would fetch a state, and so free the space of its copied one
	for _, x := range c.nodes {
		c.leader()
		x.moveTo(disk)
	}
	c.leader().submit("before")
	for _, x := range c.nodes { // a reserve that is taken after the fill would leave less room than meant
		eventually(t, "a reserve", func() bool {
			info, err := os.Stat(filepath.Join(x.dir, "reserve"))
			return err == nil && info.Size() >= store.Reserve
		})
	}
	empty := smalldisk.Fill(t, disk, store.Reserve+store.Reserve/2)
	write := func(x *node, action string) error { // one that is under way as the disk fills waits for room
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		_, _, err := x.path.Submit(ctx, []byte(action))
		return err
	}
	for _, x := range c.nodes { // the leader and those that forward to it
		eventually(t, "a refusal", func() bool {
			r, ok := machine.IsRefusal(write(x, "meanwhile"))
			if ok && r.Code == CodeUnavailable { // an attempt was cut short by a restart above, or by a change of leader
				return false
			}
			if ok && (r.Code != CodeDiskFull || r.Fix == "") {
				t.Fatalf("node %d refuses with %+v", x.i, r)
			}
			return ok
		})
	}
	empty()
	eventually(t, "a write", func() bool { return write(c.nodes[0], "after") == nil })
	c.same(c.nodes...)
}

func TestAHandOverEndsInTimeWhileAnEntryCannotCommit(t *testing.T) {
	testmode.E2E(t)
	disk := smalldisk.Mount(t, 5*store.Reserve)
	c := newCluster(t, 2, quick)
	x := c.followers()[0]
	x.moveTo(disk)
	empty := smalldisk.Fill(t, disk, store.Reserve/2)
	eventually(t, "a full disk", func() bool { return x.path.cfg.Store.Room() == store.Full })
	l := c.nodes[1-x.i]
	eventually(t, "an entry that waits for the full voter", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		_, _, _ = l.path.Submit(ctx, []byte("waits")) // it cannot succeed
		return l.path.running().r.LastIndex() > x.path.running().r.LastIndex()
	})
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	_ = l.path.HandOver(ctx) // it must return; nil if the leader has just lost its lease
	empty()
	c.leader().submit("with room again")
}

// Earlier releases refuse a response with more fields than they have asked for.
func TestOnlyANodeThatAsksIsToldOfTheReserve(t *testing.T) {
	p := newClusterWith(t, 1, quick, func(_ *node, cfg *Config) {
		cfg.Ticker = func(time.Duration) (<-chan time.Time, func()) { return nil, func() {} }
	}).leader().path
	eventually(t, "a reserve", func() bool { return p.cfg.Store.Drawn() == 0 })
	if err := os.Truncate(filepath.Join(p.cfg.Store.Dir(), "reserve"), store.Reserve-7); err != nil {
		t.Fatal(err)
	}
	for options, want := range map[string]uint64{"": 0, string(withLinks): 0, string(withDrawn): 7} {
		s, err := wire.DecodeStanding(p.serveStanding([]byte(options)))
		if err != nil || s.Drawn != want {
			t.Errorf("asked with %q: %+v, %v", options, s, err)
		}
	}
}
