package gate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// trial is one call of the gate eve, in a domain of its own, and all that is signed about it.
type trial struct {
	*lab
	c         *cluster
	domain    string
	authority map[string]string
	subject   string
	ended     <-chan outcome
	cancel    func()
	winner    string
	yes       map[string]bool // whose last accepted answer is yes
	answered  map[string]bool
	extended  map[string]bool // who has accepted the offer of a standing approval
	vetoed    bool
}

// newTrial grants authority as in "ada:1 eve:0", and calls write under a rule in which D is the domain.
func newTrial(t *testing.T, c *cluster, n int, grants, rule string, options ...client.Option) *trial {
	c.members["op"] = c.Operator()
	tr := &trial{c: c, domain: fmt.Sprint("d", n), authority: map[string]string{}, yes: map[string]bool{}, answered: map[string]bool{}, extended: map[string]bool{}}
	for grant := range strings.FieldsSeq(grants) {
		who, authority, _ := strings.Cut(grant, ":")
		tr.grant(t, who, authority)
	}
	tr.lab = c.gate(t, "timeout: 1h, "+strings.ReplaceAll(rule, "D", tr.domain), options...).connect(nil)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan outcome, 1)
	tr.ended, tr.cancel = ended, cancel
	go func() { ended <- tr.call(ctx, tool("write", fmt.Sprintf(`{"path":"/d%d/first"}`, n))) }()
	eventually(t, "the call is proposed or refused", func() bool { return len(ended) > 0 || len(tr.lines("proposed")) > 0 })
	for _, line := range tr.lines("proposed") {
		tr.subject = line.Subject
	}
	return tr
}

func (tr *trial) grant(t *testing.T, who, authority string) {
	tr.authority[who] = authority
	do(t, tr.c, "op", registry.KindGrant, registry.Grant{Principal: who, Pattern: tr.domain, Authority: registry.NewDecimal(authority), Trust: registry.NewDecimal("1")})
}

func try[B, R any](tr *trial, who string, kind machine.ActionOf[B, R], body B) (R, bool) {
	r, _, err := client.Do(tr.t.Context(), tr.c.as(who), kind, body)
	return r, err == nil
}

// play signs steps such as "ada:yes kim:resolve". The cluster may refuse any of them.
func (tr *trial) play(steps string) {
	id := tr.subject
	for step := range strings.FieldsSeq(steps) {
		who, verb, _ := strings.Cut(step, ":")
		answered := false
		switch verb {
		case "yes", "no", "abstain":
			_, answered = try(tr, who, agora.KindVote, agora.VoteBody{RoundID: id, Choice: agora.Choice(verb)})
		case "veto":
			_, vetoed := try(tr, who, agora.KindVeto, agora.VetoBody{RoundID: id, Reason: "no"})
			tr.vetoed = tr.vetoed || vetoed
		case "evaluate":
			try(tr, who, agora.KindEvaluate, agora.EvaluateBody{RoundID: id})
		case "endorse", "challenge":
			_, answered = try(tr, who, acp.KindRespond, acp.RespondBody{ProposalID: id, ResponseType: acp.ResponseType(verb), Confidence: must(acp.ParseDecimal("1"))})
		case "escalate":
			try(tr, who, acp.KindEscalate, acp.EscalateBody{ProposalID: id, Policy: "rule 2"})
		case "resolve":
			_, answered = try(tr, who, acp.KindResolve, acp.ResolveBody{ProposalID: id, Outcome: acp.Approved})
		case "allow":
			r, _ := try(tr, who, deliberatic.KindPosition, deliberatic.PositionBody{Round: id, Answer: json.RawMessage(`"allow"`), Text: "safe", Evidence: []deliberatic.Evidence{{Type: "historical", Value: new(0.9)}}})
			tr.winner += r.Argument
		case "done":
			try(tr, who, deliberatic.KindDone, deliberatic.DoneBody{Round: id})
		case "confirm", "refuse":
			_, answered = try(tr, who, deliberatic.KindConfirm, deliberatic.ConfirmBody{Round: id, Winner: tr.winner, Accept: new(verb == "confirm")})
		case "review":
			eventually(tr.t, "the round is certified", func() bool { return tr.round().State.Phase != deliberatic.PhaseFrozen })
			_, answered = try(tr, who, deliberatic.KindReview, deliberatic.ReviewBody{Round: id, Winner: tr.winner})
		case "extend", "extend-run":
			tr.accept(who, verb == "extend-run")
		case "demote":
			tr.grant(tr.t, who, "0")
		}
		if answered {
			tr.answered[who], tr.yes[who] = true, slices.Contains([]string{"yes", "endorse", "resolve", "confirm", "review"}, verb)
		}
	}
}

