package standard_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// fourAt is [newFour] at a state-machine version, without marking the test as parallel.
func fourAt(t *testing.T, version uint64) *world {
	g := fourGenesis(t, 0)
	g.Nonce = membership.Nonce(version, make([]byte, 18))
	for _, o := range g.Operators {
		if err := g.SignBy(key(o.ID)); err != nil {
			t.Fatal(err)
		}
	}
	w := newWorldOf(t, g)
	w.keys[peerOf("node")] = key("node")
	for _, id := range []string{"b", "c", "z"} {
		w.keys[id], w.keys[nodeOf(id)] = key(id), key("node "+id)
	}
	return w
}

func peerOf(name string) string { return key(name).Public().PeerID() }

func invitationFor(operator, name string, role membership.Role) membership.Invite {
	return membership.Invite{Key: x("invitation of " + name), Role: role, ExpiresInMS: 3_600_000, Operator: operator}
}

// redeems has the node of this name use its invitation.
func (w *world) redeems(name string, role membership.Role) (code string) {
	id := peerOf(name)
	w.keys[id] = key(name)
	b := membership.Join{Invitation: x("invitation of " + name), Role: role, PBFTKey: x(name + " pbft"), AttestKey: x(name + " attest")}
	b.Proof, _ = key("invitation of "+name).Detached(sign.TypInvitation, membership.ProofPayload(w.cluster, id, role, b.PBFTKey, b.AttestKey))
	_, code = try(w, id, membership.KindJoin, b)
	return code
}

// allApprove has operators approve a change until it is made.
func (w *world) allApprove(change string, by ...string) {
	for _, id := range by {
		if a, _ := try(w, id, membership.KindApprove, membership.Approve{Change: change}); a.Done {
			return
		}
	}
}

// seatsVoter makes the node of this name a voter, by one operator's invitation for another.
func (w *world) seatsVoter(inviter, operator, name string) membership.VotersChanged {
	w.Helper()
	i := expect(w, "", inviter, membership.KindInvite, invitationFor(operator, name, membership.RoleVoter))
	w.allApprove(i.Change, w.operators()...)
	if code := w.redeems(name, membership.RoleVoter); code != "" {
		w.Fatalf("%s joins: %s", name, code)
	}
	return expect(w, "", peerOf(name), membership.KindReady, membership.Ready{})
}

func (w *world) addsOperator(id string) {
	w.keys[id] = key(id)
	p := expect(w, "", "op", membership.KindAddOperator, membership.AddOperator{ID: id, Key: x(id)})
	w.allApprove(p.Change, w.operators()...)
}

// votersSpeak has every voter announce a build.
func (w *world) votersSpeak(version uint64) {
	for _, n := range w.memberList() {
		expect(w, "", n.Node, membership.KindAnnounce, membership.Announce{Addrs: []string{"/ip4/192.0.2.1/tcp/1"}, Speaks: version})
	}
}

// upgrades has all operators bring the cluster to the newest version.
func (w *world) upgrades() {
	w.votersSpeak(fsm.Version)
	all := w.operators()
	w.allApprove(expect(w, "", all[0], membership.KindUpgrade, membership.Upgrade{Version: fsm.Version}).Change, all...)
}

func (w *world) memberList() []membership.Node {
	return look(w, membership.QueryMembers, membership.None{}).Members
}

func (w *world) listed(name string) (n membership.Node) {
	all := w.memberList()
	if i := slices.IndexFunc(all, func(n membership.Node) bool { return n.Node == peerOf(name) }); i >= 0 {
		n = all[i]
	}
	return n
}

func (w *world) powerOf(operator string) membership.Power {
	p, _ := look(w, membership.QueryOperators, membership.None{}).Of(operator)
	return p
}

func (w *world) nodeProof(name string) membership.Confirm {
	b, err := membership.NewConfirm(w.cluster, key(name))
	if err != nil {
		w.Fatal(err)
	}
	return b
}

