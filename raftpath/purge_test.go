package raftpath

import (
	"runtime/pprof"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

func TestAPurgeBehindAnUnattestedEntryDoesNotBlockTheResetThatRevokesIt(t *testing.T) {
	d := newDriven(t, 3, quick)
	d.begin(d.group(1, 1, d.attest("one", d.nodes...)), d.nodes...)
	base := d.attest("two", d.nodes...)
	d.order("never attested", d.nodes...)
	eventually(t, "its delivery", func() bool { return d.nodes[0].path.running().cursor.Load().Seq > base.Size })

	purged := make(chan error, 1)
	go func() { purged <- d.nodes[0].path.purgeGroup(base.Size) }()
	eventually(t, "the purge's result", func() bool { return len(purged) == 1 })
	if err := <-purged; code(err) != wire.CodeNotReady {
		t.Errorf("the purge ends with %v", err)
	}
	d.begin(d.group(1, 2, base), d.nodes...)
}

// Not parallel, because it counts goroutines.
func TestTheRetriesOfAPurgeWaitForOneSnapshot(t *testing.T) {
	d := newDriven(t, 3, quick)
	d.begin(d.group(1, 1, d.attest("one", d.nodes...)), d.nodes...)
	base := d.attest("two", d.nodes...)
	last := d.order("attested late", d.nodes...)
	path := d.nodes[0].path
	eventually(t, "its delivery", func() bool { return path.running().cursor.Load().Seq > base.Size })

	for range 3 {
		if err := path.purgeGroup(base.Size); code(err) != wire.CodeNotReady {
			t.Fatalf("the purge ends with %v", err)
		}
	}
	var stacks strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&stacks, 2); err != nil {
		t.Fatal(err)
	}
	if waiting := strings.Count(stacks.String(), ".snapshotSoon.func"); waiting != 1 {
		t.Errorf("%d goroutines wait for a snapshot", waiting)
	}

	path.Finalize(last.Size)
	eventually(t, "the purge", func() bool { return path.purgeGroup(base.Size) == nil })
	eventually(t, "the end of the snapshot", func() bool { return !path.running().snapshotting.Load() })
}