// debate is the steps up to the confirmations of a Deliberatic round.
func debate(author string) string {
	return author + ":allow" + strings.Repeat(" ada:done ben:done cyd:done dee:done eve:done kim:done", 2) + " "
}

func (tr *trial) round() deliberatic.View {
	return must(client.Query(tr.t.Context(), tr.c.as("eve"), deliberatic.QueryGet, deliberatic.RoundParams{Round: tr.subject}))
}

// decided reports whether the cluster has ended the decision.
func (tr *trial) decided() bool {
	if v, err := client.Query(tr.t.Context(), tr.c.as("eve"), agora.QueryGet, agora.GetParams{RoundID: tr.subject}); err == nil {
		return v.Resolution != nil
	}
	if v, err := client.Query(tr.t.Context(), tr.c.as("eve"), acp.QueryGet, acp.GetParams{ProposalID: tr.subject}); err == nil {
		return v.Status == acp.Resolved
	}
	eventually(tr.t, "the round is certified", func() bool { return tr.round().State.Phase != deliberatic.PhaseFrozen })
	return tr.round().State.Phase.Ended()
}

// finish waits for the gate if the decision has ended or is sure to, and otherwise gives the call up.
func (tr *trial) finish(sure bool) outcome {
	defer tr.stop()
	return tr.wait(sure)
}

// wait is finish, but leaves the gate running.
func (tr *trial) wait(sure bool) outcome {
	if tr.subject != "" && !sure && !tr.decided() {
		tr.cancel()
	}
	o := <-tr.ended
	tr.cancel()
	return o
}

// permitted keeps the principals of a set who may approve: in named, or else with authority.
func (tr *trial) permitted(set map[string]bool, named []string) (ids []string) {
	for who, in := range set {
		if in && who != "eve" && (slices.Contains(named, who) || named == nil && authority.Positive(tr.authority[who])) {
			ids = append(ids, who)
		}
	}
	slices.Sort(ids)
	return ids
}

func TestACallRunsOnlyIfEnoughPermittedPrincipalsSignedYesForItsHash(t *testing.T) {
	testmode.E2E(t)
	cases := testmode.Size(45, 900)
	c := newCluster(t, 1)
	trust := must(proof.NewTrust(must(client.Query(t.Context(), c.as("ada"), membership.QueryGenesis, membership.None{})).Genesis))
	rng := rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 3))
	people := []string{"ada", "ben", "cyd", "dee", "kim", "eve"}
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	steps := func(verbs ...string) (text string) {
		for _, i := range append(rng.Perm(len(people)), rng.Perm(len(people))[:2]...) {
			text += people[i] + ":" + pick(verbs...) + " "
		}
		return text
	}
	ran, stood := map[int]int{}, 0
	later := rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 0))
	covered := func() bool { return ran[0] > 0 && ran[1] > 0 && ran[2] > 0 && stood > 0 }
	// With some seeds, the short form's cases have no approval of some kind, so more are drawn.
	for n := 0; n < cases || !covered() && n < 10*cases; n++ {
		grants, needed, protocol := "", 1+rng.IntN(4), n%3
		for _, who := range people {
			grants += who + ":" + pick("0", "0.0", "1", "1", "1", "0.5") + " "
		}
		var rule, script string
		var named []string
		switch protocol {
		case 0:
			if rule = fmt.Sprintf("agora: {domain: D, approvals: %d, vetoers: [dee]}", needed); rng.IntN(3) == 0 {
				named, rule = people[:4], fmt.Sprintf("agora: {voters: [ada, ben, cyd, dee], approvals: %d, vetoers: [kim]}", needed)
			}
			script = steps("yes", "yes", "yes", "yes", "yes", "yes", "no", "abstain", "evaluate", "veto")
		case 1:
			rule = fmt.Sprintf("acp: {domain: D, quorum: %d, override: %s}", needed, pick("false", "false", "true"))
			if rng.IntN(4) == 0 {
				rule = "acp: {domain: D, human: true}"
			}
			script = steps("endorse", "endorse", "endorse", "challenge", "escalate") + "kim:resolve"
		case 2:
			rule = "deliberatic: {domain: D}"
			script = debate(pick("ada", "ben")) + steps("confirm", "confirm", "confirm", "refuse") + "op:review"
		}
		for _, who := range people {
			if later.IntN(6) > 0 {
				script = who + ":extend " + script
			}
		}
		tr := newTrial(t, c, n, grants, rule)
		if tr.subject != "" {
			tr.play(script)
		}
		yes, answered := tr.permitted(tr.yes, named), tr.permitted(tr.answered, named)
		enough := len(yes) >= needed && !tr.vetoed
		switch alone := strings.Contains(rule, "true") && slices.Contains(yes, "kim"); protocol {
		case 1: // weights decide among a quorum of responses
			enough = alone || !strings.Contains(rule, "human") && len(yes) > 0 && len(answered) >= needed
		case 2:
			all := tr.permitted(map[string]bool{"ada": true, "ben": true, "cyd": true, "dee": true, "kim": true}, nil)
			enough = len(yes) > 0 && 3*len(yes) >= 2*len(all)
		}
		sure := enough && protocol == 0
		o := tr.wait(sure)
		calls := tr.called()
		if protocol == 2 || strings.Contains(rule, "human") {
			needed = 1
		}
		if tr.checkLaterCalls(t, trust, later, o.decision, needed, named) {
			stood++
		}
		tr.stop()
		if len(calls) > 0 && !enough || len(calls) > 1 || sure && len(calls) == 0 {
			t.Fatalf("%d calls, with yes from %v\ngrants %s\nrule %s\nsteps %s\n%s", len(calls), yes, grants, rule, script, o.text)
		}
		if ran[protocol] += len(calls); len(calls) == 0 {
			continue
		}
		event := must(trust.Check(o.decision.Proof)).Record
		sent := must(canon.Marshal(map[string]any{"server": "files", "tool": calls[0].Name, "arguments": calls[0].Arguments}))
		if err := (approval.Expected{SHA256: must(approval.HashOf(sent)), Approvers: yes}).Check(approval.Read(event.Type, event.Data)); err != nil {
			t.Fatalf("%v\ngrants %s\nrule %s\nsteps %s", err, grants, rule, script)
		}
	}
	if t.Log("calls that ran, by protocol: ", ran, "; standing approvals: ", stood); !covered() {
		t.Errorf("some protocol has never approved, or no approval has stood: %v, %d", ran, stood)
	}
}