func TestAVoterCountsAsItsInvitersUntilItsOperatorConfirmsIt(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	w.addsOperator("e")
	e := look(w, membership.QueryPreview, membership.PreviewParams{What: "invite", Operator: "e", Inviter: "z"})
	if notes := strings.Join(e.Notes, "; "); !strings.Contains(notes, "z will own 1 of 5 voters and may run 1 more, which is more than f") {
		t.Error(notes)
	}
	epoch := w.seatsVoter("z", "e", "fifth")
	if want := []membership.Unconfirmed{{Node: peerOf("fifth"), Operator: "e", InvitedBy: "z"}}; !slices.Equal(epoch.Unconfirmed, want) {
		t.Errorf("the epoch lists %+v", epoch.Unconfirmed)
	}
	if n := w.listed("fifth"); n.Operator != "z" || n.UnconfirmedFor != "e" {
		t.Errorf("%+v", n)
	}
	if z, e := w.powerOf("z"), w.powerOf("e"); z != (membership.Power{Operator: "z", Voters: 1, Invited: 1}) || e.Unconfirmed != 1 {
		t.Errorf("%+v, %+v", z, e)
	}
	if p := expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "puppet", Key: x("puppet")}); p.Weight != 1 {
		t.Errorf("the inviter has gained weight: %+v", p)
	}

	proof := w.nodeProof("fifth")
	expect(w, machine.CodeNotAuthorized, "z", membership.KindConfirm, proof)
	expect(w, machine.CodeBadSignature, "e", membership.KindConfirm, membership.Confirm{Node: proof.Node, Proof: w.nodeProof("other").Proof})
	expect(w, machine.CodeNotFound, "e", membership.KindConfirm, w.nodeProof("other"))
	for range 2 {
		expect(w, "", "e", membership.KindConfirm, proof)
	}
	if n := w.listed("fifth"); n.Operator != "e" || n.UnconfirmedFor != "" || !w.powerOf("z").Tolerated {
		t.Errorf("%+v, %+v", n, w.powerOf("z"))
	}
}

func TestAVoterFromBeforeTheUpgradeIsUnconfirmedToo(t *testing.T) {
	t.Parallel()
	w := fourAt(t, 3)
	w.seatsVoter("z", "b", "for b")
	w.seatsVoter("c", "c", "own")
	if n := w.listed("for b"); n.Operator != "b" || n.UnconfirmedFor != "" {
		t.Errorf("version 3 answers %+v", n)
	}
	w.upgrades()
	if n, own := w.listed("for b"), w.listed("own"); n.Operator != "z" || own.Operator != "c" || own.UnconfirmedFor != "" {
		t.Errorf("%+v, %+v", n, own)
	}
	expect(w, "", "b", membership.KindConfirm, w.nodeProof("for b"))
	if n := w.listed("for b"); n.Operator != "b" {
		t.Errorf("%+v", n)
	}
}

func TestASuccessorInheritsNoUnconfirmedVoter(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	w.seatsVoter("z", "b", "for b")
	w.allApprove(expect(w, "", "op", membership.KindRemove, membership.Remove{Node: nodeOf("z")}).Change, "b", "c")
	w.allApprove(expect(w, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "c"}).Change, "b", "c")
	if n := w.listed("for b"); n.Operator != "z" || slices.Contains(w.operators(), "z") || w.powerOf("c").Invited != 0 {
		t.Errorf("%+v among %v", n, w.operators())
	}
}

func TestAQuorumDecidesWhoHasAnObserver(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	w.addsOperator("e")
	i := w.invites("e", "guest", membership.RoleObserver)
	if code := w.redeems("guest", membership.RoleObserver); code != membership.CodeInvitationPending {
		t.Fatalf("an observer of an operator without a voter joins: %q", code)
	}
	if e := look(w, membership.QueryPreview, membership.PreviewParams{Change: i.Change}); e.After.N != 4 || len(e.Notes) != 1 {
		t.Errorf("%+v", e)
	}
	w.approved(i.Change, "op", "b", "c")
	w.invites("z", "spy", membership.RoleObserver)
	for _, name := range []string{"guest", "spy"} {
		if code := w.redeems(name, membership.RoleObserver); code != "" {
			t.Fatalf("%s: %s", name, code)
		}
	}
	w.approved(expect(w, "", "op", membership.KindRemove, membership.Remove{Node: peerOf("spy")}).Change, "b", "c")
	if w.listed("spy").Node != "" {
		t.Error("the observer stays")
	}

	next := membership.Uninvite{Key: w.invites("z", "next", membership.RoleObserver).Key}
	expect(w, machine.CodeNotAuthorized, "op", membership.KindUninvite, next)
	w.approved(expect(w, "", "op", membership.KindRevokeInvitation, next).Change, "b", "c")
	expect(w, membership.CodeInvitationUsed, "op", membership.KindRevokeInvitation, membership.Uninvite{Key: i.Key})
	w.invites("z", "stock", membership.RoleObserver)
	w.dropVoter()
	for _, name := range []string{"next", "stock"} {
		if code := w.redeems(name, membership.RoleObserver); code != membership.CodeInvitationWithdrawn {
			t.Errorf("%s: %q", name, code)
		}
	}
}

