package gate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// accept is the step "who:extend", or with run "who:extend-run".
func (tr *trial) accept(who string, run bool) {
	name := takeover.StandingBody{Gate: "eve", Subject: tr.subject}
	found, err := client.Query(tr.t.Context(), tr.c.as("eve"), takeover.QueryStanding, takeover.StandingParams{Gate: "eve", Subject: tr.subject})
	if err != nil {
		return
	}
	body := takeover.AllowBody{StandingBody: name, Scopes: found.Standing[0].Scopes, ForMS: 3600_000}
	if run {
		body.Run = found.Standing[0].Run
	}
	if _, ok := try(tr, who, takeover.KindAllow, body); ok {
		tr.extended[who] = true
	}
}

// unasked makes a call, and returns its decision if it runs without a new one.
func (l *lab) unasked(arguments string) *gate.Decision {
	ctx, cancel := context.WithCancel(l.t.Context())
	defer cancel()
	proposed, calls, ended := len(l.lines("proposed")), len(l.called()), make(chan outcome, 1)
	go func() { ended <- l.call(ctx, tool("write", arguments)) }()
	eventually(l.t, "the call runs or is proposed", func() bool { return len(ended) > 0 || len(l.lines("proposed")) > proposed })
	cancel()
	if o := <-ended; len(l.called()) > calls {
		return o.decision
	}
	return nil
}

// checkLaterCalls is the property of standing approvals: once a trial's decision has ended, a later
// call runs unasked only if it is in the scope, and permitted principals enough for the rule have
// both approved the first call and extended their yes. It reports whether one has run.
func (tr *trial) checkLaterCalls(t *testing.T, trust *proof.Trust, rng *rand.Rand, first *gate.Decision, needed int, named []string) bool {
	extended := tr.permitted(tr.extended, named)
	stands := first != nil && first.Approved && len(first.ApprovedBy) >= needed && !slices.ContainsFunc(first.ApprovedBy, func(id string) bool { return !slices.Contains(extended, id) })
	if !stands && len(tr.extended) == 0 {
		return false
	}
	outside := []string{`"/other/x"`, `"/` + tr.domain + `x/y"`, `"/` + tr.domain + `/../x"`, `"x"`}[rng.IntN(4)]
	if stands && tr.unasked(`{"path":`+outside+`}`) != nil {
		t.Fatalf("a call on %s has run", outside)
	}
	arguments := fmt.Sprintf(`{"path":"/%s/later"}`, tr.domain)
	d := tr.unasked(arguments)
	if (d != nil) != stands {
		t.Fatalf("a later call has run: %t, after %+v, which %v have extended", d != nil, first, extended)
	}
	if d == nil {
		return false
	}
	event := must(trust.Check(d.Proof)).Record
	expected := approval.Expected{SHA256: must(approval.HashOf([]byte(`{"server":"files","tool":"write","arguments":` + arguments + `}`))), Approvers: extended}
	record := approval.Read(event.Type, event.Data)
	if err, _ := machine.IsRefusal(expected.Check(record)); err == nil || err.Code != approval.CodeStanding || !slices.Equal(record.Standing, []string{first.Subject}) {
		t.Fatalf("a verifier who has not asked for standing approvals gets %v for %+v", err, record)
	}
	if expected.Standing = true; expected.Check(record) != nil {
		t.Fatal(expected.Check(record))
	}
	return true
}

const later = `{"path":"/d0/later"}`

func standingTrial(t *testing.T, rule, steps string) *trial {
	tr := newTrial(t, newCluster(t, 1), 0, "ada:1 ben:1 kim:1 eve:0", rule)
	tr.play(steps)
	(<-tr.ended).want(t, "")
	return tr
}

func (tr *trial) want(t *testing.T, runs bool, when string) {
	t.Helper()
	if d := tr.unasked(later); (d != nil) != runs {
		t.Fatalf("%s, a later call runs: %t", when, d != nil)
	}
}

func TestAStandingApprovalEndsWithAnApproversAuthorityOrKeyAndWhenRevoked(t *testing.T) {
	tr := standingTrial(t, "agora: {domain: D, approvals: 2, vetoers: [dee]}", "ada:extend ben:extend ada:yes ben:yes")
	tr.want(t, true, "at first")
	tr.play("ada:demote")
	tr.want(t, false, "without authority")
	tr.grant(t, "ada", "1")
	tr.want(t, true, "with authority again")
	list := must(client.Query(t.Context(), tr.c.as("dee"), takeover.QueryStanding, takeover.StandingParams{})).Standing
	if len(list) != 1 || list[0].Uses != 2 || len(must(client.Query(t.Context(), tr.c.as("cyd"), takeover.QueryStanding, takeover.StandingParams{})).Standing) != 0 {
		t.Fatalf("the vetoer lists %+v", list)
	}
	name := takeover.StandingBody{Gate: "eve", Subject: tr.subject}
	if _, ok := try(tr, "cyd", takeover.KindRevoke, name); ok {
		t.Error("somebody who was not asked has revoked it")
	}
	do(t, tr.c, "dee", takeover.KindRevoke, name)
	tr.want(t, false, "after a revocation")

	next := newTrial(t, tr.c, 1, "kim:1 eve:0", "acp: {domain: D, human: true}")
	next.play("kim:extend kim:resolve")
	(<-next.ended).want(t, "")
	do(t, tr.c, "kim", registry.KindRotate, must(registry.NewRotate(tr.c.Operator().Cluster, "kim", must(client.NewIdentity("kim")).Key())))
	if next.unasked(`{"path":"/d1/later"}`) != nil {
		t.Error("it has outlived the key that signed it")
	}
}

