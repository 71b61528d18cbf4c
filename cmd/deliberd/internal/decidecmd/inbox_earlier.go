package decidecmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// What the inbox shows about a request that is asked again. web/src/decisions/earlier.ts agrees with it.

// earlierDecision is one item of a call's $earlier.
type earlierDecision struct {
	Subject  string `json:"subject"`
	Status   string `json:"status"`
	Result   string `json:"result,omitempty"`
	Restored bool   `json:"restored,omitempty"`
}

var earlierStatuses = map[string]string{
	"approved":  "approved",
	"rejected":  "rejected",
	"vetoed":    "vetoed",
	"timed-out": "timed out",
	"emergency": "allowed as an emergency",
	"standing":  "covered by a standing approval",
	"withdrawn": "withdrawn",
	"unknown":   "voided",
}

var earlierResults = map[string]string{
	"":        "",
	"ran":     "; the call ran",
	"failed":  "; the call failed",
	"unknown": "; the call may have run",
	"not_run": "; the call did not run",
}

func (e earlierDecision) String() string {
	const restored = "; a restore or recovery came later, so decisions may be lost and the call may have run"
	return toolcall.Name(e.Subject) + ": " + earlierStatuses[e.Status] + earlierResults[e.Result] +
		cli.Yes(e.Restored, restored)
}

// earlierIn reads $earlier from canonical JSON. It returns nil unless the decisions' lines say all that the field
// holds, because a model behind a gate can put anything there, and the approver signs it.
func earlierIn(field json.RawMessage) (decisions []earlierDecision) {
	if json.Unmarshal(field, &decisions) != nil || !bytes.Equal(canon.MustMarshal(decisions), field) {
		return nil
	}
	for _, e := range decisions {
		if _, known := earlierResults[e.Result]; !known || earlierStatuses[e.Status] == "" {
			return nil
		}
	}
	return decisions
}

// history is printed in place of $earlier, unless it has no decisions.
type history struct {
	decisions []earlierDecision
	last      []string // escaped lines about the last of them
}

// readHistory never fails: a call can be answered without its earlier round.
func (r *request) readHistory(ctx context.Context, c *client.Client) {
	call, ok := toolcall.Read(r.action)
	if !ok {
		return
	}
	r.history.decisions = earlierIn(call.Earlier())
	if len(r.history.decisions) == 0 {
		return
	}
	last := r.history.decisions[len(r.history.decisions)-1]
	if last.Status == "standing" {
		r.history.last = notCompared("it had no round")
		return
	}
	round, err := client.Query(ctx, c, agora.QueryGet, agora.GetParams{RoundID: last.Subject})
	if err != nil {
		r.history.last = notCompared("its round cannot be read (" + toolcall.Escape(string(cli.Describe(err).Code)) + ")")
		return
	}
	r.history.last = compareRound(round, last, call, r.From)
}

func notCompared(why string) []string { return []string{"not compared: " + why} }

// compareRound says what was answered in an earlier round, and how a call differs from that round's.
func compareRound(round agora.View, listed earlierDecision, call toolcall.Call, requester string) (lines []string) {
	action, _ := canon.Canonicalize(round.Proposal.Action) // without one, there is no call
	before, ok := toolcall.Read(action)
	switch {
	case round.ProposerID != requester:
		return notCompared("that round is another requester's")
	case !ok:
		return notCompared("that round has no call that can be read")
	case before.Server != call.Server || before.Tool != call.Tool:
		return notCompared("that round is about another tool")
	case round.Resolution == nil:
		return notCompared("that round is still open")
	}
	if outcome := string(round.Resolution.Outcome); outcome != listed.Status {
		lines = append(lines, "the round itself ended as "+toolcall.Name(outcome))
	}
	return slices.Concat(lines, answerLines(agoraAnswers(round)), changeLines(before.Arguments, call.Arguments))
}

func (h history) print(w io.Writer, requester string) {
	if len(h.decisions) == 0 {
		return
	}
	fmt.Fprintf(w, "\nEarlier decisions, as %s lists them in %s:\n", toolcall.Name(requester), toolcall.EarlierField)
	for _, decision := range h.decisions {
		fmt.Fprintf(w, "  %s\n", decision)
	}
	for _, line := range h.last {
		fmt.Fprintf(w, "    %s\n", line)
	}
}
