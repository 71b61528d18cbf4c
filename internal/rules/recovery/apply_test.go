package recovery_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/recovery"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

func (w *world) role(node string) membership.Role {
	n, _, err := membership.MemberOf(w.members(), node)
	w.ok(err)
	return n.Role
}

// opened checks that epoch 2 is the current one, and has the record's survivors with their new keys.
func (w *world) opened(r *recovery.Record) {
	w.Helper()
	o, _, err := membership.Opened(w.members(), 2)
	w.ok(err)
	if must(membership.Epoch(w.members())) != 2 || o.Recovery != r.Hash() || !slices.Equal(must(membership.Voters(w.members())), r.Survivors()) {
		w.Fatalf("epoch 2 is %+v", o)
	}
	for i, v := range o.Voters {
		n, _, _ := membership.MemberOf(w.members(), v.Node)
		if v.AttestKey != r.Closings[i].AttestKey || n.AttestKey != v.AttestKey || n.Role != membership.RoleVoter {
			w.Errorf("survivor %+v", n)
		}
	}
	for _, lost := range r.Lost() {
		if w.role(lost) != membership.RoleRemoved {
			w.Errorf("a lost voter is %s", w.role(lost))
		}
	}
}

func TestTheRecordOpensTheNextEpochUnderEveryVersionButCannotBeSubmitted(t *testing.T) {
	t.Parallel()
	for version := uint64(1); version <= fsm.Version; version++ {
		code := machine.CodeNotAuthorized
		if version == 1 {
			code = machine.CodeUnknownKind
		}
		w := newWorld(t, version, "a", "a", "c", "d")
		w.do("a", membership.KindRemove, membership.Remove{Node: w.node(3)})
		r := w.signed(w.reports(0, 1))
		_, err := w.fsm.Admit(w.tx, must(sign.Read(must(r.Action()))), fsm.Admission{})
		w.refused(code, err)
		must(w.recover(r))
		w.opened(r)
		w.do(w.node(0), membership.KindAnnounce, membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}}) // resumes pending changes
	}
}

func TestAnEpochWithoutCertificatesIsRecoveredFromItsOpeningHead(t *testing.T) {
	t.Parallel()
	w, other := four(t), four(t)
	other.tick()
	_, err := recovery.Make([]*recovery.Report{other.report(0, nil), w.report(1, nil)}, nil, nil)
	w.refused(recovery.CodeBad, err) // an epoch has one opening head

	r := w.signed([]*recovery.Report{w.report(0, nil), w.report(1, nil)})
	must(w.recover(r))
	w.opened(r)
}

func TestTheRecordAppliesOnlyDirectlyAfterItsBaseAndWhenComplete(t *testing.T) {
	t.Parallel()
	w := four(t)
	r := w.signed(w.reports(0, 1))
	w.tick()
	_, err := w.recover(r)
	w.refused(recovery.CodeBad, err)

	r = w.signed(w.reports(0, 1))
	r.Approvals = r.Approvals[:3]
	_, err = w.recover(r)
	w.refused(recovery.CodeUnsigned, err)

	w.epoch.Voters[3].Operator = "a" // hides that d would have to sign
	_, err = w.recover(w.signed(w.reports(0, 1)))
	w.refused(recovery.CodeBad, err)
}

func TestAStoredHeadAboveTheCertificateIsKeptIfItExtendsIt(t *testing.T) {
	t.Parallel()
	for _, forked := range []bool{false, true} {
		w := four(t)
		certified := w.tick()
		if forked {
			certified.Root[0]++
		}
		c, stored := w.certify(0, certified), w.tick()
		r := w.signed([]*recovery.Report{w.report(0, c), w.report(1, c, func(c *recovery.Closing) { c.Stored = stored })})
		if _, err := w.recover(r); forked {
			w.refused(recovery.CodeBad, err)
		} else {
			w.opened(r)
		}
	}
}

