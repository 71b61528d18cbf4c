package membership

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

func (c cluster) replacing(old, name string) Invite {
	key := keyOf(c.t, "invitation "+name).Public().X()
	return Invite{Key: key, Role: RoleVoter, ExpiresInMS: 60_000, Replaces: nodeID(c.t, old)}
}

// inviteBy has the first operator invite, and the others approve.
func (c cluster) inviteBy(b Invite, operators ...string) (v InvitationView) {
	c.t.Helper()
	c.decode(c.Must(operators[0], KindInvite, b), &v)
	for _, id := range operators[1:] {
		c.Must(id, KindApprove, Approve{Change: v.Change})
	}
	return v
}

func (c cluster) redeem(name string) string {
	c.t.Helper()
	c.Must(c.own(name), KindJoin, c.joinBody(c.invitation(name, RoleVoter), name))
	return nodeID(c.t, name)
}

// wantSeat makes a node ready, which must exchange it for the old one in one epoch, and change no other voter.
func (c cluster) wantSeat(node, old string) (next VotersChanged) {
	c.t.Helper()
	want, err := Voters(c.Tx)
	if err != nil {
		c.t.Fatal(err)
	}
	want[slices.Index(want, nodeID(c.t, old))] = node
	slices.Sort(want)
	before := c.epoch()
	c.decode(c.Must(node, KindReady, Ready{}), &next)
	if got, err := Voters(c.Tx); err != nil || c.epoch() != before+1 || !slices.Equal(got, want) {
		c.t.Fatalf("epoch %d follows %d with %v, want %v: %v", c.epoch(), before, got, want, err)
	}
	c.Refused(CodeRemoved, nodeID(c.t, old), KindReady, Ready{})
	return next
}

func TestAReplacementNeedsAQuorumAndTheOwnerAndKeepsTheSeatWithIt(t *testing.T) {
	for _, turns := range [][]string{{"op3", "op0", "op1"}, {"op0", "op1", "op2", "op3"}} {
		c := newCluster(t, 4, 0, 1, 2, 3)
		last := turns[len(turns)-1]
		v := c.inviteBy(c.replacing("node3", "new"), turns[:len(turns)-1]...)
		c.Refused(CodeInvitationPending, c.own("new"), KindJoin, c.joinBody(c.invitation("new", RoleVoter), "new"))
		asks, err := state{c.Tx}.asks(last)
		if err != nil || len(asks) != 1 || !strings.Contains(asks[0].Title, nodeID(t, "node3")) {
			t.Errorf("%s is asked %+v: %v", last, asks, err)
		}
		c.Must(last, KindApprove, Approve{Change: v.Change})
		next := c.wantSeat(c.redeem("new"), "node3")
		if next.Epoch != 2 || !ownsOneOf("op3", next.Voters) || (len(next.Unconfirmed) == 0) != (turns[0] == "op3") {
			t.Errorf("%v: %+v", turns, next)
		}
	}
}

func TestAQuorumGivesASeatToTheOperatorThatItNames(t *testing.T) {
	c := newCluster(t, 5, 0, 1, 2, 3)
	b := c.replacing("node3", "new")
	b.Operator = "op4"
	c.inviteBy(b, "op4", "op0", "op1", "op2")
	if next := c.wantSeat(c.redeem("new"), "node3"); !ownsOneOf("op4", next.Voters) {
		t.Errorf("%+v", next)
	}
}

func TestAReplacementEndsWithItsVoter(t *testing.T) {
	for name, leave := range map[string]func(cluster){
		"removed": func(c cluster) { c.removeBy("op0", "op1", "op2") },
		"replaced": func(c cluster) {
			c.inviteBy(c.replacing("node3", "first"), "op3", "op0", "op1")
			c.wantSeat(c.redeem("first"), "node3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 4, 0, 1, 2, 3)
			pending := c.inviteBy(c.replacing("node3", "pending"), "op3")
			c.inviteBy(c.replacing("node3", "open"), "op3", "op0", "op1")
			c.inviteBy(c.replacing("node3", "joined"), "op3", "op0", "op1")
			c.inviteBy(c.replacing("node2", "other"), "op2", "op0", "op1")
			joined, other := c.redeem("joined"), c.redeem("other")
			leave(c)
			c.Refused(machine.CodeNotFound, "op0", KindApprove, Approve{Change: pending.Change})
			c.Refused(CodeInvitationWithdrawn, c.own("open"), KindJoin, c.joinBody(c.invitation("open", RoleVoter), "open"))
			c.Refused(CodeRemoved, joined, KindReady, Ready{})
			c.wantSeat(other, "node2")
			voters, _ := Voters(c.Tx)
			for _, id := range voters {
				n, err := state{c.Tx}.node(id)
				if err != nil || n == nil || n.Role != RoleVoter {
					t.Errorf("the voter %s is %+v: %v", id, n, err)
				}
			}
		})
	}
}

func TestAVoterOfAFullClusterIsReplaced(t *testing.T) {
	c := newCluster(t, 1, make([]int, MaxVoters)...)
	c.inviteBy(c.replacing("node3", "new"), "op0")
	c.wantSeat(c.redeem("new"), "node3")
}

func TestOnlyOneOfSeveralVotersIsReplaced(t *testing.T) {
	c := newCluster(t, 1, 0, 0)
	c.join("op0", "observer", RoleObserver)
	c.Refused(CodeNotReplaceable, "op0", KindInvite, c.replacing("observer", "new"))
	c.Refused(machine.CodeNotFound, "op0", KindInvite, c.replacing("stranger", "new"))
	observer := c.replacing("node0", "new")
	observer.Role = RoleObserver
	c.Refused(machine.CodeMalformed, "op0", KindInvite, observer)

	c.inviteBy(c.replacing("node0", "early"), "op0")
	early := c.redeem("early")
	c.Must("op0", KindRemove, Remove{Node: nodeID(t, "node1")})
	c.Refused(CodeRemoved, early, KindReady, Ready{})
	c.Refused(CodeRemoved, "op0", KindInvite, c.replacing("node1", "new"))
	c.Refused(CodeNotReplaceable, "op0", KindInvite, c.replacing("node0", "new"))
}

func TestEarlierVersionsReplaceNoVoter(t *testing.T) {
	c := newCluster(t, 1, 0, 0).at(feature.VoterReplacement - 1)
	c.Refused(machine.CodeMalformed, "op0", KindInvite, c.replacing("node0", "new"))
}
