//go:build e2e

package rolling_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

const (
	backupFile = "before-the-switch.backup"
	// archivedText is in the decision of archiveDecision.
	archivedText = "move the mirror to the north"
)

// archiveDecision ends an Agora round, and waits until every node has it in an archive file.
// Retention stays on, with an age that archives nothing more.
func (c *cluster) archiveDecision() (round string) {
	round = session.Field(c.Do("eve", "agora.propose", object{
		"action":       object{"do": archivedText},
		"voters":       []string{"eve"},
		"quorum":       object{"type": "count", "value": 1},
		"autoEvaluate": true,
	}).Result, "roundId")
	c.Do("eve", "agora.vote", object{"roundId": round, "choice": "yes"})
	c.Do(operator, "membership.retain", object{"after_ms": 1000})
	for _, p := range c.running() {
		c.Await(func() error {
			show := c.command(p.build, "archive", "show", filepath.Join(p.Data(), "archive"), "agora", round, "--trust", genesisFile)
			if out, err := show.CombinedOutput(); err != nil {
				return fmt.Errorf("%s has not archived %s: %w: %s", p, round, err, out)
			}
			return nil
		})
	}
	c.Do(operator, "membership.retain", object{"after_ms": 90 * dayMS})
	return round
}

// wantDecision reads the round of archiveDecision at each node, with the command of a build.
func (c *cluster) wantDecision(b build, round string) {
	c.t.Helper()
	for _, p := range c.running() {
		get := c.command(b, "agora", "get", round, "--json", "--node", p.URL, "--keys", c.Keys, "--as", operator, "--timeout", "2m")
		got := harness.MustOutput(c.t, get)
		if session.Field([]byte(got), "resolution", "outcome") != "approved" || !strings.Contains(got, archivedText) {
			c.t.Fatalf("%s has the archived round as %s, want it approved and with its text", p, got)
		}
	}
}

// takeBackup has the first node write a backup that the release can restore.
func (c *cluster) takeBackup() {
	harness.MustOutput(c.t, c.command(c.current, "backup", backupFile, "--config", "node1/deliberd.yaml", "--timeout", "2m"))
}

// wantRefusal checks that a build which lacks the cluster's version does not run a node, and that
// the node then continues with the current build.
func (c *cluster) wantRefusal(p *process, b build) {
	c.stop(p, syscall.SIGTERM)
	out, err := c.command(b, "run", "--config", p.Config()).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "fsm_version_unknown") {
		c.t.Fatalf("running %s with %s: %v, want fsm_version_unknown\n%s", p.Home, b, err, out)
	}
	c.start(p, c.current)
}

// restoreBackup goes back after the switch: a build restores the backup as a new cluster, which
// has the archived round and takes writes.
func (c *cluster) restoreBackup(b build, archived string) {
	restored := &cluster{t: c.t, dir: c.t.TempDir(), old: b, current: b}
	restored.Session = &session.Session{Ctx: c.Ctx, Keys: filepath.Join(restored.dir, "node1", "keys"), Now: time.Now, Fatalf: c.t.Fatalf}
	restored.addNodeOf(b, "restore", filepath.Join(c.dir, backupFile), "--as", filepath.Join(c.Keys, operator+".json"))
	_, status := restored.leader()
	restored.Cluster = status.ClusterID
	restored.wantVersion(b.version)
	restored.wantDecision(b, archived)
	restored.Do(operator, "registry.grant", object{"principal": "ada", "pattern": "restored", "authority": "1", "trust": "1"})
}
