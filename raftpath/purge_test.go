package raftpath

import (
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
