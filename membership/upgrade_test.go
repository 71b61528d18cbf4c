package membership

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Versions that later builds will support. The tests ask for them, so that the newest rules decide the request.
const (
	nextVersion  = feature.Latest + 1
	laterVersion = feature.Latest + 2
)

func (c cluster) version() uint64 {
	c.t.Helper()
	v, err := FSMVersion(c.Tx)
	if err != nil {
		c.t.Fatal(err)
	}
	return v
}

func (c cluster) upgrade(operator string, version uint64, without ...string) UpgradeAnswer {
	c.t.Helper()
	var a UpgradeAnswer
	c.decode(c.Must(operator, KindUpgrade, Upgrade{Version: version, Without: without}), &a)
	return a
}

// speaks has a node say what its build speaks.
func (c cluster) speaks(node string, version uint64) {
	c.t.Helper()
	c.Must(node, KindAnnounce, Announce{Addrs: []string{"/ip4/1.2.3.4/tcp/1"}, Speaks: version})
}

func TestAVersionHoldsOnceOperatorsApproveAndEveryVotersBuildSpeaksIt(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3)
	for _, version := range []uint64{nextVersion, laterVersion, 9007199254740991} {
		c.Refused(CodeVersionUnknown, "op0", KindUpgrade, Upgrade{Version: version})
	}
	c.speaks(nodeID(t, "node0"), nextVersion)
	a := c.upgrade("op0", nextVersion)
	if a.Done || a.Weight != 1 || a.Needed != 3 || len(a.Waiting) != 3 || len(a.Awaits) != 3 {
		t.Fatalf("%+v", a)
	}
	c.speaks(nodeID(t, "node1"), nextVersion)
	c.speaks(nodeID(t, "node2"), nextVersion)
	c.Must("op1", KindApprove, Approve{Change: a.Change})
	c.speaks(nodeID(t, "node3"), laterVersion) // later than asked for will do
	if c.version() != feature.Latest {
		t.Fatal("two operators of four voters are enough")
	}
	c.Must("op2", KindApprove, Approve{Change: a.Change})
	if c.version() != nextVersion || !slices.Contains(c.events(0), "membership.upgraded") {
		t.Fatalf("version %d after %q", c.version(), c.events(0))
	}
	c.Refused(CodeVersionInForce, "op0", KindUpgrade, Upgrade{Version: nextVersion})
	c.Refused(machine.CodeNotFound, "op3", KindApprove, Approve{Change: a.Change})
}

func TestTheLastBuildToComeBringsTheVersion(t *testing.T) {
	c := newCluster(t, 1, 0, 0, 0, 0)
	last := nodeID(t, "node3")
	for _, name := range []string{"node0", "node1", "node2"} {
		c.speaks(nodeID(t, name), laterVersion)
	}
	if a := c.upgrade("op0", laterVersion); a.Done || !slices.Equal(a.Waiting, []string{last}) {
		t.Fatalf("%+v", a)
	}
	c.Refused(CodeTooFewLeft, "op0", KindUpgrade, Upgrade{Version: nextVersion, Without: []string{last, nodeID(t, "node0")}})
	c.Refused(machine.CodeNotFound, "op0", KindUpgrade, Upgrade{Version: nextVersion, Without: []string{nodeID(t, "stranger")}})
	c.speaks(last, laterVersion)
	if c.version() != laterVersion {
		t.Fatalf("version %d", c.version())
	}
}

func TestOperatorsGoOnWithoutAVoterThatStaysSilent(t *testing.T) {
	c := newCluster(t, 1, 0, 0, 0, 0)
	for _, name := range []string{"node0", "node1", "node2"} {
		c.speaks(nodeID(t, name), nextVersion)
	}
	first := c.upgrade("op0", nextVersion)
	c.Refused(CodeAlreadyApproved, "op0", KindApprove, Approve{Change: first.Change})
	if a := c.upgrade("op0", nextVersion, nodeID(t, "node3")); !a.Done || a.Replaces != first.Change || c.version() != nextVersion {
		t.Fatalf("%+v, version %d", a, c.version())
	}
	var list ChangesAnswer
	if err := c.Query(QueryChanges, "op0", None{}, &list); err != nil || len(list.Changes) != 0 {
		t.Fatalf("%+v, %v: the first request still waits", list, err)
	}
}

