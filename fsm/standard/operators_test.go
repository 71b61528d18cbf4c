package standard_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

func x(name string) string { return key(name).Public().X() }

// newFour is a cluster in which op, b, c and z own one voter each. op manages the agent author.
func newFour(t *testing.T, limit int) *world {
	t.Parallel()
	w := newWorldOf(t, fourGenesis(t, limit))
	for _, id := range []string{"b", "c", "z"} {
		w.keys[id] = key(id)
	}
	return w
}

func fourGenesis(t *testing.T, limit int) membership.Genesis {
	g := newGenesis(t)
	g.Signatures, g.Params.MaxPrincipalsPerOperator = nil, limit
	for _, id := range []string{"b", "c", "z"} {
		g.Operators = append(g.Operators, membership.Operator{ID: id, JWK: key(id).Public().JWK()})
		g.Voters = append(g.Voters, membership.Voter{Node: nodeOf(id), Operator: id, PBFTKey: x("pbft " + id), AttestKey: x("attest " + id)})
	}
	for _, o := range g.Operators {
		if err := g.SignBy(key(o.ID)); err != nil {
			t.Fatal(err)
		}
	}
	return g
}

func nodeOf(operator string) string { return key("node " + operator).Public().PeerID() }

// try applies an action in an entry of the current epoch.
func try[B, R any](w *world, actor string, kind machine.ActionOf[B, R], body B) (out R, code string) {
	w.Helper()
	var answer fsm.Answer
	err := w.store.Update(func(tx machine.Tx) error {
		e, err := fsm.DecodeEntry(w.entry(w.action(actor, string(kind), body)))
		if err == nil {
			e.Epoch, err = w.f.Epoch(tx)
		}
		if err != nil {
			return err
		}
		outcome, err := w.f.Apply(tx, fsm.Decode(e.Encode()))
		if err == nil {
			answer = outcome.Answers[0]
		}
		return err
	})
	if err == nil && answer.Refusal != nil {
		return out, answer.Refusal.Code
	}
	if err != nil || json.Unmarshal(answer.Result, &out) != nil {
		w.Fatalf("%s: %v, %s", kind, err, answer.Result)
	}
	return out, ""
}

// expect is try with the refusal's code that it must give, or "" for none.
func expect[B, R any](w *world, want, actor string, kind machine.ActionOf[B, R], body B) R {
	w.Helper()
	out, code := try(w, actor, kind, body)
	if code != want {
		w.Fatalf("%s by %s with %+v: refusal %q, want %q", kind, actor, body, code, want)
	}
	return out
}

func look[P, R any](w *world, query machine.QueryOf[P, R], params P) R {
	w.Helper()
	return lookAs(w, "b", query, params)
}

func lookAs[P, R any](w *world, reader string, query machine.QueryOf[P, R], params P) (out R) {
	w.Helper()
	err := w.store.View(func(tx machine.Tx) error {
		text, err := w.f.Query(tx, string(query), reader, canon.MustMarshal(params))
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &out)
	})
	if err != nil {
		w.Fatal(err)
	}
	return out
}

// approved has a change approved by operators, of which the last, and only the last, completes it.
func (w *world) approved(change string, by ...string) {
	w.Helper()
	for i, id := range by {
		if a := expect(w, "", id, membership.KindApprove, membership.Approve{Change: change}); a.Done != (i == len(by)-1) {
			w.Fatalf("after the approval of %s: %+v", id, a)
		}
	}
}

func (w *world) operators() (out []string) {
	for _, k := range look(w, membership.QueryOperators, membership.None{}).Keys {
		out = append(out, k.ID)
	}
	return out
}

func (w *world) pending() int {
	return len(look(w, membership.QueryChanges, membership.None{}).Changes)
}

func (w *world) tryRegister(operator, id string) (code string) {
	w.keys[id] = key("agent " + id)
	body, _ := registry.NewRegister(w.cluster, operator, id, machine.Agent, "", w.keys[id])
	_, code = try(w, operator, registry.KindRegister, body)
	return code
}

