package embedded_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
)

// remarks are what a node has logged.
type remarks struct {
	mu   sync.Mutex
	said []string
}

func (r *remarks) Enabled(context.Context, slog.Level) bool { return true }
func (r *remarks) WithAttrs([]slog.Attr) slog.Handler       { return r }
func (r *remarks) WithGroup(string) slog.Handler            { return r }
func (r *remarks) Handle(_ context.Context, rec slog.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.said = append(r.said, rec.Message)
	if os.Getenv("DELIBERD_TEST_LOG") != "" {
		return slog.NewTextHandler(os.Stderr, nil).Handle(context.Background(), rec)
	}
	return nil
}

func (r *remarks) has(part string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.said, func(m string) bool { return strings.Contains(m, part) })
}

// The leader's folder is copied while it runs. The copy, started elsewhere, gets to
// speak in its place, while the leader is cut off.
func TestTheCopyOfAVotersFolderDoesNotTakeTheClusterOver(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	t.Run("which has signed more since", virtual(func(t *testing.T) { copiedVoter(t, true) }))
	t.Run("which has signed nothing since", virtual(func(t *testing.T) { copiedVoter(t, false) }))
}

func copiedVoter(t *testing.T, older bool) {
	logs := make([]remarks, 5)
	l := newLab(t, quick, func(i int, c *node.Config) { c.Logger = slog.New(&logs[i]) })
	l.write(2, l.urls...).wait()
	l.attested(l.living()...)
	victim, copied := l.leader(), 4
	original, id := l.Node(victim), l.Node(victim).ID()
	cfg := node.Config{Dir: filepath.Join(t.TempDir(), "data"), HTTP: freeAddr(t), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: slog.New(&logs[copied])}
	l.must(os.CopyFS(cfg.Dir, os.DirFS(l.dir(victim))))
	if older {
		l.write(2, l.urls...).wait()
		l.attested(l.living()...)
	}
	honest := slices.DeleteFunc(l.living(), func(n *node.Node) bool { return n == original })
	urls := []string{honest[0].URL(), honest[1].URL(), honest[2].URL()}
	writers := l.write(-1, urls...)
	twin, err := node.Start(l.ctx, cfg)
	l.must(err)
	defer func() { l.check(twin.Close()) }()
	for _, n := range honest {
		l.await("notice of two processes under one identity", func() bool {
			st := l.status(n)
			return len(st.Copied) == 1 && st.Copied[0].NodeID == id
		})
	}

	for _, n := range honest {
		original.Cut(n.ID())
	}
	const mute = "has signed something that its journal lacks"
	if older {
		l.await("the copied key to stay mute", func() bool { return logs[copied].has(mute) })
	} else {
		l.await("the copy to have what was written since", func() bool { return l.status(twin).DecisionLog.Size > l.status(original).DecisionLog.Size })
	}
	for _, n := range honest {
		original.Heal(n.ID())
	}
	if !older {
		l.await("one of the two to fall silent", func() bool { return logs[copied].has(mute) || logs[victim].has(mute) })
	}
	ids := writers.end()
	l.agree(honest...)
	l.attested(honest...)
	for i, n := range honest {
		if st := l.status(n); len(st.Diverged) > 0 || len(st.Guilty) > 0 {
			t.Errorf("without any other log, %v are said to have one and %v to be guilty", st.Diverged, st.Guilty)
		}
		l.holds(urls[i], ids)
	}
	if older && logs[victim].has(mute) {
		t.Error("the copy has signed, and the voter it was made of signs no more")
	}
	for i := range l.Len() {
		if i != victim && !logs[i].has("two processes run under one node's identity") {
			t.Errorf("node %d has not logged that there are two", i+1)
		}
	}
}

// attested waits until nodes have all of their log attested.
func (l *lab) attested(nodes ...*node.Node) {
	l.Helper()
	for _, n := range nodes {
		l.await("everything to be attested", func() bool {
			st := l.status(n)
			return st.Attested != nil && st.Attested.DecisionLog == st.DecisionLog
		})
	}
}

// Five voters fall apart, and a copied one votes on both sides: each side has a
// majority and orders. Four of five would have to sign.
func TestACopiedVoterOnBothSidesOfASplitMixesNoLogs(t *testing.T) {
	testmode.E2E(t)
	if ranVirtually(t, TestACopiedVoterOnBothSidesOfASplitMixesNoLogs) {
		return
	}
	l := newLabOf(t, 5, quick, nil)
	l.write(2, l.urls...).wait()
	l.attested(l.living()...)
	leader := l.Node(l.leader())
	rest := slices.DeleteFunc(l.living(), func(n *node.Node) bool { return n == leader })
	copied, here, there := rest[0], []*node.Node{leader, rest[1]}, rest[2:]
	cfg := node.Config{Dir: filepath.Join(t.TempDir(), "data"), HTTP: freeAddr(t), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: quiet()}
	l.must(os.CopyFS(cfg.Dir, os.DirFS(l.dir(slices.Index(l.living(), copied)))))
	for _, n := range append(here, copied) {
		for _, other := range there {
			n.Cut(other.ID())
		}
	}
	twin, err := node.Start(l.ctx, cfg)
	l.must(err)
	defer func() { l.check(twin.Close()) }()
	for _, n := range here {
		twin.Cut(n.ID())
	}
	l.writeAs(l.ordered, 2, here[0].URL(), here[1].URL()).wait()
	l.writeAs(l.ordered, 2, there[0].URL(), there[1].URL()).wait()
	if a, b := l.agree(here...), l.agree(there...); a == b {
		t.Fatal("both sides have one log")
	}
	for _, n := range append(here, copied) {
		for _, other := range there {
			n.Heal(other.ID())
		}
	}
	for _, n := range here {
		twin.Heal(n.ID())
	}

	// Neither side's log was attested, so a reset replaces both with one.
	honest := append(here, there...)
	l.await("a reset", func() bool { return l.status(leader).Attested.Resets > 0 })
	ids := l.write(2, here[0].URL(), there[0].URL()).wait()
	l.agree(honest...)
	l.attested(honest...)
	for _, n := range honest {
		l.holds(n.URL(), ids)
		for _, g := range l.status(n).Guilty {
			if g != copied.ID() {
				t.Errorf("%s, which ran once, is said to equivocate", g)
			}
		}
	}
}
