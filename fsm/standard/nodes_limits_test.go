package standard_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

func expelling(id string, losers ...string) membership.RetireOperator {
	b := membership.RetireOperator{ID: id, Expel: true}
	if len(losers) > 0 {
		b.Also = &membership.AlsoExpelled{UnconfirmedOf: losers}
	}
	return b
}

func (w *world) previewNotes(p membership.PreviewParams) string {
	return strings.Join(look(w, membership.QueryPreview, p).Notes, "; ")
}

func TestOneEpochAfterTheUpgradeNamesTheUnconfirmedVoters(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 3)
	last := w.seatsVoter("z", "b", "for b")
	expect(w, machine.CodeUnknownKind, nodeOf("c"), membership.KindRestate, membership.None{})
	w.upgrades()
	if now := look(w, membership.QueryMembers, membership.None{}).Epoch; now != last.Epoch {
		t.Fatalf("the upgrade's entry, which earlier builds apply too, has begun epoch %d", now)
	}
	w.invites("c", "guest", membership.RoleObserver)
	w.redeems("guest", membership.RoleObserver)
	expect(w, machine.CodeNotAuthorized, peerOf("guest"), membership.KindRestate, membership.None{})
	next := expect(w, "", nodeOf("c"), membership.KindRestate, membership.None{})
	want := []membership.Unconfirmed{{Node: peerOf("for b"), Operator: "b", InvitedBy: "z"}}
	if next.Epoch != last.Epoch+1 || next.N != last.N || !slices.Equal(next.Unconfirmed, want) {
		t.Errorf("%+v", next)
	}
	expect(w, machine.CodeAlreadyExists, nodeOf("z"), membership.KindRestate, membership.None{})

	w = fourAt(t, 3)
	w.seatsVoter("b", "b", "own")
	w.upgrades()
	expect(w, machine.CodeAlreadyExists, nodeOf("z"), membership.KindRestate, membership.None{})
}

func TestAnUnconfirmedNodeHasNoRightsOverItsOperatorsCoalitions(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 3)
	w.seatsVoter("z", "b", "for b")
	text, err := card.ForHost("https://host.example/a2a", "1.0.0", speaker(t, "host"))
	if err != nil {
		t.Fatal(err)
	}
	serve := host.Serve{Key: x("host"), CardURL: "https://host.example/card.json", Card: text}
	voters := w.memberList()
	for _, v := range voters {
		serve.Sealed = append(serve.Sealed, host.Sealed{Node: v.Node, Box: "a box"})
	}
	offer := w.apply(w.prepare(w.entry(w.action(voters[0].Node, string(host.KindServe), serve)))).Answers[0].ActionID
	for _, v := range voters[1:] {
		expect(w, "", v.Node, host.KindConfirm, host.Confirm{Key: serve.Key, Offer: offer})
	}
	guests := func(name string) []host.Invited { return []host.Invited{{Participant: name, Key: x("guest " + name)}} }
	create := func(decider string) host.Create {
		const charter = `{"goal":"Hold the fair","roles":[{"id":"member"}],"rules":[],"deadline":"2999-01-01T00:00:00Z","deciders":[%q]}`
		return host.Create{Charter: json.RawMessage(fmt.Sprintf(charter, decider)), Invitations: guests(decider)}
	}
	node := peerOf("for b")
	ofB, earlier := expect(w, "", "b", host.KindCreate, create("p1")), expect(w, "", node, host.KindCreate, create("p2"))
	expect(w, "", node, host.KindInvite, host.Invite{Coalition: ofB.Coalition, Invitations: guests("p3")})

	w.upgrades()
	expect(w, machine.CodeNotAuthorized, node, host.KindCreate, create("p4"))
	expect(w, machine.CodeNotFound, node, host.KindInvite, host.Invite{Coalition: ofB.Coalition, Invitations: guests("p5")})
	expect(w, "", node, host.KindInvite, host.Invite{Coalition: earlier.Coalition, Invitations: guests("p6")})

	expect(w, "", "b", membership.KindConfirm, w.nodeProof("for b"))
	expect(w, "", node, host.KindCreate, create("p4"))
	expect(w, "", node, host.KindInvite, host.Invite{Coalition: ofB.Coalition, Invitations: guests("p5")})
}