func (w *world) invites(operator, name string, role membership.Role) membership.InvitationView {
	w.Helper()
	return expect(w, "", operator, membership.KindInvite, membership.Invite{Key: x("invitation of " + name), Role: role, ExpiresInMS: 3_600_000})
}

// dropVoter removes z's voter against its will.
func (w *world) dropVoter() {
	w.Helper()
	w.approved(expect(w, "", "op", membership.KindRemove, membership.Remove{Node: nodeOf("z")}).Change, "b", "c")
}

func TestOneOperatorOfFourGainsNothingByProposingChanges(t *testing.T) {
	w := newFour(t, 0)
	before := look(w, membership.QueryOperators, membership.None{})
	add := membership.AddOperator{ID: "puppet", Key: x("puppet")}
	for range 3 {
		for _, p := range []membership.Proposal{
			expect(w, "", "z", membership.KindAddOperator, add),
			expect(w, "", "z", membership.KindRekeyOperator, membership.RekeyOperator{ID: "b", Key: x("thief")}),
		} {
			if p.Done || p.Weight != 1 {
				t.Fatalf("%+v", p)
			}
			expect(w, membership.CodeAlreadyApproved, "z", membership.KindApprove, membership.Approve{Change: p.Change})
		}
	}
	expect(w, membership.CodeOwnsVoters, "z", membership.KindRetireOperator, membership.RetireOperator{ID: "b", Successor: "z"})
	expect(w, machine.CodeNotAuthorized, "author", membership.KindAddOperator, add)
	if p := expect(w, "", "b", membership.KindAddOperator, add); p.Done || p.Weight != 2 || w.pending() != 2 {
		t.Fatalf("a second proposal of the same: %+v", p)
	}
	for i := range 14 {
		expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: fmt.Sprint("p", i), Key: x("p")})
	}
	expect(w, membership.CodeTooManyChanges, "z", membership.KindAddOperator, membership.AddOperator{ID: "more", Key: x("p")})
	if after := look(w, membership.QueryOperators, membership.None{}); !slices.Equal(before.Keys, after.Keys) || !slices.Equal(before.Powers, after.Powers) {
		t.Errorf("the operators have changed: %+v", after)
	}
	w.at(8 * 24 * 3600e9)
	if n := w.pending(); n != 0 {
		t.Errorf("%d changes are pending after eight days", n)
	}
}

func TestOneOperatorOfFourCannotBlockAChange(t *testing.T) {
	w := newFour(t, 0)
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "new", Key: x("rogue")})
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "twin", Key: x("new")})
	p := expect(w, "", "op", membership.KindAddOperator, membership.AddOperator{ID: "new", Key: x("new")})
	expect(w, "", "z", membership.KindApprove, membership.Approve{Change: p.Change})
	expect(w, machine.CodeNotAuthorized, "z", membership.KindCancel, membership.Cancel{Change: p.Change})
	expect(w, "", "z", membership.KindInvite, membership.Invite{Key: x("new"), Role: membership.RoleObserver, ExpiresInMS: 1000})
	if code := w.tryRegister("z", "new"); code != machine.CodeAlreadyExists {
		t.Fatalf("registering an agent under the pending id: %q", code)
	}
	w.approved(p.Change, "b")
	w.keys["new"] = key("new")
	if code := w.tryRegister("new", "its-agent"); code != "" || w.pending() != 0 {
		t.Errorf("the new operator registers an agent: %q; %d changes pending", code, w.pending())
	}
	if q := expect(w, "", "new", registry.KindQuota, registry.SetQuota{Principal: "new"}); q.Needed != 3 {
		t.Errorf("five operators: %+v", q)
	}
	if p := expect(w, "", "new", membership.KindAddOperator, membership.AddOperator{ID: "next", Key: x("next")}); p.Weight != 0 {
		t.Errorf("an operator without a voter has weight: %+v", p)
	} else {
		expect(w, "", "new", membership.KindCancel, membership.Cancel{Change: p.Change})
	}
	if code := w.tryRegister("z", "next"); code != "" {
		t.Errorf("the id of a withdrawn change: %q", code)
	}
}