func TestOneChangeExpelsAnOperatorWithAllItsNodes(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	w.seatsVoter("z", "z", "second")
	w.seatsVoter("b", "b", "of b")
	w.seatsVoter("z", "c", "for c")
	expel := expelling("z", "c")
	own := expect(w, "", "z", membership.KindRetireOperator, expel)
	expect(w, "", "op", membership.KindRetireOperator, expel)
	if gone := expect(w, "", "z", membership.KindCancel, membership.Cancel{Change: own.Change}); !gone.Remains {
		t.Errorf("%+v", gone)
	}
	expect(w, machine.CodeNotAuthorized, "z", membership.KindCancel, membership.Cancel{Change: own.Change})
	w.invites("z", "late", membership.RoleObserver)
	w.invites("z", "unused", membership.RoleObserver)
	w.redeems("late", membership.RoleObserver)
	if e := look(w, membership.QueryPreview, membership.PreviewParams{Change: own.Change}); e.After.N != 4 || len(e.After.Powers) != 3 {
		t.Errorf("%+v", e)
	}

	before := look(w, membership.QueryMembers, membership.None{})
	w.approved(own.Change, "b", "c")
	after := look(w, membership.QueryMembers, membership.None{})
	if after.Epoch != before.Epoch+1 || after.N != 4 || len(after.Members) != 4 || len(after.Removed) != 4 {
		t.Errorf("%+v", after)
	}
	if code := w.redeems("unused", membership.RoleObserver); code != membership.CodeInvitationWithdrawn {
		t.Errorf("its invitation: %q", code)
	}
	expect(w, machine.CodeRevoked, "z", membership.KindInvite, invitationFor("", "again", membership.RoleObserver))
}

func TestAnExpulsionNeedsVersionFourAndLeavesAVoter(t *testing.T) {
	t.Parallel()
	expect(fourAt(t, 3), machine.CodeMalformed, "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Expel: true})
	w := fourAt(t, fsm.Version)
	for _, id := range []string{"z", "c", "b"} {
		w.allApprove(expect(w, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: id, Expel: true}).Change, "b", "c")
	}
	expect(w, membership.CodeLastVoter, "op", membership.KindRetireOperator, membership.RetireOperator{ID: "op", Expel: true})
}

func TestOneOperatorCannotVoidTheApprovalsOfAnUpgrade(t *testing.T) {
	t.Parallel()
	const next, later = fsm.Version + 1, fsm.Version + 2
	w := fourAt(t, fsm.Version)
	w.votersSpeak(later)
	first := expect(w, "", "z", membership.KindUpgrade, membership.Upgrade{Version: next})
	expect(w, "", "op", membership.KindUpgrade, membership.Upgrade{Version: next})
	if gone := expect(w, "", "z", membership.KindWithdraw, membership.Withdraw{Version: next}); !gone.Remains {
		t.Errorf("%+v", gone)
	}
	expect(w, "", "z", membership.KindApprove, membership.Approve{Change: first.Change})
	for range 2 {
		expect(w, "", "z", membership.KindUpgrade, membership.Upgrade{Version: later})
	}
	a := expect(w, "", "b", membership.KindUpgrade, membership.Upgrade{Version: next})
	if a.Change != first.Change || a.Weight != 2 || w.pending() != 2 {
		t.Errorf("%+v, with %d pending changes", a, w.pending())
	}
}

func TestEverybodyHasIDsThatNobodyElseCanTake(t *testing.T) {
	t.Parallel()
	w := fourAt(t, fsm.Version)
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "b::bot", Key: x("decoy")})
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "::e", Key: x("decoy")})
	for id, want := range map[string]string{"e": "", "team::bot": "", "z::bot": "",
		"::e": machine.CodeNotAuthorized, "::e::bot": machine.CodeNotAuthorized, "b::bot": machine.CodeNotAuthorized} {
		if code := w.tryRegister("z", id); code != want {
			t.Errorf("z registers %s: %q, want %q", id, code, want)
		}
	}
	expect(w, machine.CodeAlreadyExists, "op", membership.KindAddOperator, membership.AddOperator{ID: "e", Key: x("e")})
	w.addsOperator("::e")
	for _, operator := range []string{"::e", "b"} {
		if code := w.tryRegister(operator, operator+"::bot"); code != "" {
			t.Errorf("%s registers in its own scope: %s", operator, code)
		}
	}
	if code := fourAt(t, 3).tryRegister("z", "::e"); code != "" {
		t.Errorf("version 3 refuses with %s", code)
	}
}