func TestAnExpulsionNamesTheOperatorsThatLoseAVoter(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	w.seatsVoter("z", "b", "for b")
	w.allApprove(expect(w, "", "z", membership.KindInvite, invitationFor("c", "for c", membership.RoleVoter)).Change, "op", "b", "c")
	if notes := w.previewNotes(membership.PreviewParams{What: "retire_operator", Subject: "z", Expel: true}); !strings.Contains(notes, "invited for b, c go too") {
		t.Error(notes)
	}
	expect(w, membership.CodeOthersLoseVoters, "op", membership.KindRetireOperator, expelling("z"))
	expect(w, membership.CodeOthersLoseVoters, "op", membership.KindRetireOperator, expelling("z", "b"))
	expect(w, membership.CodeOthersLoseVoters, "op", membership.KindRetireOperator, expelling("z", "c"))
	expect(w, "", "b", membership.KindConfirm, w.nodeProof("for b"))
	p := expect(w, "", "op", membership.KindRetireOperator, expelling("z", "c"))

	// Nothing that z does alone delays the change.
	expect(w, "", "z", membership.KindInvite, invitationFor("op", "for op", membership.RoleVoter))
	w.redeems("for c", membership.RoleVoter)
	expect(w, "", peerOf("for c"), membership.KindReady, membership.Ready{})
	w.approved(p.Change, "c", "b")
	if kept, lost := w.listed("for b"), w.listed("for c"); kept.Operator != "b" || lost.Node != "" {
		t.Errorf("%+v, %+v", kept, lost)
	}
}

func TestAnOperatorCannotVoidTheApprovalsOfAChangeAgainstItself(t *testing.T) {
	t.Parallel()
	for name, propose := range map[string]func(*world) membership.Proposal{
		"expulsion": func(w *world) membership.Proposal {
			return expect(w, "", "z", membership.KindRetireOperator, expelling("z"))
		},
		"re-keying": func(w *world) membership.Proposal {
			return expect(w, "", "z", membership.KindRekeyOperator, membership.RekeyOperator{ID: "z", Key: x("next")})
		},
		"invitation": func(w *world) membership.Proposal {
			return expect(w, "", "z", membership.KindRevokeInvitation, membership.Uninvite{Key: w.invites("z", "spy", membership.RoleObserver).Key})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := fourAt(t, fsm.Version)
			change := membership.Cancel{Change: propose(w).Change}
			expect(w, "", "op", membership.KindApprove, membership.Approve{Change: change.Change})
			if !expect(w, "", "z", membership.KindCancel, change).Remains {
				t.Fatal("the change is gone")
			}
			expect(w, machine.CodeNotAuthorized, "z", membership.KindCancel, change)
			w.approved(change.Change, "b", "c")
		})
	}
}

func TestABackerTakesOverTheProposalOfARekeyedOperator(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	shared := membership.AddOperator{ID: "e", Key: x("e")}
	p := expect(w, "", "z", membership.KindAddOperator, shared)
	expect(w, "", "op", membership.KindAddOperator, shared)
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "puppet", Key: x("puppet")})
	w.approved(expect(w, "", "op", membership.KindRekeyOperator, membership.RekeyOperator{ID: "z", Key: x("next")}).Change, "b", "c")
	left := look(w, membership.QueryChanges, membership.None{}).Changes
	if len(left) != 1 || left[0].By != "op" || !slices.Equal(left[0].Approvals, []string{"op"}) {
		t.Fatalf("%+v", left)
	}
	w.approved(p.Change, "b", "c")
}

func TestThePreviewSaysWhenNoVoterMayBeDown(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	expels := func(id string) bool {
		return strings.Contains(w.previewNotes(membership.PreviewParams{What: "retire_operator", Subject: id, Expel: true}), "no voter may then be down")
	}
	if expels("z") {
		t.Error("one of three voters may be down")
	}
	w.approved(expect(w, "", "op", membership.KindRetireOperator, expelling("z")).Change, "b", "c")
	if !expels("c") {
		t.Error("neither of two voters may be down")
	}
}

func TestAnOperatorsInvitationsAndObserversAreBounded(t *testing.T) {
	testmode.E2E(t)
	t.Parallel()
	w := fourAt(t, fsm.Version)
	for i := range 256 {
		w.invites("z", fmt.Sprint("guest ", i), membership.RoleObserver)
	}
	if code := w.redeems("guest 0", membership.RoleObserver); code != "" {
		t.Fatal(code)
	}
	expect(w, membership.CodeTooManyNodes, "z", membership.KindInvite, invitationFor("", "more", membership.RoleObserver))
	expect(w, membership.CodeTooManyNodes, "z", membership.KindInvite, invitationFor("b", "more", membership.RoleVoter))
	w.invites("b", "of b", membership.RoleObserver)
	expect(w, "", "z", membership.KindRemove, membership.Remove{Node: peerOf("guest 0")})
	w.invites("z", "more", membership.RoleObserver)
}
