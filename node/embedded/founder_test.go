package embedded_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/proof"
)

// outgrowFounder adds a voter to a cluster of one. It returns the URL of a node that runs on an earlier
// copy of the founder's directory.
func (l *lab) outgrowFounder(t *testing.T) string {
	kept := filepath.Join(l.TempDir(), "kept")
	l.must(l.Kill(0))
	l.must(os.CopyFS(kept, os.DirFS(l.dir(0))))
	l.must(l.Revive(l.ctx, 0))
	l.join(membership.RoleVoter, &progress{})
	l.await("a checkpoint of both voters", func() bool {
		_, p, err := l.proven(l.urls[0]).ProveEvent(l.ctx, 0)
		if err != nil {
			return false
		}
		view, _ := attest.ReadView(p.Leaf.Note)
		return view.Epoch == 2
	})
	alone, err := node.Start(l.ctx, node.Config{Dir: kept, HTTP: freeAddr(t), Timing: quick, Logger: quiet()})
	l.must(err)
	l.Cleanup(func() { l.check(alone.Close()) })
	l.await("the copy", func() bool { return l.status(alone).Ready })
	return alone.URL()
}

func TestAFounderAloneProvesNothingAfterOthersHaveJoined(t *testing.T) {
	if ranVirtually(t, TestAFounderAloneProvesNothingAfterOthersHaveJoined) {
		return
	}
	home := t.TempDir()
	t.Setenv("XDG_DATA_HOME", home)
	l := newLabOf(t, 1, quick, nil)
	alone, honest := l.outgrowFounder(t), l.urls[0]
	dial := func(verifying client.Option, urls ...string) *client.Client {
		c, err := client.New(urls, client.As(l.cast["ada"]), verifying, client.WithPatience(2*time.Second))
		l.must(err)
		return c
	}
	writes := 0
	wantTrueWrite := func(c *client.Client) {
		t.Helper()
		writes++
		answer, err := c.Do(l.ctx, "acp.submit", observation(writes))
		if err != nil || l.proposalsAt(honest)[answer.ActionID] != 1 {
			t.Errorf("write %d is not in the cluster's log (%v)", writes, err)
		}
	}

	// These clients know the voters only from the disk.
	moved := t.TempDir()
	l.must(os.CopyFS(moved, os.DirFS(home)))
	t.Setenv("XDG_DATA_HOME", moved)
	for i, verifying := range []client.Option{client.Proven(), client.ProvenIfPossible(func(err error) { t.Error(err) })} {
		_, err := dial(verifying, alone).Do(l.ctx, "acp.submit", observation(100+i))
		if _, unknown := client.UnknownOutcome(err); !unknown || client.CodeOf(err) != proof.CodeEpochEnded {
			t.Errorf("got %v, want epoch_ended with an unknown outcome", err)
		}
		wantTrueWrite(dial(verifying, alone, alone, honest))
	}
	if _, p, err := dial(client.Proven(), alone, honest).ProveEvent(l.ctx, 0); err != nil || len(p.Links) != 1 {
		t.Errorf("got %+v (%v), want a proof of epoch 2", p, err)
	}

	if p, err := dial(client.Ordered(), alone, honest).ProveCurrent(l.ctx, api.Wanted{Leaf: new(uint64)}); err != nil || len(p.Links) != 1 {
		t.Errorf("got %+v (%v) to pass on, want a proof of epoch 2", p, err)
	}

	// Other voters of the same epoch are a conflict.
	pins, _ := filepath.Glob(filepath.Join(moved, "deliberd", "epochs", "*", "2-*"))
	other := filepath.Join(filepath.Dir(pins[0]), "2-1-"+strings.Repeat("0", 64))
	l.must(os.Rename(pins[0], other))
	if _, err := dial(client.Proven(), honest).Do(l.ctx, "acp.submit", observation(200)); client.CodeOf(err) != proof.CodeEpochConflict {
		t.Errorf("got %v, want epoch_conflict", err)
	}

	// Nothing can be stored below a file.
	t.Setenv("XDG_DATA_HOME", other)
	running := dial(client.Proven(), alone, honest)
	_, _, err := running.ProveEvent(l.ctx, 0)
	l.must(err)
	c := dial(client.Proven(), honest, alone)
	wantTrueWrite(c)
	c.Failover()
	wantTrueWrite(c)
	wantTrueWrite(running) // it has learned from another client of its process
}
