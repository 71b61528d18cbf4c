package node

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

// After a repair the node that Start returned is shut down, and stands for its successor.
func TestEveryExportedMethodTurnsToTheCurrentNode(t *testing.T) {
	t.Parallel()
	unchanging := []string{"ID", "Cluster", "Kinds", "Queries", "Wait"}
	method := regexp.MustCompile(`(?ms)^func \(n \*Node\) ([A-Z]\w*)\((?:[^\n]*\}$|.*?^\}$)`)
	paths, _ := filepath.Glob("*.go")
	found := 0
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range method.FindAllStringSubmatch(string(source), -1) {
			if found++; !strings.Contains(m[0], "n.current()") && !slices.Contains(unchanging, m[1]) {
				t.Errorf("%s: begin %s with n = n.current()", path, m[1])
			}
		}
	}
	if found < 20 {
		t.Errorf("only %d methods were found", found)
	}
}

// restoredPair is a running cluster of two voters that have signed a snapshot.
func restoredPair(t *testing.T) (s, a, b *solo, start func(*solo)) {
	s = founded(t)
	s.start()
	file, v := s.backup()
	a, first := s.beside()
	b, second := s.beside()
	g := s.successor(v, nil, first, second)
	start = func(x *solo) {
		n, err := Start(s.ctx, x.cfg)
		s.must(err)
		x.node = n
	}
	for _, founder := range []*solo{a, b} {
		s.must(Restore(founder.cfg, g, bytes.NewReader(file)))
		start(founder)
	}
	await(s, func() bool {
		dumps, _ := filepath.Glob(a.cfg.path("dumps/0*"))
		return len(dumps) > 0 && len(b.node.otherVoters()) == 1
	})
	return s, a, b, start
}

func TestAFounderOfARestoredClusterRefusesEverythingUntilItIsRepaired(t *testing.T) {
	t.Parallel()
	s, a, b, start := restoredPair(t)
	a.stop()
	b.node.store.MarkDamaged(errors.New("a test says so"))
	await(s, func() bool { return b.node.current().repairing() })

	n, ignore := b.node, func(_ any, err error) error { return err }
	_, _, unprepared := (&backups{Node: n.current()}).prepare(s.ctx)
	for what, err := range map[string]error{
		"Submit":       ignore(n.Submit(s.ctx, nil)),
		"Query":        ignore(n.Query(s.ctx, "registry.list", "op", nil, true)),
		"Authenticate": n.Authenticate(s.ctx, "op", "", nil),
		"Subscribe":    ignore(n.Subscribe(s.ctx, "op", 0, api.Attested)),
		"Resume":       ignore(n.Resume(s.ctx, "op", "")),
		"Prove":        ignore(n.Prove(s.ctx, "op", api.Wanted{})),
		"a backup":     unprepared,
		"Coalitions":   n.current().readCoalitions(nil),
		"settled":      n.current().attestation.settled(s.ctx),
	} {
		if r, ok := machine.IsRefusal(err); !ok || !strings.Contains(r.Message, "damaged state") {
			t.Errorf("%s: got %v, want a refusal because of the repair", what, err)
		}
	}
	start(a)
	await(s, func() bool { return ignore(n.Query(s.ctx, "registry.list", "op", nil, false)) == nil })
}

func TestSettingADamagedStateAsideSurvivesACrashAtEveryWrite(t *testing.T) {
	crashed, damaged := errors.New("crashed"), []byte(strings.Repeat("no database ", 2000))
	defer disk.Watch(nil)
	for changes, done := 0, false; !done; changes++ {
		cfg := Config{Dir: t.TempDir()}
		open := func() error {
			n := &Node{cfg: cfg, log: slog.New(slog.DiscardHandler)}
			err := n.openOrRepair()
			if n.store != nil && (n.store.Close() != nil || err == nil && !n.repairing()) {
				t.Fatalf("crash at change %d: the empty state would be served", changes)
			}
			return err
		}
		err := errors.Join(os.WriteFile(cfg.path(stateFile), damaged, 0o600), os.WriteFile(cfg.path(votersFile), []byte(`[{"id":"other"}]`), 0o600))
		left := changes
		disk.Watch(func(c disk.Change, do func() error) error {
			if left--; left < 0 && strings.HasPrefix(c.Path, cfg.Dir) {
				return crashed
			}
			return do()
		})
		done = open() == nil
		disk.Watch(nil)
		// The state that is being fetched is damaged in turn.
		err = errors.Join(err, open(), os.WriteFile(cfg.path(stateFile), damaged[1:], 0o600), open())
		if kept, _ := os.ReadFile(cfg.path(asideFile)); err != nil || !bytes.Equal(kept, damaged) || changes > 50 {
			t.Fatalf("crash at change %d: got %v, and %d bytes are kept", changes, err, len(kept))
		}
	}
}

func TestAMissingOrEmptyStateIsRepairedToo(t *testing.T) {
	t.Parallel()
	for _, name := range []string{stateFile, "another file"} {
		n := &Node{cfg: Config{Dir: t.TempDir()}, log: slog.New(slog.DiscardHandler)}
		err := errors.Join(os.WriteFile(n.cfg.path(name), nil, 0o600), os.WriteFile(n.cfg.path(votersFile), []byte(`[{"id":"other"}]`), 0o600), n.openOrRepair())
		if err != nil || n.store.Close() != nil || !n.repairing() {
			t.Errorf("with an empty %s: got %v, and a repair: %v", name, err, n.repairing())
		}
	}
}

func TestALoneNodeWithADamagedStateStaysUpToSayWhy(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	s.node.store.MarkDamaged(errors.New("a test says so"))
	s.node.repair.supervisor.Wait()
	if trouble := s.node.Trouble(); s.node.ctx.Err() != nil || s.node.has(damagedFile) || trouble == nil || trouble.Code != CodeCorrupt {
		t.Errorf("the node has stopped or would drop its state, or its trouble is %v", trouble)
	}
}
