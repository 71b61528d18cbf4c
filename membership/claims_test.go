package membership

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
)

// proven is the announcement of the key called "next" by a node of a cluster.
func proven(t *testing.T, cluster, node string) Announce {
	b := Announce{Addrs: []string{"/ip4/1.2.3.4/tcp/1"}}
	if err := b.Prove(cluster, node, keyOf(t, "next")); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestNobodyTakesAVotersNextKeyByNamingItFirst(t *testing.T) {
	c := newCluster(t, 2, 0, 1)
	honest, thief := nodeID(t, "node0"), nodeID(t, "node1")
	seen := proven(t, machinetest.Genesis, honest)

	c.Refused(machine.CodeBadSignature, thief, KindAnnounce, seen)
	c.Refused(machine.CodeBadSignature, thief, KindAnnounce, Announce{Addrs: seen.Addrs, AttestKey: seen.AttestKey})
	c.Refused(machine.CodeBadSignature, honest, KindAnnounce, proven(t, strings.Repeat("0", 64), honest))
	c.Must("op1", KindInvite, Invite{Key: seen.AttestKey, Role: RoleObserver, ExpiresInMS: 60_000})
	invitation, _ := c.invite("op1", "spy", RoleObserver)
	join, err := invitation.Join(keyOf(t, "spy").Public(), keyOf(t, "spy pbft").Public(), seen.AttestKey, nil)
	if err != nil {
		t.Fatal(err)
	}
	c.Must(c.own("spy"), KindJoin, join)

	c.Must(honest, KindAnnounce, seen)
	if taken, err := KeyTaken(c.Tx, seen.AttestKey); !taken || err != nil {
		t.Errorf("the key is not reserved: %v", err)
	}
	c.Refused(CodeKeyInUse, thief, KindAnnounce, proven(t, machinetest.Genesis, thief))
}

func TestAnInvitationDoesNotTakeTheKeysOfANodeThatJoins(t *testing.T) {
	c := newCluster(t, 2, 0, 1)
	for _, name := range []string{"new", "new pbft", "new attest"} {
		b := Invite{Key: keyOf(t, name).Public().X(), Role: RoleObserver, ExpiresInMS: 60_000}
		c.Must("op1", KindInvite, b)
		c.Refused(CodeKeyInUse, "op0", KindInvite, b)
	}
	c.join("op0", "new", RoleVoter)
	c.Refused(CodeKeyInUse, nodeID(t, "node1"), KindAnnounce, func() (b Announce) {
		b.Addrs = []string{"/ip4/1.2.3.4/tcp/1"}
		if err := b.Prove(machinetest.Genesis, nodeID(t, "node1"), keyOf(t, "new attest")); err != nil {
			t.Fatal(err)
		}
		return b
	}())
}

// provenInvite is an operator's invitation of the observer called "new".
func provenInvite(t *testing.T, cluster, inviter string) Invite {
	b := Invite{Role: RoleObserver, ExpiresInMS: 60_000}
	if err := b.Prove(cluster, inviter, keyOf(t, "invitation new")); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestNobodyTakesAnInvitationsKeyByNamingItFirst(t *testing.T) {
	for _, state := range []InvitationState{Open, PendingApproval, Withdrawn, Expired} {
		t.Run(string(state), func(t *testing.T) {
			c := newCluster(t, 2, 0, 1)
			seen := provenInvite(t, machinetest.Genesis, "op0")
			c.Refused(machine.CodeBadSignature, "op1", KindInvite, seen)
			c.Refused(machine.CodeBadSignature, "op0", KindInvite, provenInvite(t, strings.Repeat("0", 64), "op0"))
			rival := Invite{Key: seen.Key, Role: RoleObserver, ExpiresInMS: 1000}
			if state == PendingApproval {
				rival.Role = RoleVoter
			}
			var first InvitationView
			c.decode(c.Must("op1", KindInvite, rival), &first)
			switch state {
			case Withdrawn:
				c.Must("op1", KindUninvite, Uninvite{Key: seen.Key})
			case Expired:
				c.Advance(1000)
			}

			c.Must("op0", KindInvite, seen)
			c.Refused(machine.CodeNotFound, "op0", KindApprove, Approve{Change: first.Change})
			c.Refused(CodeKeyInUse, "op1", KindInvite, rival)
			c.Refused(CodeKeyInUse, "op1", KindInvite, provenInvite(t, machinetest.Genesis, "op1"))
			c.Advance(1000) // the rival's expiry has gone with it
			var joined Joined
			c.decode(c.Must(c.own("new"), KindJoin, c.joinBody(c.invitation("new", RoleObserver), "new")), &joined)
			if joined.Operator != "op0" {
				t.Errorf("%+v", joined)
			}
		})
	}
}

func TestAProofDoesNotReopenAnInvitationThatWasUsed(t *testing.T) {
	c := newCluster(t, 1, 0)
	c.join("op0", "new", RoleObserver)
	c.Refused(CodeKeyInUse, "op0", KindInvite, provenInvite(t, machinetest.Genesis, "op0"))
}

func TestANodeDoesNotJoinWithItsInvitationsKey(t *testing.T) {
	c := newCluster(t, 1, 0)
	invitation, view := c.invite("op0", "new", RoleVoter)
	join, err := invitation.Join(keyOf(t, "new").Public(), keyOf(t, "new pbft").Public(), view.Key, nil)
	if err != nil {
		t.Fatal(err)
	}
	c.Refused(CodeKeyInUse, c.own("new"), KindJoin, join)
}

func TestVersion3ReservesKeysWithoutAProof(t *testing.T) {
	c := newCluster(t, 2, 0, 1).at(3)
	node := nodeID(t, "node0")
	b := proven(t, machinetest.Genesis, node)
	b.AttestProof = ""
	c.Must(node, KindAnnounce, b)
	c.join("op1", "observer", RoleObserver)
	for _, name := range []string{"next", "invitation observer", "observer pbft", "observer attest"} {
		if taken, err := KeyTaken(c.Tx, keyOf(t, name).Public().X()); !taken || err != nil {
			t.Errorf("%s is not reserved: %v", name, err)
		}
	}
}

// Two operators can give their actions the same id.
func TestAChangeCannotReplaceAnotherWithTheSameID(t *testing.T) {
	const id = "01JD0000000000000000000000"
	c := newCluster(t, 4, 0, 1, 2, 3)
	by := func(operator string) *step {
		return newStep(&machine.Step{Tx: c.Tx, Ctx: c.Ctx(), Actor: operator, ID: id})
	}
	early, err := by("op3").invite(Invite{Key: keyOf(t, "early").Public().X(), Role: RoleObserver, ExpiresInMS: 1})
	if err != nil || early.Change != id {
		t.Fatalf("%+v, %v", early, err)
	}
	honest, err := by("op0").remove(Remove{Node: nodeID(t, "node3")})
	if err != nil {
		t.Fatal(err)
	}
	rival, err := by("op2").remove(Remove{Node: nodeID(t, "node0")})
	if err != nil || rival.Change == honest.Change || honest.Change == id {
		t.Fatalf("the changes are %s and %s: %v", honest.Change, rival.Change, err)
	}
	c.Advance(1) // the invitation expires
	c.Must("op1", KindApprove, Approve{Change: honest.Change})
	c.Must("op2", KindApprove, Approve{Change: honest.Change})
	if n, _, err := MemberOf(c.Tx, nodeID(t, "node3")); err != nil || n.Role != RoleRemoved {
		t.Errorf("%+v, %v", n, err)
	}
}