func TestBeforeVersion5RemovingTheLastOldBuildBringsTheVersion(t *testing.T) {
	c := newCluster(t, 1, 0, 0, 0, 0).at(4)
	for _, name := range []string{"node0", "node1", "node2"} {
		c.speaks(nodeID(t, name), 5)
	}
	c.upgrade("op0", 5)
	if c.Must("op0", KindRemove, Remove{Node: nodeID(t, "node3")}); c.version() != 5 {
		t.Fatalf("version %d", c.version())
	}
}

func TestAnUpgradeNeedsAnotherApprovalOnceTheLastOldBuildIsRemoved(t *testing.T) {
	c := newCluster(t, 1, 0, 0, 0, 0)
	for _, name := range []string{"node0", "node1", "node2"} {
		c.speaks(nodeID(t, name), nextVersion)
	}
	a := c.upgrade("op0", nextVersion)
	if c.Must("op0", KindRemove, Remove{Node: nodeID(t, "node3")}); c.version() != feature.Latest {
		t.Fatalf("the removal has brought version %d", c.version())
	}
	if c.Must("op0", KindApprove, Approve{Change: a.Change}); c.version() != nextVersion {
		t.Fatalf("version %d", c.version())
	}
}

func TestAnUpgradeThatNobodyApprovesExpires(t *testing.T) {
	c := newCluster(t, 2, 0, 1)
	c.speaks(nodeID(t, "node0"), nextVersion)
	a := c.upgrade("op0", nextVersion)
	c.Advance(MaxExpiryMS)
	if last := c.Events[len(c.Events)-1]; last.Type != "membership.expired" || last.Data.(ExpiredData).Change != a.Change {
		t.Fatalf("%+v", last)
	}
	c.Refused(machine.CodeNotFound, "op1", KindApprove, Approve{Change: a.Change})
	if b := c.upgrade("op1", nextVersion); b.Weight != 1 {
		t.Fatalf("%+v", b)
	}
}

func TestOperatorsWhoAskedForAnUpgradeTakeItBack(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3)
	c.Refused(machine.CodeNotFound, "op0", KindWithdraw, Withdraw{Version: nextVersion})
	c.speaks(nodeID(t, "node0"), nextVersion)
	a := c.upgrade("op0", nextVersion)
	c.Refused(machine.CodeNotAuthorized, "op1", KindWithdraw, Withdraw{Version: nextVersion})
	c.Refused(machine.CodeNotFound, "op0", KindWithdraw, Withdraw{Version: laterVersion}) // another request
	c.Must("op1", KindApprove, Approve{Change: a.Change})
	var left, gone ExpiredData
	if c.decode(c.Must("op0", KindWithdraw, Withdraw{Version: nextVersion}), &left); !left.Remains {
		t.Fatalf("%+v; want op1's approval to stay", left)
	}
	c.decode(c.Must("op1", KindWithdraw, Withdraw{Version: nextVersion}), &gone)
	if last := c.Events[len(c.Events)-1]; last.Type != "membership.withdrawn" || last.Data != gone || gone.Change != a.Change || gone.What != "upgrade" {
		t.Fatalf("%+v, event %+v", gone, last)
	}
	c.Refused(machine.CodeNotFound, "op2", KindApprove, Approve{Change: a.Change})
	if at, due, err := c.Machine.Next(c.Tx); err != nil || due {
		t.Fatalf("something is due at %d, %v", at, err)
	}
	for _, name := range []string{"node1", "node2", "node3"} {
		c.speaks(nodeID(t, name), nextVersion)
	}
	if c.version() != feature.Latest {
		t.Fatalf("version %d came all the same", c.version())
	}
}

func TestBeforeVersion4OneOperatorWithdrawsAnUpgradeForAll(t *testing.T) {
	c := newCluster(t, 4, 0, 1, 2, 3).at(feature.Backers - 1)
	c.speaks(nodeID(t, "node0"), nextVersion)
	a := c.upgrade("op0", nextVersion)
	c.Must("op1", KindApprove, Approve{Change: a.Change})
	c.Must("op1", KindWithdraw, Withdraw{Version: nextVersion})
	c.Refused(machine.CodeNotFound, "op2", KindApprove, Approve{Change: a.Change})
}
