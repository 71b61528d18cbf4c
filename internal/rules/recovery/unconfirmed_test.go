package recovery_test

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// seatsForB has a invite a voter for b, and returns it with the link to its epoch, which becomes the world's.
func (w *world) seatsForB() (node string, link proof.Leaf) {
	invitation, node := w.key("invitation"), w.key("joiner").Public().PeerID()
	w.do("a", membership.KindInvite, membership.Invite{Key: invitation.Public().X(), Role: membership.RoleVoter, ExpiresInMS: 1000, Operator: "b"})
	w.do("b", membership.KindApprove, membership.Approve{Change: must(membership.Invitations(w.members()))[0].Change})
	join := membership.Join{Invitation: invitation.Public().X(), Role: membership.RoleVoter, PBFTKey: w.key("p").Public().X(), AttestKey: w.key("q").Public().X()}
	join.Proof = must(invitation.Detached(sign.TypInvitation, membership.ProofPayload(w.epoch.Cluster, node, join.Role, join.PBFTKey, join.AttestKey)))
	w.do(node, membership.KindJoin, join)
	w.do(node, membership.KindReady, membership.Ready{})

	o, _, err := membership.Opened(w.members(), 2)
	w.ok(err)
	w.epoch.Number, w.epoch.Voters = 2, nil
	for _, v := range o.Voters {
		w.epoch.Voters = append(w.epoch.Voters, recovery.Voter{Node: v.Node, Operator: v.Operator, AttestKey: v.AttestKey})
	}
	w.ok(fsm.Records(w.tx, 0, func(r fsm.Record) (bool, error) {
		link.Index = r.Index
		return r.Type != machine.EpochEvent, nil
	}))
	link.Text, link.Note = must(fsm.RecordText(w.tx, link.Index)), w.checkpoint(1, w.head())
	w.ok(link.Hash.UnmarshalText([]byte(must(fsm.LeafHash(w.tx, link.Index)))))
	for _, text := range must(fsm.Inclusion(w.tx, link.Index, w.head().Size)).Hashes {
		link.Path = append(link.Path, pbft.Digest(must(hex.DecodeString(text))))
	}
	return node, link
}

// survivedBy makes the record in which a's founding voter and one other survive.
func (w *world) survivedBy(node string) *recovery.Record {
	c, _ := w.sign(attest.Seen, attest.View{Epoch: w.epoch.Number}, w.tick())
	ofA := slices.IndexFunc(w.epoch.Voters, func(v recovery.Voter) bool { return v.Operator == "a" })
	other := slices.IndexFunc(w.epoch.Voters, func(v recovery.Voter) bool { return v.Node == node })
	return w.signed([]*recovery.Report{w.report(ofA, c), w.report(other, c)})
}

func TestARecoveryConfirmsNoVoter(t *testing.T) {
	t.Parallel()
	w := newWorld(t, fsm.Version, "a", "b")
	node, link := w.seatsForB()
	r := w.survivedBy(node)
	recovered := must(w.recover(r))
	if !must(membership.IsUnconfirmed(w.members(), node)) || must(membership.NeedsRestating(w.members())) {
		t.Error("b's signature of the record has changed whose the voter is")
	}
	got := must(w.trust(r.Hash()).Check(w.prove(3, link, recovered)))
	if len(got.Signers) != 2 || !slices.Equal(got.Operators, []string{"a"}) {
		t.Errorf("%v have signed for %v", got.Signers, got.Operators)
	}
}

func TestARecoveryJustAfterTheUpgradeLeavesTheUnconfirmedVotersToBeNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, "a", "b")
	node, _ := w.seatsForB()
	for _, v := range w.epoch.Voters {
		w.do(v.Node, membership.KindAnnounce, membership.Announce{Addrs: []string{"/ip4/192.0.2.1/tcp/1"}, Speaks: fsm.Version})
	}
	w.do("b", membership.KindUpgrade, membership.Upgrade{Version: fsm.Version})
	must(w.recover(w.survivedBy(node)))
	w.do(node, membership.KindRestate, membership.None{})
	if must(membership.Epoch(w.members())) != 4 || must(membership.NeedsRestating(w.members())) {
		t.Error("no epoch names the unconfirmed voter")
	}
}
