package decidecmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

const (
	shownAnswers = 10
	reasonLength = 300 // characters
)

// givenAnswer is what somebody has said about a decision.
type givenAnswer struct {
	By      string `json:"by"`
	Answer  string `json:"answer"`
	Reason  string `json:"reason,omitempty"`
	objects bool
	void    bool // a yes that no longer counts
}

func (a givenAnswer) String() string {
	line := toolcall.Name(toolcall.Cut(a.Answer, 20)) + " from " + toolcall.Name(toolcall.Cut(a.By, 80))
	line += cli.Yes(a.void, " (no longer counts)")
	if a.Reason == "" {
		return line
	}
	return line + ": " + toolcall.Escape(toolcall.Cut(a.Reason, reasonLength))
}

func agoraAnswers(v agora.View) (answers []givenAnswer) {
	for voter, vote := range v.Votes { // order: sorted below
		void := slices.Contains(v.Uncounted, voter)
		answers = append(answers, givenAnswer{voter, string(vote.Choice), vote.Reason, vote.Choice == agora.No, void})
	}
	for _, veto := range v.Vetoes {
		answers = append(answers, givenAnswer{By: veto.AgentID, Answer: "veto", Reason: veto.Reason, objects: true})
	}
	if end := v.Resolution; end != nil && end.Emergency != nil {
		answers = append(answers, givenAnswer{By: end.Emergency.AgentID, Answer: "emergency", Reason: end.Emergency.Reason})
	}
	if end := v.Resolution; end != nil && end.Withdrawal != nil && end.Withdrawal.AgentID != "" {
		w := end.Withdrawal
		answers = append(answers, givenAnswer{By: w.AgentID, Answer: "withdrawal", Reason: w.Reason, objects: true})
	}
	return objectionsFirst(answers)
}

func acpAnswers(v acp.View) (answers []givenAnswer) {
	for _, response := range v.Responses {
		answer := givenAnswer{By: response.ParticipantID, Answer: string(response.ResponseType)}
		answer.objects = response.ResponseType == acp.Challenge
		if response.Reason != nil {
			answer.Reason = *response.Reason
		}
		answers = append(answers, answer)
	}
	return objectionsFirst(answers)
}

// objectionsFirst sorts answers, so that no number of approvals pushes an objection out of sight.
func objectionsFirst(answers []givenAnswer) []givenAnswer {
	rank := map[bool]int{true: 0, false: 1}
	slices.SortFunc(answers, func(a, b givenAnswer) int {
		return cmp.Or(rank[a.objects]-rank[b.objects], cmp.Compare(a.By, b.By), cmp.Compare(a.Answer, b.Answer))
	})
	return answers
}

// answerLines has one escaped line for each of the first answers, and one that counts the rest.
func answerLines(answers []givenAnswer) (lines []string) {
	for _, answer := range answers[:min(len(answers), shownAnswers)] {
		lines = append(lines, answer.String())
	}
	if more := len(answers) - shownAnswers; more > 0 {
		lines = append(lines, "and "+cli.Counted(more, "more answer"))
	}
	return lines
}

func answerFacts(answers []givenAnswer) (facts []string) {
	for _, line := range answerLines(answers) {
		facts = append(facts, "so far", line)
	}
	return facts
}

// objectedMeanwhile prints the objections that have come since a request was printed, and reports whether there are
// any. Approvers get a request at the same time, so a prompt is often older than a colleague's answer.
func (d *dialogue) objectedMeanwhile(ctx context.Context, r *request) (bool, error) {
	reading, cancel := context.WithTimeout(ctx, d.app.Timeout)
	defer cancel()
	now := request{Ask: r.Ask}
	_, _ = now.readAction(reading, d.client) // if the decision cannot be read, sending the answer says why
	unseen := slices.DeleteFunc(now.answers, func(a givenAnswer) bool {
		return !a.objects || slices.Contains(r.answers, a)
	})
	if len(unseen) == 0 {
		return false, nil
	}
	r.answers = append(r.answers, unseen...)
	if err := d.dropTypedAhead(ctx); err != nil {
		return true, err
	}
	fmt.Fprintln(d.screen, "Not sent, because somebody has objected meanwhile. Read this, and answer again.")
	cli.Facts(d.screen, answerFacts(unseen)...)
	return true, nil
}
