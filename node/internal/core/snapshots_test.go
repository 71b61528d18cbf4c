// Voters that apply an entry after a migration must not contradict the snapshots of release 0.2.0.

package core

import (
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/store"
)

// dumps applies an entry with one action, and reports whether a snapshot follows it.
func (r *ruled) dumps(who sender, kind string, body any) (dump bool) {
	encode, err := encoder(r.n.cluster)
	r.Must(err)
	entry := encode(0, 1, r.n.cfg.now(), [][]byte{r.dated(0, who, kind, body)})
	r.Must(r.n.store.Stage(func(b *store.Batch) error {
		out, err := applier{f: r.n.fsm}.Apply(b, partedEntry{Prepared: fsm.Decode(entry)})
		r.Must(err)
		dump = out.Dump
		return b.Seal(out.Seq, entry, nil)
	}))
	return dump
}

func TestNoSnapshotFollowsAnEntryThatTheSecondReleaseMayHaveApplied(t *testing.T) {
	for name, c := range map[string]struct {
		version   int
		announced uint64
		want      bool
	}{
		"no later build is announced": {1, 1, false},
		"a later build is announced":  {1, 2, true},
		"a later version":             {2, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRuled(t, c.version)
			keys, err := datadir.LoadKeys(r.cfg.Dir)
			r.Must(err)
			r.member(membership.RoleObserver) // it keeps the cluster at version 1
			r.Genesis.Params.DumpEvery = 1
			standard.UseParams(r.n.fsm, r.Genesis)
			news := membership.Announce{Addrs: []string{"/ip4/192.0.2.1/tcp/7701"}, Speaks: c.announced}
			if got := r.dumps(sender{keys.ID(), keys.Identity}, "membership.announce", news); got != c.want {
				t.Errorf("a snapshot is taken: %v, want %v", got, c.want)
			}
		})
	}
}