func TestARecoveryOverridesAChangeOfVotersThatWasCertifiedButNotAttested(t *testing.T) {
	t.Parallel()
	w := newWorld(t, fsm.Version, "ops", "ops", "ops", "ops")
	w.do("ops", membership.KindRemove, membership.Remove{Node: w.node(0)})
	r := w.signed(w.reports(0, 1))
	link := must(w.recover(r))
	w.opened(r)
	must(w.trust(r.Hash()).Check(w.prove(2, link)))
	_, err := w.recover(w.signed(w.reports(2, 3)))
	w.refused(recovery.CodeBad, err)

	w = newWorld(t, fsm.Version, "ops", "ops", "ops", "ops")
	w.do("ops", membership.KindRemove, membership.Remove{Node: w.node(0)})
	w.tick() // the new epoch has an entry, so it is not overridden
	_, err = w.recover(w.signed(w.reports(0, 1)))
	w.refused(recovery.CodeBad, err)

	w = newWorld(t, fsm.Version, "ops", "ops", "ops", "ops")
	invitation, joiner := w.key("invitation"), w.key("joiner").Public().PeerID()
	w.do("ops", membership.KindInvite, membership.Invite{Key: invitation.Public().X(), Role: membership.RoleVoter, ExpiresInMS: 1000})
	join := membership.Join{Invitation: invitation.Public().X(), Role: membership.RoleVoter, PBFTKey: w.key("p").Public().X(), AttestKey: w.key("q").Public().X()}
	join.Proof = must(invitation.Detached(sign.TypInvitation, membership.ProofPayload(w.epoch.Cluster, joiner, join.Role, join.PBFTKey, join.AttestKey)))
	w.do(joiner, membership.KindJoin, join)
	w.do(joiner, membership.KindReady, membership.Ready{})
	r = w.signed(w.reports(0, 1))
	must(w.recover(r))
	if w.opened(r); w.role(joiner) != membership.RoleJoining {
		t.Errorf("the joining node is %s", w.role(joiner))
	}
}

func TestOperatorsSignWithTheirCurrentKeys(t *testing.T) {
	t.Parallel()
	w := four(t)
	next := w.key("next key of a")
	held := must(next.Detached(sign.TypProof, registry.ProofPayload(w.epoch.Cluster, "", "a", next.Public().JWK())))
	w.do("a", registry.KindRotate, registry.Rotate{ID: "a", JWK: next.Public().JWK(), Proof: held})
	_, err := w.recover(w.signed(w.reports(0, 1)))
	w.refused(machine.CodeBadSignature, err)

	r := w.signed(w.reports(0, 1))
	w.ok(r.Sign("a", next))
	link := must(w.recover(r))
	got := must(w.trust(r.Hash()).Check(w.prove(2, link))).Recoveries[0]
	if !slices.Equal(got.Unverified, []string{"a"}) || !strings.Contains(got.Signers(), "a (unverified") {
		t.Errorf("signed by %s", got.Signers())
	}
}

func TestAVerifierStopsAtARecoveryUntilItsHashIsAccepted(t *testing.T) {
	t.Parallel()
	w := four(t)
	before := w.prove(1)
	r := w.signed(w.reports(0, 1))
	p := w.prove(2, must(w.recover(r)))
	for _, trust := range []*proof.Trust{w.trust(), w.trust("another")} {
		_, err := trust.Check(p)
		if refusal := w.refused(proof.CodeRecovered, err); refusal.Data["recovery"] != r.Hash() || !strings.Contains(refusal.Message, "a, b, c, d") {
			t.Errorf("the refusal is %+v", refusal)
		}
		must(trust.Check(before))
	}
	trust := w.trust(r.Hash())
	must(trust.Check(before)) // exactly what the recovery kept
	for range 2 {
		got := must(trust.Check(p))
		if len(got.Recoveries) != 1 || got.Recoveries[0].Minority || !slices.Equal(got.Signers, r.Survivors()) {
			t.Fatalf("checked %+v", got)
		}
	}

	forged := p.Links[0]
	forged.Text = bytes.ReplaceAll(forged.Text, []byte(r.Closings[0].AttestKey), []byte(w.key("thief").Public().X()))
	w.refused(attest.CodeWrongProof, w.trust(r.Hash()).Follow([]proof.Leaf{forged}))
	w.refused(attest.CodeWrongProof, newWorld(t, fsm.Version, "a").trust(r.Hash()).Follow(p.Links))
	w.refused(attest.CodeWrongProof, w.trust(r.Hash()).Follow([]proof.Leaf{{Text: canon.MustMarshal("x")}}))

	informed := w.trust(r.Hash())
	must(informed.Check(w.prove(1))) // more than the recovery kept
	w.refused(attest.CodeContradicted, informed.Follow(p.Links))
}

func TestWhenBothHalvesRecoverAVerifierFollowsOnlyTheAcceptedOne(t *testing.T) {
	t.Parallel()
	left, right := four(t), four(t)
	ours, theirs := left.signed(left.reports(0, 1), "c", "d"), right.signed(right.reports(2, 3), "a", "b")
	ourProof, theirProof := left.prove(2, must(left.recover(ours))), right.prove(2, must(right.recover(theirs)))

	trust := left.trust(ours.Hash())
	_, err := trust.Check(theirProof)
	if r := left.refused(proof.CodeRecovered, err); !strings.Contains(r.Message, "minority") {
		t.Errorf("the refusal is %q", r.Message)
	}
	if !must(trust.Check(ourProof)).Recoveries[0].Minority {
		t.Error("the recovery is not marked as a minority's")
	}
	if _, err := trust.Check(theirProof); err == nil {
		t.Error("the other half's proof is accepted")
	}
	_, err = left.recover(theirs)
	left.refused(recovery.CodeBad, err)
}
