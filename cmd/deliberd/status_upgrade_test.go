package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

func TestStatusSaysWhenAnUpgradeIsDue(t *testing.T) {
	supported := uint64(fsm.Version - 1)
	c := testcluster.Start(t, embedded.Config{Nodes: 1, Tune: func(_ int, cfg *node.Config) { cfg.Speaks = supported }})
	s := newShell(t)
	status := func(flags ...string) string {
		return s.ok(append([]string{"status", "--wait", "1m", "--node", c.URLs()[0]}, flags...)...)
	}
	if out := status(); strings.Contains(out, health.CodeUpgradeDue) {
		t.Errorf("the node supports no later version:\n%s", out)
	}

	supported = fsm.Version
	if err := errors.Join(c.Kill(0), c.Revive(t.Context(), 0)); err != nil {
		t.Fatal(err)
	}
	versions := fmt.Sprintf("has state-machine version %d, and this node supports version %d", fsm.Version-1, fsm.Version)
	fix := fmt.Sprintf("`deliberd upgrade %d`", fsm.Version)
	wantWords(t, status(), "warning: the cluster "+versions+" (upgrade_due)", fix)
	wantWords(t, status("--field", "warnings"), `"upgrade_due"`, versions, fix)

	if err := c.Operator().Create("operator.json"); err != nil {
		t.Fatal(err)
	}
	waitUntil(t, "the upgrade is accepted", func() bool { // once the node has announced its build
		code, _, _ := s.run("upgrade", fmt.Sprint(fsm.Version), "--as", "./operator.json", "--node", c.URLs()[0])
		return code == 0
	})
	if out := status(); strings.Contains(out, health.CodeUpgradeDue) {
		t.Errorf("the cluster has been upgraded:\n%s", out)
	}
}
