//go:build e2e

package rolling_test

import (
	"context"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// runLimit bounds all waits together, so that a stuck test says what it has waited for.
const runLimit = 8 * time.Minute

// The test replaces the nodes of the release, goes back to it, replaces them again, and switches the state-machine
// version.
func TestFourNodesAreUpgradedOneAtATimeUnderLoadAndLoseNoWrite(t *testing.T) {
	writeInterval := testmode.Size(shortInterval, campaignInterval)
	old, current := buildRelease(t), buildCurrent(t)
	if current.version == old.version {
		t.Fatalf("%s supports state-machine version %s, want a later one than %s", current, current.version, old)
	}
	c := found(runContext(t), t, old, current)
	u := &upgrade{load: c.startLoad(writeInterval), pending: c.openContested()}

	before := u.pending
	u.stage("no node replaced", old)
	oldProof, oldExport := c.saveProof(old, before), c.saveExport(old, before)
	decisions := c.openDecisions()

	u.replace(syscall.SIGTERM, current)
	u.stage("one node replaced", old)

	// With two nodes of each build, every quorum has both builds in it.
	u.replace(syscall.SIGKILL, current)
	u.stage("two nodes replaced", old)
	u.stage("two nodes replaced", current)

	u.replace(syscall.SIGTERM, current)
	if c.requestUpgrade() {
		t.Fatalf("the upgrade does not wait for the last node of %s", old)
	}
	u.stage("three nodes replaced and the upgrade requested", current)
	c.cli(current, "upgrade", "withdraw", current.version, "--as", operator)

	u.replace(syscall.SIGTERM, current)
	u.stage("all nodes replaced", current)

	early := u.proveWrites()
	archived := c.archiveDecision()
	c.takeBackup()
	u.load = c.startLoad(writeInterval)
	u.replaceAll(old)
	u.stage("all nodes gone back", old)
	c.wantDecision(old, archived)
	u.replaceAll(current)
	u.stage("all nodes replaced again", current)

	if !c.requestUpgrade() {
		t.Fatal("the upgrade waits although all nodes are replaced")
	}
	c.wantVersion(current.version)
	u.work()
	c.wantDecision(current, archived)
	c.finishDecisions(decisions)
	after := u.pending
	c.finishContested(after)
	c.cli(old, "agent", "new", "fay") // the release is still a client of the cluster
	c.cli(old, "agent", "register", "fay", "--as", operator)

	late := u.proveWrites()
	c.wantWrites(early)
	// The early writes are archived by now, and each proof reads a whole file, so only some are proven again.
	c.wantWrites([]write{early[0], early[len(early)/2], early[len(early)-1]}, client.Proven())
	t.Logf("all nodes have all %d acknowledged writes", len(early)+len(late))

	proofs := []string{oldProof, c.saveProof(current, before), c.saveProof(current, after), c.saveProof(old, after)}
	c.verify(current, "proof", proofs...)
	c.verify(old, "proof", proofs...)
	c.verify(current, "evidence", oldExport)
	for _, r := range []session.Round{before, decisions.round, after} {
		export := c.saveExport(current, r)
		c.verify(current, "evidence", export)
		c.verify(old, "evidence", export)
	}
	if shutOut := after.Get("verdict", "shut_out"); !strings.Contains(shutOut, "dee") && !strings.Contains(shutOut, "eve") {
		t.Errorf("the last round was resolved early, and its verdict names %q as shut out", shutOut)
	}

	c.wantRefusal(c.nodes[0], old)
	c.restoreBackup(old, archived)
}

// runContext ends after runLimit, or shortly before go test's own timeout, which runs no
// cleanup and would leave the nodes running.
func runContext(t *testing.T) context.Context {
	limit := runLimit
	if deadline, ok := t.Deadline(); ok {
		limit = min(limit, time.Until(deadline)-15*time.Second)
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}

// upgrade is a cluster under load whose nodes are being replaced.
type upgrade struct {
	*load
	pending session.Round // a contested round that the next stage finishes
	direct  []write       // sent to single nodes
}

// replace restarts one node of the other build with this one: a follower, if there is one.
func (u *upgrade) replace(signal syscall.Signal, with build) {
	leader, _ := u.leader()
	next := leader
	for _, p := range u.nodes {
		if p.build != with && p != leader {
			next = p
		}
	}
	u.restart(next, signal, with)
	u.awaitAnnouncements()
}

// replaceAll is a rolling restart.
func (u *upgrade) replaceAll(with build) {
	for range u.nodes {
		u.replace(syscall.SIGTERM, with)
	}
}

// restart keeps a node stopped until the others have acknowledged writes without it.
func (u *upgrade) restart(p *process, signal syscall.Signal, b build) {
	u.t.Logf("restarting %s with %s", p, b)
	u.stop(p, signal)
	u.progress()
	u.start(p, b)
}

// stage has the cluster work at the release's version, under one leader of the given build.
// No command chooses a leader, so it restarts leaders of the other build until one fits.
func (u *upgrade) stage(name string, leading build) {
	for {
		leader, began := u.leader()
		if leader.build != leading {
			u.restart(leader, syscall.SIGTERM, leader.build)
			continue
		}
		u.work()
		if _, ended := u.leader(); ended.Generation == began.Generation && ended.Term == began.Term {
			u.wantVersion(u.old.version)
			u.t.Logf("%s: the cluster works under %s", name, leader)
			return
		}
	}
}

// work has the writers make progress, each node take a write, and the voters certify a round.
func (u *upgrade) work() {
	u.progress()
	for _, p := range u.running() {
		at := u.clientAt([]string{p.URL}, "eve")
		action, err := at.Sign(u.Ctx, "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"node": p.Home}})
		u.must(err)
		answer, err := submit(u.Ctx, at, action)
		u.must(err)
		u.direct = append(u.direct, write{action, answer})
	}
	u.finishContested(u.pending)
	u.pending = u.openContested()
}

// proveWrites ends the load, and has each node prove the writes since the last call, which it returns.
func (u *upgrade) proveWrites() []write {
	writes := slices.Concat(u.finish(), u.direct, u.sessionWrites())
	u.direct, u.Acknowledged = nil, nil
	u.agree()
	u.wantWrites(writes, client.Proven())
	return writes
}

// sessionWrites lists the acknowledged actions of the set-up and the decisions.
func (c *cluster) sessionWrites() (writes []write) {
	for _, a := range c.Acknowledged {
		action, err := sign.Decode(a.Action)
		c.must(err)
		w := write{action: action}
		w.answer.Seq, w.answer.Result = a.Seq, a.Result
		writes = append(writes, w)
	}
	return writes
}
