//go:build e2e

package networks

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
)

const public, behindNAT = false, true

func (c *cluster) cut(a, b *organization) {
	c.drop("ip saddr %s ip daddr %s", a.public, b.public)
	c.drop("ip saddr %s ip daddr %s", b.public, a.public)
}

func TestEachLinkIsCutInTurn(t *testing.T) {
	c := found(t, public, public, public, public)
	for i, a := range c.members {
		for _, b := range c.members[i+1:] {
			c.awaitHealth(1)
			situation := fmt.Sprintf("%s and %s are apart, and %s leads", a.name, b.name, c.leader().name)
			c.cut(a, b)
			c.everybodyWrites(situation)
			c.awaitHealth(1, a, b)
			c.everybodyWrites("relayed")
			c.heal()
		}
	}
	c.awaitHealth(1)
}

func TestTheVoterThatMayFailCanBeTheRelay(t *testing.T) {
	c := found(t, public, public, public, public)
	a, b := c.leader(), c.follower()
	c.cut(a, b)
	relay := c.awaitHealth(1, a, b)
	i := slices.IndexFunc(c.members, func(o *organization) bool { return o.id == relay })
	c.members[i].node.Kill()
	c.members = slices.Delete(c.members, i, i+1)
	c.everybodyWrites("the relay has crashed")
	c.awaitHealth(0, a, b)
}

func TestALinkLosesAllPacketsInOneDirection(t *testing.T) {
	c := found(t, public, public, public, public)
	a, b := c.leader(), c.follower()
	c.drop("ip saddr %s ip daddr %s", b.public, a.public)
	c.everybodyWrites("nothing of a follower reaches the leader")
	c.awaitHealth(1, a, b)
}

func TestASiteLosesAllLargePackets(t *testing.T) {
	c := found(t, public, public, public, public)
	o := c.follower()
	c.drop("ip saddr %s ip length > 600", o.public)
	c.drop("ip daddr %s ip length > 600", o.public)
	c.awaitReturn(o)
	c.everybodyWrites("large packets are lost")
	c.awaitHealth(1)
	c.everybodyWrites("with small packets")
}

func TestTwoFoundersAreBehindNAT(t *testing.T) {
	c := found(t, behindNAT, behindNAT, public, public)
	hidden := c.members[:2]
	for i, leader := range hidden {
		c.makeLeader(leader)
		c.everybodyWrites(leader.name + " leads from behind NAT")
		c.awaitHealth(1, hidden...)
		if now := c.leader(); now != leader {
			t.Fatalf("the lead has moved from %s to %s", leader.name, now.name)
		}

		other := hidden[1-i]
		other.node.Kill()
		for range 64 { // more than the log keeps
			c.write(leader)
		}
		c.start(other)
		c.awaitReady()
		c.everybodyWrites(other.name + " has restarted")
		if !strings.Contains(other.node.Logged(), "snapshot is installed") {
			t.Errorf("%s has fetched no snapshot", other.name)
		}
	}
	follower := hidden[0]
	c.renumber(follower.site)
	c.awaitReturn(follower)
	c.everybodyWrites("a NAT has a new address")
	c.awaitHealth(1, hidden...)
}

func TestAVoterJoinsFromBehindNATWhileAnotherLeadsFromThere(t *testing.T) {
	c := found(t, behindNAT, public, public)
	leader := c.members[0]
	c.makeLeader(leader)
	for range 32 {
		c.write(leader)
	}
	change := c.must(leader, "invite", "--out", "../invitation", "--as", leader.name, "--field", "change")
	c.must(c.members[1], "approve", change, "--as", c.members[1].name)
	newcomer := c.addOrganization(behindNAT)
	c.must(newcomer, "join", "@../invitation", "--listen", "/ip4/0.0.0.0/tcp/7701")
	newcomer.name = "../org0/keys/org0.json" // the inviter owns the node
	c.start(newcomer)
	c.awaitReady()
	c.everybodyWrites("the fourth voter has joined")
	c.awaitHealth(1, leader, newcomer)
	if !strings.Contains(newcomer.node.Logged(), "snapshot is installed") {
		t.Error("the new voter has fetched no snapshot")
	}
	c.await(leader, "the new voter's address, and no loopback address", func(api.Status) bool {
		peers := c.must(leader, "peers", "--json")
		return strings.Contains(peers, "/ip4/192.168.3.2/") && !strings.Contains(peers, "/ip4/127.")
	})
}
