package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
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
		n, err := Start(s.Ctx, x.cfg)
		s.Must(err)
		x.Node = n
	}
	for _, founder := range []*solo{a, b} {
		s.Must(Restore(founder.cfg, g, bytes.NewReader(file)))
		start(founder)
	}
	s.Await(func() bool {
		dumps, _ := filepath.Glob(a.cfg.path("dumps/0*"))
		return len(dumps) > 0 && len(b.Node.parts.Repair.OtherVoters()) == 1
	})
	return s, a, b, start
}

func TestAFounderOfARestoredClusterRefusesEverythingUntilItIsRepaired(t *testing.T) {
	t.Parallel()
	s, a, b, start := restoredPair(t)
	a.stop()
	b.Node.parts.Store.MarkDamaged(errors.New("a test says so"))
	s.Await(func() bool { return b.Node.current().parts.Repair.Repairing() })

	n, ignore := b.Node, func(_ any, err error) error { return err }
	_, _, unprepared := n.current().newBackups().prepare(s.Ctx)
	for what, err := range map[string]error{
		"Submit":       ignore(n.Submit(s.Ctx, nil)),
		"Query":        ignore(n.Query(s.Ctx, "registry.list", "op", nil, true)),
		"Authenticate": n.Authenticate(s.Ctx, "op", "", nil),
		"Subscribe":    ignore(n.Subscribe(s.Ctx, "op", 0, api.Attested)),
		"Resume":       ignore(n.Resume(s.Ctx, "op", "")),
		"Prove":        ignore(n.Prove(s.Ctx, "op", api.Wanted{})),
		"a backup":     unprepared,
		"Coalitions":   n.current().coalitions.host.read(nil),
		"settled":      n.current().core.Settled(s.Ctx),
	} {
		if r, ok := machine.IsRefusal(err); !ok || !strings.Contains(r.Message, "damaged state") {
			t.Errorf("%s: got %v, want a refusal because of the repair", what, err)
		}
	}
	start(a)
	s.Await(func() bool { return ignore(n.Query(s.Ctx, "registry.list", "op", nil, false)) == nil })
}

func TestALoneNodeWithADamagedStateStaysUpToSayWhy(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	s.Node.parts.Store.MarkDamaged(errors.New("a test says so"))
	s.Node.repair.supervisor.Wait()
	if trouble := s.Node.Trouble(); s.Node.life.Context().Err() != nil || hasFile(s.Node, datadir.DamagedFile) || trouble == nil || trouble.Code != CodeCorrupt {
		t.Errorf("the node has stopped or would drop its state, or its trouble is %v", trouble)
	}
}