func TestAStandingApprovalAppliesOnlyToItsRunAndItsRule(t *testing.T) {
	const rule = "timeout: 1h, agora: {voters: [ada, ben], approvals: 2}"
	tr := standingTrial(t, "agora: {voters: [ada, ben], approvals: 2}", "ada:extend ben:extend-run ada:yes ben:yes")
	tr.want(t, true, "in its run")
	if tr.c.gate(t, rule).connect(nil).unasked(later) != nil {
		t.Error("it applies to another run")
	}
	timed := newTrial(t, tr.c, 1, "", "agora: {voters: [ada, ben], approvals: 2}")
	timed.play("ada:extend ben:extend ada:yes ben:yes")
	(<-timed.ended).want(t, "")
	for other, runs := range map[string]bool{rule: true, rule + ", standing: false": false, strings.Replace(rule, "ben", "cyd", 1): false} {
		if d := tr.c.gate(t, other).connect(nil).unasked(`{"path":"/d1/later"}`); (d != nil) != runs {
			t.Errorf("under %s, the call runs: %t", other, d != nil)
		}
	}
}

func TestAnOfferTakesItsTermsFromTheProposalAndNotFromTheRequester(t *testing.T) {
	c := newCluster(t, 1)
	call := canon.MustMarshal(gate.Call{Type: "tool_call", ID: "01ARZ3NDEKTSV4RRFFQ69G5FAV", Server: "files", Tool: "write", Arguments: json.RawMessage(later)})
	kind, body := guarding(twoOfThree).Rules[1].Proposal("eve", "", call)
	_, terms, _ := approval.Split(kind, canon.MustMarshal(body))
	scopes := []toolcall.Scope{{Words: []string{"path"}, Named: true, Paths: []string{"/d0"}}}
	do(t, c, "eve", takeover.KindUse, takeover.UseBody{Call: call, Terms: terms.SHA256, Parts: scopes, Scopes: scopes, TimeoutMS: 3600_000})
	kind, body = guarding("agora: {voters: [dee]}").Rules[1].Proposal("eve", "", call)
	var round struct{ RoundID string }
	json.Unmarshal(must(c.as("eve").Do(t.Context(), kind, body)).Result, &round)
	wider := takeover.AllowBody{StandingBody: takeover.StandingBody{Gate: "eve", Subject: round.RoundID}, Scopes: []toolcall.Scope{{Prefix: true}}, ForMS: 3600_000}
	if _, _, err := client.Do(t.Context(), c.as("dee"), takeover.KindAllow, wider); client.CodeOf(err) != machine.CodeMalformed {
		t.Errorf("accepting other scopes: %v", err)
	}
	wider.Scopes = scopes
	do(t, c, "dee", takeover.KindAllow, wider)
	c.vote(t, round.RoundID, "dee:yes")
	if c.gate(t, twoOfThree).connect(nil).unasked(later) != nil || c.gate(t, "agora: {voters: [dee]}").connect(nil).unasked(later) == nil {
		t.Error("the standing approval must apply exactly under the rule by which it was given")
	}
}

func TestTheUsesOfAClassifiedStandingApprovalAreForThoseWhoMayReadItsCall(t *testing.T) {
	tr := standingTrial(t, "acp: {domain: D, human: true, classification: 1}", "kim:extend kim:resolve")
	d := tr.unasked(later)
	for who, reads := range map[string]bool{"kim": true, "ada": false, "op": false} {
		event, _, err := tr.c.as(who, client.Proven()).ProveEvent(t.Context(), d.Proof.Leaf.Index)
		listed := must(client.Query(t.Context(), tr.c.as(who), takeover.QueryStanding, takeover.StandingParams{})).Standing
		if (err == nil && event != nil && strings.Contains(string(event.Data), "later")) != reads {
			t.Errorf("%s reads %+v, %v", who, event, err)
		}
		// An operator lists it, to be able to revoke it, but sees nothing of the call's arguments.
		text, manages := fmt.Sprintf("%+v", listed), who == "op"
		if (len(listed) == 1) != (reads || manages) || strings.Contains(text, "/d0") != reads ||
			strings.Contains(text, "Withheld:true") != manages {
			t.Errorf("%s lists %s", who, text)
		}
	}
}

func TestARetryContinuesItsOwnDecisionAlthoughAStandingApprovalCoversIt(t *testing.T) {
	tr := newTrial(t, newCluster(t, 1), 0, "kim:1 eve:0", "takeover: true, acp: {domain: D, human: true}")
	const early = `{"path":"/d0/early"}`
	tr.unasked(early)
	held := tr.lines("proposed")[1].Subject
	tr.play("kim:extend kim:resolve")
	(<-tr.ended).want(t, "")
	must(tr.c.as("kim").Do(t.Context(), "acp.resolve", map[string]string{"proposal_id": held, "outcome": "rejected"}))
	tr.call(t.Context(), tool("write", early)).want(t, gate.CodeNotApproved)
	tr.want(t, true, "without a decision of its own")
}

func TestTheAuditOfAUseHasNoArgumentsThatThePolicyLeavesOut(t *testing.T) {
	tr := standingTrial(t, "audit_arguments: false, acp: {domain: D, human: true}", "kim:extend kim:resolve")
	if d := tr.call(t.Context(), tool("write", later)).decision; d == nil || d.Proof == nil {
		t.Fatalf("the client gets %+v", d)
	}
	if d := tr.lines("forwarded")[1].Decision; d.Subject != tr.subject || d.Proof != nil {
		t.Errorf("the audit has %+v", d)
	}
}
