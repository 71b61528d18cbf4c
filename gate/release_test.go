package gate_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
)

func (c *cluster) asks(t *testing.T, who, subject string) bool {
	return slices.ContainsFunc(c.inbox(t, who), func(a client.Ask) bool { return a.Subject == subject })
}

func TestANewStandingApprovalReleasesTheWaitingCallsThatItCovers(t *testing.T) {
	t.Parallel()
	for _, version := range []uint64{3, 4} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			c := newClusterAt(t, 1, version)
			for n, tc := range []struct{ rule, approver, steps string }{
				{"acp: {domain: D, human: true}", "kim", "kim:extend kim:resolve"},
				{"takeover: true, acp: {domain: D, human: true, classification: 1}", "kim", "kim:extend kim:resolve"},
				{"agora: {voters: [ada]}", "ada", "ada:extend ada:yes"},
				{"takeover: true, agora: {voters: [ada]}", "ada", "ada:extend ada:yes"},
				{"deliberatic: {participants: [ada, ben, cyd]}", "ada", "ada:extend ben:extend cyd:extend " + debate("ada") + "ada:confirm ben:confirm cyd:confirm"},
			} {
				tr := newTrial(t, c, n, "kim:1 eve:0", tc.rule)
				covered, other := tr.attempt(fmt.Sprintf(`{"path":"/d%d/second"}`, n)), tr.attempt(`{"path":"/elsewhere/x"}`)
				tr.play(tc.steps)
				if d := (<-tr.ended).want(t, "").decision; d.Protocol == "standing" {
					t.Errorf("%s: the first call has not run by its own decision", tc.rule)
				}
				if d := (<-covered.ended).want(t, "").decision; d.Protocol != "standing" || d.Subject != tr.subject || d.Proof == nil {
					t.Errorf("%s: released by %+v", tc.rule, d)
				}
				if c.asks(t, tc.approver, covered.subject) || !c.asks(t, tc.approver, other.subject) {
					t.Errorf("%s: the inbox has %+v", tc.rule, c.inbox(t, tc.approver))
				}
				eventually(t, "the run is reported", func() bool {
					v, _ := client.Query(t.Context(), c.as("eve"), takeover.QueryGet, takeover.GetParams{Gate: "eve", Subject: covered.subject})
					return v.Result == takeover.Ran
				})
				v, err := client.Query(t.Context(), c.as("eve"), acp.QueryGet, acp.GetParams{ProposalID: covered.subject})
				if err == nil && (v.Status == acp.Resolved) != (version == 4) {
					t.Errorf("%s: its proposal is %s", tc.rule, v.Status)
				}
				other.giveUp()
				tr.wantCalls(2)
			}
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
