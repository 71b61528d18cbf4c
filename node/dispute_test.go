package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
)

func hasFile(n *Node, name string) bool {
	_, err := os.Stat(n.cfg.path(name))
	return !errors.Is(err, fs.ErrNotExist)
}

func TestADisputedStateStaysUntilItsReplacementIsVerified(t *testing.T) {
	t.Parallel()
	s, a, b, start := restoredPair(t)
	n := b.Node
	read := func() error {
		_, err := n.Query(s.Ctx, "registry.list", "op", nil, true)
		return err
	}
	a.stop()
	n.core.Fail(machine.Refuse(attest.CodeContradicted, "", "a test says so"))
	s.Await(func() bool { return hasFile(n, filepath.Join(datadir.PartialDir, datadir.DumpsDir)) })
	if trouble := n.Trouble(); trouble == nil || !strings.Contains(trouble.Message, "disputed") || read() == nil {
		t.Errorf("the node reports %v, and a read gets %v", trouble, read())
	}
	if n.parts.Store.Damage() != nil || hasFile(n, datadir.AsideFile) || hasFile(n, datadir.DamagedFile) {
		t.Fatal("the node has given up its state without a replacement")
	}
	start(a)
	s.Await(func() bool { return read() == nil })
	if !hasFile(n, datadir.AsideFile) || hasFile(n, datadir.PartialDir) || hasFile(n, datadir.ReplacementDir) {
		t.Error("the replacement has not taken the state's place")
	}
}