func TestChangesThatTheRegistryCouldNotFollowAreRefused(t *testing.T) {
	w := newFour(t, 1)
	for code, b := range map[string]membership.AddOperator{
		machine.CodeAlreadyExists: {ID: "author", Key: x("new")}, machine.CodeMalformed: {ID: nodeOf("b"), Key: x("new")},
		registry.CodeKeyInUse: {ID: "new", Key: x("author")}, registry.CodeBadKey: {ID: "new", Key: strings.Repeat("A", 43)},
	} {
		expect(w, code, "op", membership.KindAddOperator, b)
	}
	expect(w, machine.CodeNotFound, "op", membership.KindRekeyOperator, membership.RekeyOperator{ID: "author", Key: x("new")})
	expect(w, registry.CodeKeyInUse, "op", membership.KindRekeyOperator, membership.RekeyOperator{ID: "b", Key: x("c")})
	w.dropVoter()
	expect(w, machine.CodeMalformed, "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "z"})
	expect(w, machine.CodeNotFound, "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "author"})
	p := expect(w, "", "b", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "op"})
	w.tryRegister("z", "zed")
	expect(w, registry.CodeElectorateLimit, "op", membership.KindApprove, membership.Approve{Change: p.Change})

	old := newWorldAt(t, 1)
	expect(old, machine.CodeUnknownKind, "op", membership.KindAddOperator, membership.AddOperator{ID: "new", Key: x("new")})
}

func TestARetiredOperatorLeavesNoPowerBehind(t *testing.T) {
	w := newFour(t, 0)
	w.tryRegister("z", "zed")
	w.invites("z", "unused", membership.RoleObserver)
	w.invites("z", "spy", membership.RoleObserver)
	spy, join := key("spy").Public().PeerID(), membership.Join{Invitation: x("invitation of spy"), Role: membership.RoleObserver, PBFTKey: x("spy 1"), AttestKey: x("spy 2")}
	w.keys[spy] = key("spy")
	join.Proof, _ = key("invitation of spy").Detached("deliberd-invitation", membership.ProofPayload(w.cluster, spy, join.Role, join.PBFTKey, join.AttestKey))
	expect(w, "", spy, membership.KindJoin, join)
	law := deliberatic.RatifyBody{Text: "name: Harbour\nversion: 1\n"}
	expect(w, "", "z", deliberatic.KindRatify, law)
	expect(w, "", "z", registry.KindQuota, registry.SetQuota{Principal: "b"})
	expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "puppet", Key: x("puppet")})
	expect(w, "", "op", membership.KindInvite, membership.Invite{Key: x("for z"), Role: membership.RoleVoter, ExpiresInMS: 3_600_000, Operator: "z"})
	w.dropVoter()
	w.approved(expect(w, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z"}).Change, "b")

	if got := w.operators(); !slices.Equal(got, []string{"b", "c", "op"}) || w.pending() != 0 {
		t.Errorf("operators %v, %d pending changes", got, w.pending())
	}
	open := look(w, membership.QueryInvitations, membership.InvitationsParams{State: membership.Open})
	if members := look(w, membership.QueryMembers, membership.None{}).Members; len(members) != 3 || len(open.Invitations) != 0 {
		t.Errorf("members %+v, open invitations %+v", members, open)
	}
	expect(w, machine.CodeRevoked, "z", membership.KindAddOperator, membership.AddOperator{ID: "puppet", Key: x("puppet")})
	expect(w, machine.CodeRevoked, "zed", registry.KindRevoke, registry.Revoke{ID: "zed", Reason: "try"})
	expect(w, machine.CodeAlreadyExists, "op", membership.KindAddOperator, membership.AddOperator{ID: "z", Key: x("again")})
	if r := expect(w, "", "b", deliberatic.KindRatify, law); r.InForce || r.Needed != 2 {
		t.Errorf("the retired operator's ratification counts: %+v", r)
	}
	if q := expect(w, "", "b", registry.KindQuota, registry.SetQuota{Principal: "b"}); q.InForce || q.Needed != 2 {
		t.Errorf("the retired operator's vote on a quota counts: %+v", q)
	}
}

func TestASuccessorMustConsentAndThenManagesTheAgents(t *testing.T) {
	w := newFour(t, 1)
	w.tryRegister("z", "zed")
	w.dropVoter()
	w.approved(expect(w, "", "op", membership.KindRetireOperator, membership.RetireOperator{ID: "z", Successor: "c"}).Change, "b", "c")
	if zed := look(w, registry.QueryGet, registry.GetParams{ID: "zed"}); !zed.Active || zed.Operator != "c" {
		t.Errorf("%+v", zed)
	}
	if code := w.tryRegister("c", "more"); code != registry.CodeElectorateLimit {
		t.Errorf("the inherited agent does not count: %q", code)
	}
	expect(w, "", "c", registry.KindRevoke, registry.Revoke{ID: "zed", Reason: "unused"})
}

func TestARekeyVoidsWhatAThiefHasBegunAndTheNextEpochListsTheKey(t *testing.T) {
	w := newFour(t, 0)
	w.invites("c", "spy", membership.RoleObserver)
	spare, _ := registry.NewHeldKey(w.cluster, "c", key("the thief's spare"))
	expect(w, "", "c", registry.KindSpare, spare)
	expect(w, "", "c", membership.KindAddOperator, membership.AddOperator{ID: "puppet", Key: x("puppet")})
	theirs := expect(w, "", "z", membership.KindAddOperator, membership.AddOperator{ID: "friend", Key: x("friend")})
	expect(w, "", "c", membership.KindApprove, membership.Approve{Change: theirs.Change})
	w.approved(expect(w, "", "op", membership.KindRekeyOperator, membership.RekeyOperator{ID: "c", Key: x("c2")}).Change, "b", "z")

	expect(w, machine.CodeRevoked, "c", membership.KindApprove, membership.Approve{Change: theirs.Change})
	changes := look(w, membership.QueryChanges, membership.None{}).Changes
	if len(changes) != 1 || changes[0].Weight != 1 || len(look(w, membership.QueryInvitations, membership.InvitationsParams{State: membership.Open}).Invitations) != 0 {
		t.Errorf("pending: %+v", changes)
	}
	w.keys["c"] = key("c2")
	w.dropVoter()
	var listed membership.VotersChanged
	err := w.store.View(func(tx machine.Tx) error {
		return fsm.Records(tx, 0, func(r fsm.Record) (bool, error) {
			return r.Type != machine.EpochEvent || json.Unmarshal(r.Data, &listed) != nil, nil
		})
	})
	if err != nil || len(listed.Operators) != 4 || listed.Operators[1] != (membership.OperatorKeys{ID: "c", Key: x("c2")}) {
		t.Errorf("%+v, %v", listed, err)
	}
}

func TestAtVersion4FewerVotersCompleteAChangeOnlyIfItIsStillPossible(t *testing.T) {
	w := fourAt(t, 4)
	for _, id := range []string{"good", "late"} {
		for _, by := range []string{"op", "b"} {
			expect(w, "", by, membership.KindAddOperator, membership.AddOperator{ID: id, Key: x("agent " + id)})
		}
	}
	taken, _ := registry.NewRotate(w.cluster, "author", key("agent late"))
	expect(w, "", "op", registry.KindRotate, taken)
	w.dropVoter()
	if got := w.operators(); !slices.Equal(got, []string{"b", "c", "good", "op", "z"}) || w.pending() != 1 {
		t.Errorf("operators %v, %d pending changes", got, w.pending())
	}
}

func TestThePreviewShowsFAndEachOperatorsPower(t *testing.T) {
	w := newFour(t, 0)
	first := w.invites("z", "first", membership.RoleVoter)
	for _, c := range []struct {
		params membership.PreviewParams
		want   string
	}{
		{membership.PreviewParams{Change: first.Change}, "z will own 2 of 5 voters, and no change is then approved without it"},
		{membership.PreviewParams{What: "invite", Operator: "z"}, "z will own 2 of 5 voters, and no change is then approved without it; with its other invitations and joining nodes, z would own 3 of 6 voters; a quorum is then 4"},
		{membership.PreviewParams{What: "remove", Subject: nodeOf("c")}, "f, the number of voters that may be Byzantine, goes from 1 to 0; b will own 1 of 3 voters, which is more than f"},
		{membership.PreviewParams{What: "add_operator", Subject: "new"}, "a constitution or an operator's quota will need 3 of 5 operators, not 3 of 4"},
		{membership.PreviewParams{What: "rekey_operator", Subject: "b"}, "whoever holds the new key acts as b, which owns 1 of the voters"},
	} {
		if got := strings.Join(look(w, membership.QueryPreview, c.params).Notes, "; "); !strings.HasPrefix(got, c.want) || c.params.Change != "" && got != c.want {
			t.Errorf("%+v: %s", c.params, got)
		}
	}
	w.dropVoter()
	e := look(w, membership.QueryPreview, membership.PreviewParams{What: "remove", Subject: nodeOf("c")})
	if b, _ := e.After.Of("b"); b != (membership.Power{Operator: "b", Voters: 1, Veto: true}) {
		t.Errorf("one of two voters: %+v", b)
	}
}

func TestASpareKeyOnlyReplacesItsOperatorsKeyAndOnlyOnce(t *testing.T) {
	t.Parallel()
	g := newGenesis(t)
	g.Nonce = membership.SpareNonce(fsm.Version, x("spare"))
	if err := g.SignBy(key("op")); err != nil {
		t.Fatal(err)
	}
	w := newWorldOf(t, g)
	rotation := func(id, to string) registry.Rotate {
		b, _ := registry.NewRotate(w.cluster, id, key(to))
		return b
	}
	held := func(name string) registry.HeldKey {
		b, _ := registry.NewHeldKey(w.cluster, "op", key(name))
		return b
	}
	expect(w, "", "op", registry.KindInvite, registry.Invite{ID: "op", HeldKey: held("link"), LifeMS: 60_000})
	w.keys["op"] = key("link")
	expect(w, "", "op", registry.KindEnrol, registry.Enrol{HeldKey: held("browser"), Name: "browser"})
	w.keys["op"] = key("browser")
	expect(w, registry.CodeOutOfScope, "op", registry.KindRevoke, registry.Revoke{ID: "op", KID: key("spare").KID(), Reason: "theft"})
	expect(w, registry.CodeOutOfScope, "op", registry.KindSpare, held("thief"))

	w.keys["op"] = key("spare")
	expect(w, registry.CodeOutOfScope, "op", membership.KindAddOperator, membership.AddOperator{ID: "new", Key: x("new")})
	expect(w, registry.CodeOutOfScope, "op", registry.KindRotate, rotation("author", "thief"))
	expect(w, "", "op", registry.KindRotate, rotation("op", "second"))
	for _, ended := range []string{"spare", "op"} {
		w.keys["op"] = key(ended)
		expect(w, machine.CodeRevoked, "op", registry.KindRotate, rotation("op", "thief"))
	}
	w.keys["op"] = key("second")
	expect(w, "", "op", registry.KindSpare, held("spare 2"))
	expect(w, "", "op", registry.KindSpare, held("spare 3"))
	w.keys["op"] = key("spare 2")
	expect(w, machine.CodeRevoked, "op", registry.KindRotate, rotation("op", "thief"))
}