func TestOnlyThoseWithAuthorityApproveACall(t *testing.T) {
	testmode.E2E(t)
	const (
		people = "ada:1 ben:1 cyd:1 kim:1 eve:0"
		gates  = "ada:0 ben:0 cyd:0 kim:1 eve:0"
	)
	c := newCluster(t, 1)
	for n, tc := range []struct {
		grants, rule, steps string
		runs                bool
	}{
		{"ada:1 ben:1 eve:1", "agora: {domain: D, approvals: 2}", "eve:yes ada:yes ada:evaluate", false},
		{"ada:1 ben:1 eve:1", "agora: {domain: D, approvals: 2}", "eve:yes ada:yes ben:yes", true},
		{"ada:0 kim:1 eve:0", "agora: {domain: D, approvals: 2}", "ada:yes kim:yes kim:evaluate", false},
		{"ada:1 ben:1 eve:1", "agora: {domain: D, approvals: 2}", "ben:yes ben:abstain eve:yes ada:yes ada:evaluate", false},
		{people, "agora: {domain: D, approvals: 1}", "ben:no cyd:no ada:yes", true},
		{people, "agora: {domain: D, approvals: 3}", "ada:yes ada:demote ben:yes cyd:yes ben:evaluate", false},
		{people, "agora: {domain: D, approvals: 3}", "ada:yes ada:demote ben:yes cyd:yes kim:yes", true},
		{"ada:0 ben:1 eve:0", "acp: {domain: D, quorum: 2}", "ada:endorse ben:endorse", false},
		{"ada:0 ben:1 cyd:1 eve:0", "acp: {domain: D, quorum: 2}", "ada:endorse ben:endorse cyd:endorse", true},
		{people, "acp: {domain: D, quorum: 2}", "ada:endorse ada:demote ben:endorse", false},
		{people, "acp: {domain: D, quorum: 2}", "ada:endorse ada:demote ben:challenge kim:resolve", false},
		{people, "acp: {domain: D, quorum: 3}", "ada:challenge ben:challenge kim:escalate kim:resolve", false},
		{people, "acp: {domain: D, quorum: 3}", "ada:endorse ben:challenge kim:escalate kim:resolve", false},
		{people, "acp: {domain: D, quorum: 3, override: true}", "ada:challenge kim:escalate kim:resolve", true},
		{people, "acp: {domain: D, quorum: 2}", "ada:endorse ben:challenge kim:resolve", true},
		{gates, "acp: {domain: D, quorum: 2}", "ada:endorse ben:challenge kim:resolve", false},
		{"kim:0 eve:0", "acp: {domain: D, human: true}", "kim:resolve", false},
		{gates, "deliberatic: {domain: D}", debate("ada") + "ada:confirm ben:confirm cyd:confirm eve:confirm", false},
		{gates, "deliberatic: {domain: D, participants: [ada, ben, kim]}", debate("ada") + "ada:confirm kim:refuse ben:confirm", false},
		{people, "deliberatic: {domain: D}", debate("ada") + "ada:confirm ben:confirm cyd:confirm kim:confirm", true},
		{people, "deliberatic: {participants: [ada, ben, cyd], reviewers: [kim]}", debate("ada") + "ben:refuse cyd:refuse op:review", false},
		{people, "deliberatic: {participants: [ada, ben, cyd], reviewers: [kim]}", debate("ada") + "ben:refuse cyd:refuse kim:review", true},
		{"ada:1 ben:1 cyd:1 kim:0 eve:0", "deliberatic: {domain: D, participants: [ada, ben, cyd], reviewers: [kim]}", debate("ada") + "ben:refuse cyd:refuse kim:review", false},
	} {
		tr := newTrial(t, c, n, tc.grants, tc.rule)
		if tr.subject != "" {
			tr.play(tc.steps)
		}
		if o := tr.finish(tc.runs); (len(tr.called()) == 1) != tc.runs {
			t.Errorf("%+v: %s", tc, o.text)
		}
	}
}

