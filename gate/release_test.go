package gate_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/machine"
)

func (c *cluster) asks(t *testing.T, who, subject string) bool {
	return slices.ContainsFunc(c.inbox(t, who), func(a client.Ask) bool { return a.Subject == subject })
}

// proposedCall is the body with which eve could release a call that she has proposed.
func (tr *trial) proposedCall(subject string) takeover.UseBody {
	eve := tr.c.as("eve")
	offer := must(client.Query(tr.t.Context(), eve, takeover.QueryStanding, takeover.StandingParams{Gate: "eve", Subject: subject})).Standing[0]
	body := takeover.UseBody{Terms: offer.Terms.SHA256, Parts: offer.Scopes, Scopes: offer.Scopes, TimeoutMS: 60_000, InsteadOf: subject}
	if v, err := client.Query(tr.t.Context(), eve, acp.QueryGet, acp.GetParams{ProposalID: subject}); err == nil {
		body.Call = v.Payload
	} else {
		body.Call = must(client.Query(tr.t.Context(), eve, agora.QueryGet, agora.GetParams{RoundID: subject})).Proposal.Action
	}
	return body
}

func (tr *trial) wantRefused(code string, b takeover.UseBody) {
	tr.t.Helper()
	if _, _, err := client.Do(tr.t.Context(), tr.c.as("eve"), takeover.KindUse, b); client.CodeOf(err) != code {
		tr.t.Errorf("want %s: %v", code, err)
	}
}

func TestANewStandingApprovalReleasesTheWaitingCallsThatItCovers(t *testing.T) {
	c := newCluster(t, 1)
	for n, tc := range []struct{ rule, approver, answer string }{
		{"acp: {domain: D, human: true}", "kim", "resolve"},
		{"takeover: true, acp: {domain: D, human: true, classification: 1}", "kim", "resolve"},
		{"agora: {voters: [ada]}", "ada", "yes"},
		{"takeover: true, agora: {voters: [ada], vetoers: [kim]}", "ada", "yes"},
	} {
		tr := newTrial(t, c, n, "kim:1 eve:0", tc.rule)
		covered, other := tr.attempt(fmt.Sprintf(`{"path":"/d%d/second"}`, n)), tr.attempt(`{"path":"/elsewhere/x"}`)
		again := tr.proposedCall(covered.subject)
		tr.play(tc.approver + ":extend " + tc.approver + ":" + tc.answer)
		if d := (<-tr.ended).want(t, "").decision; d.Protocol == "standing" {
			t.Errorf("%s: the first call has not run by its own decision", tc.rule)
		}
		d := (<-covered.ended).want(t, "").decision
		event := must(json.Marshal(d.Proof))
		if d.Subject != tr.subject || !strings.Contains(string(event), `"instead_of":"`+covered.subject) {
			t.Errorf("%s: released by %+v: %s", tc.rule, d, event)
		}
		if c.asks(t, tc.approver, covered.subject) || c.asks(t, "kim", covered.subject) || !c.asks(t, tc.approver, other.subject) {
			t.Errorf("%s: the inbox has %+v", tc.rule, c.inbox(t, tc.approver))
		}
		tr.subject = covered.subject
		tr.yes[tc.approver] = false
		tr.play(tc.approver + ":" + tc.answer)
		_, err := client.Query(t.Context(), c.as("eve"), takeover.QueryStanding, takeover.StandingParams{Gate: "eve", Subject: covered.subject})
		if tr.yes[tc.approver] || client.CodeOf(err) != machine.CodeNotFound {
			t.Errorf("%s: its decision still takes a yes, or its offer has stayed: %v", tc.rule, err)
		}
		hold, _ := client.Query(t.Context(), c.as("eve"), takeover.QueryGet, takeover.GetParams{Gate: "eve", Subject: covered.subject})
		if (hold.State == takeover.Forwarded) != strings.HasPrefix(tc.rule, "takeover") {
			t.Errorf("%s: its hold is %+v", tc.rule, hold)
		}
		tr.wantRefused(approval.CodeNotReleasable, again)
		other.giveUp()
		tr.wantCalls(2)
	}
}

