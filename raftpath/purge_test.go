//go:build e2e

package raftpath

import (
	"context"
	"regexp"
	"runtime/pprof"
	"strconv"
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

func TestTheRetriesOfAPurgeWaitForOneSnapshot(t *testing.T) {
	d := newDriven(t, 3, quick)
	d.begin(d.group(1, 1, d.attest("one", d.nodes...)), d.nodes...)
	base := d.attest("two", d.nodes...)
	last := d.order("attested late", d.nodes...)
	path := d.nodes[0].path
	eventually(t, "its delivery", func() bool { return path.running().cursor.Load().Seq > base.Size })

	pprof.Do(t.Context(), pprof.Labels("test", t.Name()), func(context.Context) { // goroutines inherit the label
		for range 3 {
			if err := path.purgeGroup(base.Size); code(err) != wire.CodeNotReady {
				t.Fatalf("the purge ends with %v", err)
			}
		}
	})
	if waiting := goroutinesLabelled(t, t.Name()); waiting != 1 {
		t.Errorf("%d goroutines wait for a snapshot", waiting)
	}

	path.Finalize(last.Size)
	eventually(t, "the purge", func() bool { return path.purgeGroup(base.Size) == nil })
	eventually(t, "the end of the snapshot", func() bool { return !path.running().snapshotting.Load() })
}

// goroutinesLabelled counts the goroutines with a profiler label. Other tests run in the same process.
func goroutinesLabelled(t *testing.T, value string) (sum int) {
	t.Helper()
	var profile strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		t.Fatal(err)
	}
	stack := regexp.MustCompile(`(?m)^(\d+) @.*\n# labels: .*` + regexp.QuoteMeta(strconv.Quote(value)))
	for _, found := range stack.FindAllStringSubmatch(profile.String(), -1) {
		count, _ := strconv.Atoi(found[1])
		sum += count
	}
	return sum
}