func TestARevokedVotersYesDoesNotCount(t *testing.T) {
	c := newCluster(t, 1)
	tr := newTrial(t, c, 0, "", twoOfThree)
	tr.play("ben:yes")
	do(t, c, "op", registry.KindRevoke, registry.Revoke{ID: "ben", Reason: "leaked"})
	tr.play("ada:yes ada:evaluate")
	tr.finish(false)
	tr.wantCalls(0)
}

func TestAYesEndsWithTheKeyThatSignedIt(t *testing.T) {
	c := newCluster(t, 1)
	for n, tc := range [][3]string{
		{"acp: {domain: D, quorum: 2}", "ada:endorse", "ben:endorse"},
		{"deliberatic: {participants: [ada, ben, cyd]}", debate("ada") + "ada:confirm", "ben:confirm"},
		{twoOfThree, "ada:yes", "cyd:no ben:yes"},
	} {
		tr := newTrial(t, c, n, "ada:1 ben:1 eve:0", tc[0])
		tr.play(tc[1])
		next := must(client.NewIdentity("ada"))
		next.Cluster = c.Operator().Cluster
		do(t, c, "ada", registry.KindRotate, must(registry.NewRotate(next.Cluster, "ada", next.Key())))
		c.members["ada"] = next
		if tr.play(tc[2]); tc[0] != twoOfThree {
			tr.finish(true).want(t, gate.CodeNotApproved, "not enough")
			continue
		}
		asks, _, err := c.as("ada").Inbox(t.Context(), 0, "")
		if err != nil || tr.decided() || len(asks) != 1 || asks[0].Subject != tr.subject {
			t.Fatalf("ada is asked %+v: %v", asks, err)
		}
		tr.play("ada:yes")
		tr.finish(true).want(t, "")
	}
}

func TestARoundDoesNotWaitForARevokedVoterToVoteAgain(t *testing.T) {
	c := newCluster(t, 1)
	tr := newTrial(t, c, 0, "", "agora: {voters: [ada, ben], approvals: 2}")
	tr.play("ada:yes")
	do(t, c, "ada", registry.KindRotate, must(registry.NewRotate(c.Operator().Cluster, "ada", must(client.NewIdentity("ada")).Key())))
	do(t, c, "op", registry.KindRevoke, registry.Revoke{ID: "ada", Reason: "leaked"})
	tr.play("ben:yes")
	tr.finish(false).want(t, gate.CodeNotApproved)
}

func TestAChallengeOutlastsTheKeyThatSignedIt(t *testing.T) {
	c := newCluster(t, 1)
	tr := newTrial(t, c, 0, "ada:0.5 ben:1 eve:0", "acp: {domain: D, quorum: 2}")
	tr.play("ada:challenge")
	cluster := c.Operator().Cluster
	do(t, c, "ada", registry.KindRotate, must(registry.NewRotate(cluster, "ada", must(client.NewIdentity("ada")).Key())))
	tr.play("ben:endorse")
	tr.finish(true).want(t, "")
}

func TestAHumanWithoutAuthorityNeverReadsAClassifiedCall(t *testing.T) {
	tr := newTrial(t, newCluster(t, 1), 0, "kim:0 eve:0", "acp: {domain: D, human: true, classification: 1}")
	tr.play("kim:resolve")
	if tr.answered["kim"] {
		t.Error("the cluster takes kim's resolution")
	}
	tr.finish(false)
	tr.wantCalls(0)
	if v := must(client.Query(t.Context(), tr.c.as("kim"), acp.QueryGet, acp.GetParams{ProposalID: tr.subject})); !v.Withheld {
		t.Errorf("kim reads %s", v.Payload)
	}
}