func TestTheClusterReleasesOnlyTheWaitingAttemptAtThatVeryCallWithoutAnObjection(t *testing.T) {
	c := newCluster(t, 1)
	for n, tc := range []struct{ rule, approval, objection string }{
		{twoOfThree, "ada:extend ben:extend ada:yes ben:yes", "cyd:no"},
		{twoOfThree, "ada:extend ben:extend ada:yes ben:yes", "cyd:abstain"},
		{"agora: {voters: [ada], vetoers: [kim]}", "ada:extend ada:yes", "kim:veto"},
		{"acp: {domain: D, quorum: 2}", "ada:extend ben:extend ada:endorse ben:endorse", "kim:challenge"},
		{"acp: {domain: D, quorum: 2}", "ada:extend ben:extend ada:endorse ben:endorse", "kim:escalate"},
	} {
		tr := newTrial(t, c, n, "ada:1 ben:1 kim:1 eve:0", "takeover: true, "+tc.rule)
		first := tr.subject
		away := func(name string) takeover.UseBody {
			a := tr.attempt(fmt.Sprintf(`{"path":"/d%d/%s"}`, n, name))
			a.giveUp()
			b := tr.proposedCall(a.subject)
			b.Attempt = must(client.Query(t.Context(), c.as("eve"), takeover.QueryGet, takeover.GetParams{Gate: "eve", Subject: a.subject})).Attempt
			return b
		}
		opposed, free := away("opposed"), away("free")
		tr.subject = opposed.InsteadOf
		tr.play(tc.objection)
		tr.subject = first
		tr.play(tc.approval)
		(<-tr.ended).want(t, "")

		otherCall, unknown := free, free
		otherCall.Call, unknown.InsteadOf = opposed.Call, strings.Repeat("0", 26)
		for _, b := range []takeover.UseBody{opposed, otherCall, unknown} {
			tr.wantRefused(approval.CodeNotReleasable, b)
		}
		tr.wantRefused(takeover.CodeTakenOver, free)
		free.Attempt = ""
		tr.wantRefused(takeover.CodeTakenOver, free)
		if !c.asks(t, "ada", free.InsteadOf) {
			t.Errorf("%s: a refused release has ended the decision", tc.rule)
		}
	}
}

func TestAStandingApprovalReleasesNoCallThatWaitsUnderOtherTerms(t *testing.T) {
	c := newCluster(t, 1)
	lax, strict := newTrial(t, c, 0, "", "agora: {voters: [ada]}"), newTrial(t, c, 1, "", twoOfThree)
	body, waiting := lax.proposedCall(lax.subject), strict.proposedCall(strict.subject)
	lax.play("ada:extend ada:yes")
	(<-lax.ended).want(t, "")
	body.Call, body.InsteadOf = waiting.Call, waiting.InsteadOf
	lax.wantRefused(approval.CodeNotReleasable, body)
	strict.cancel()
}

func TestACallThatCannotBeReleasedStaysInTheInboxesWhateverItsRequesterReports(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ rule, steps string }{
		{"agora: {voters: [ada]}, proof: {operators: 1}", "ada:extend ada:yes"},
		{"deliberatic: {participants: [ada, ben, cyd]}",
			"ada:extend ben:extend cyd:extend " + debate("ada") + "ada:confirm ben:confirm cyd:confirm"},
	} {
		t.Run(tc.rule, func(t *testing.T) {
			c := newCluster(t, 1)
			tr := newTrial(t, c, 0, "", "takeover: true, "+tc.rule)
			tr.attempt(later).giveUp()
			tr.play(tc.steps)
			(<-tr.ended).want(t, "")
			retry := tr.attempt(later) // it looks for standing approvals at once
			do(t, c, "eve", takeover.KindReport, takeover.ReportBody{Subject: retry.subject, Result: takeover.Unknown})
			if !c.asks(t, "ada", retry.subject) {
				t.Error("ada is no longer asked")
			}
			retry.giveUp()
			tr.wantCalls(1)
		})
	}
}

func TestACallThatSomebodyHasObjectedToIsNotReleased(t *testing.T) {
	tr := newTrial(t, newCluster(t, 1), 0, "", "takeover: true, "+twoOfThree)
	opposed, free := tr.attempt(`{"path":"/d0/opposed"}`), tr.attempt(`{"path":"/d0/free"}`)
	tr.c.vote(t, opposed.subject, "cyd:no")
	tr.play("ada:extend ben:extend ada:yes ben:yes")
	(<-tr.ended).want(t, "")
	(<-free.ended).want(t, "")
	opposed.giveUp()
	retry := tr.attempt(`{"path":"/d0/opposed"}`) // it looks for standing approvals at once
	tr.c.vote(t, opposed.subject, "ben:no")
	(<-retry.ended).want(t, gate.CodeNotApproved)
	tr.wantCalls(2)
	if uses := len(tr.lines("covered")); uses != 1 {
		t.Errorf("%d uses", uses)
	}
}

func TestOnlyTheLastAttemptAtACallIsReleased(t *testing.T) {
	tr := newTrial(t, newCluster(t, 1), 0, "kim:1 eve:0", "takeover: true, acp: {domain: D, human: true}")
	tr.attempt(`{"path":"/d0/away"}`).giveUp()
	first := tr.attempt(later)
	second := tr.attempt(later)
	tr.play("kim:extend kim:resolve")
	(<-tr.ended).want(t, "")
	(<-first.ended).want(t, gate.CodeTakenOver)
	(<-second.ended).want(t, "")
	tr.wantCalls(2)
	if d := tr.call(t.Context(), tool("write", `{"path":"/d0/away"}`)).want(t, "").decision; d.Protocol != "standing" {
		t.Errorf("the retry of a call for which nobody waited has run by %+v", d)
	}
	if asks := tr.c.inbox(t, "kim"); len(asks) != 0 {
		t.Errorf("kim is still asked: %+v", asks)
	}
}
