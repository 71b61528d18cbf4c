package rolling_test

import (
	"context"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// runLimit bounds all waits together, so that a stuck test says what it has waited for.
const runLimit = 8 * time.Minute

func TestFourNodesAreUpgradedOneAtATimeUnderLoadAndLoseNoWrite(t *testing.T) {
	testmode.LongOnly(t)
	old, current := buildRelease(t), buildCurrent(t)
	if old.version != releaseVersion || current.version == releaseVersion {
		t.Fatalf("%s supports state-machine version %s and %s supports %s, want %s and a later one",
			old, old.version, current, current.version, releaseVersion)
	}
	c := found(runContext(t), t, old, current)
	u := &upgrade{load: c.startLoad(), pending: c.openContested()}

	before := u.pending
	u.stage("no node replaced", old)
	oldProof, oldExport := c.saveProof(old, before), c.saveExport(old, before)
	decisions := c.openDecisions()

	u.replace(syscall.SIGTERM)
	u.stage("one node replaced", old)

	// With two nodes of each build, every quorum has both builds in it.
	u.replace(syscall.SIGKILL)
	u.stage("two nodes replaced", old)
	u.stage("two nodes replaced", current)

	u.replace(syscall.SIGTERM)
	if c.requestUpgrade() {
		t.Fatalf("the upgrade does not wait for the last node of %s", old)
	}
	u.stage("three nodes replaced and the upgrade requested", current)
	c.cli(current, "upgrade", "withdraw", current.version, "--as", operator)

	u.replace(syscall.SIGTERM)
	u.stage("all nodes replaced", current)

	if !c.requestUpgrade() {
		t.Fatal("the upgrade waits although all nodes are replaced")
	}
	c.wantVersion(current.version)
	u.work()
	c.finishDecisions(decisions)
	after := u.pending
	c.finishContested(after)
	c.cli(old, "agent", "new", "fay") // the release is still a client of the cluster
	c.cli(old, "agent", "register", "fay", "--as", operator)

	writes := slices.Concat(u.finish(), u.direct, c.sessionWrites())
	c.agree()
	c.wantWrites(writes)
	t.Logf("all nodes have all %d acknowledged writes", len(writes))

	proofs := []string{oldProof, c.saveProof(current, before), c.saveProof(current, after), c.saveProof(old, after)}
	c.verify(current, "proof", proofs...)
	c.verify(old, "proof", proofs...)
	c.verify(current, "evidence", oldExport)
	for _, r := range []session.Round{before, decisions.round, after} {
		export := c.saveExport(current, r)
		c.verify(current, "evidence", export)
		c.verify(old, "evidence", export) // no round has a relate edge, so all keep the release's rules
	}
	if shutOut := after.Get("verdict", "shut_out"); !strings.Contains(shutOut, "dee") && !strings.Contains(shutOut, "eve") {
		t.Errorf("the last round was resolved early, and its verdict names %q as shut out", shutOut)
	}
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

// replace restarts a node of the release with the current build: a follower, if there is one.
func (u *upgrade) replace(signal syscall.Signal) {
	leader, _ := u.leader()
	next := leader
	for _, p := range u.nodes {
		if p.build == u.old && p != leader {
			next = p
		}
	}
	u.restart(next, signal, u.current)
	u.awaitAnnouncements()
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
			u.wantVersion(releaseVersion)
			u.t.Logf("%s: the cluster works under %s", name, leader)
			return
		}
	}
}

// work has the writers make progress, each node take a write, and the voters certify a round.
func (u *upgrade) work() {
	u.progress()
	for _, p := range u.running() {
		at := u.clientAt([]string{p.url()}, "eve")
		action, err := at.Sign(u.Ctx, "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"node": p.home}})
		u.must(err)
		answer, err := submit(u.Ctx, at, action)
		u.must(err)
		u.direct = append(u.direct, write{action, answer})
	}
	u.finishContested(u.pending)
	u.pending = u.openContested()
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
