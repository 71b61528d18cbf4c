package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// request is an inbox row with all that is to be approved, however long.
type request struct {
	client.Ask
	content json.RawMessage // the call's arguments, or else the action, payload or task
	round   deliberatic.AskContext
	futile  bool // an approval would not run the call
	offer   *takeover.Standing
}

// isRound reports whether a row is about a Deliberatic round, and not about an amendment.
func isRound(ask client.Ask) bool {
	return strings.HasPrefix(ask.Kind, deliberatic.Name+".") && ask.Kind != string(deliberatic.KindAmend) && ask.Kind != string(deliberatic.KindVote)
}

func roundOf(ask client.Ask) (round deliberatic.AskContext, err error) {
	text, _ := json.Marshal(ask.Context) // it was read as JSON
	err = json.Unmarshal(text, &round)
	return round, err
}

func readRequest(ctx context.Context, c *client.Client, ask client.Ask) (r request, err error) {
	r.Ask = ask
	r.From, r.offer = proposerOf(ask), offerOf(ctx, c, ask)
	if isRound(ask) {
		if r.round, err = roundOf(ask); err != nil {
			return r, err
		}
	}
	switch protocol, _, _ := strings.Cut(ask.Kind, "."); {
	case ask.Call != nil && ask.Call.Arguments != nil && ask.Kind != string(acp.KindResolve):
	case isRound(ask):
		var v deliberatic.View
		if v, err = client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: ask.Subject}); v.Round != nil {
			r.content, r.From = v.Round.Task, v.Round.Opener
		}
	case protocol == "agora":
		var v agora.View
		v, err = client.Query(ctx, c, agora.QueryGet, agora.GetParams{RoundID: ask.Subject})
		r.content, r.From = v.Proposal.Action, v.ProposerID
	case protocol == "acp":
		var v acp.View
		v, err = client.Query(ctx, c, acp.QueryGet, acp.GetParams{ProposalID: ask.Subject})
		r.content, r.From, r.futile = v.Payload, v.Author, strings.Contains(v.Note, "human_override")
	}
	if call, ok := toolcall.Read(r.content); ok {
		r.content = call.Arguments
	} else if ask.Call != nil && ask.Call.Arguments != nil {
		r.content = ask.Call.Arguments
	}
	return r, err
}

func by(deadline machine.Stamp) string {
	return fmt.Sprintf("by %s (%s)", cli.Stamp(deadline), cli.Until(deadline))
}

// print shows server, tool and arguments first. Every line of another's text is indented.
func (r request) print(w io.Writer) {
	head := toolcall.Escape(r.Title)
	if r.Call != nil {
		head = toolcall.Name(r.Call.Server) + ": " + toolcall.Name(r.Call.Tool)
	} else if isRound(r.Ask) {
		head = "Round " + toolcall.Escape(ucd.Quote(r.Title))
	}
	var body strings.Builder
	fields := toolcall.Call{Arguments: r.content}.Fields()
	for _, f := range fields {
		printValue(&body, toolcall.Name(f.Name), f.Value)
	}
	if len(fields) == 0 && r.content != nil {
		fmt.Fprintf(&body, "  %s\n", toolcall.Escape(string(r.content)))
	}
	r.printRound(&body)
	fmt.Fprintf(w, "\n%s\n%s\n", head, &body)
	deadline, why, caller := "", "", ""
	if r.Deadline != 0 {
		deadline = by(r.Deadline)
	}
	if r.Call != nil {
		why = toolcall.Escape(r.Call.Reason)
		caller = cli.Yes(r.Call.Caller == string(takeover.Away), "Nobody is waiting now. If it is approved, the call runs when the client retries.")
		if r.futile {
			caller = "This call needed its quorum and was escalated instead. It can no longer be approved."
		}
		if strings.Count(body.String(), "\n") > 15 || body.Len() > 1500 { // the beginning may have scrolled away
			cli.Facts(w, "call   ", r.Call.Summary)
		}
	}
	cli.Facts(w, "from", r.From, "reason", why, "subject", toolcall.Escape(r.Subject), "answer", deadline, "note", caller)
}

// printValue writes a text of several lines as a block, and all else as JSON.
func printValue(w io.Writer, name string, value json.RawMessage) {
	var text string
	if json.Unmarshal(value, &text) != nil || !strings.Contains(text, "\n") {
		fmt.Fprintf(w, "  %s: %s\n", name, toolcall.Escape(string(value)))
		return
	}
	fmt.Fprintf(w, "  %s:\n", name)
	for line := range strings.SplitSeq(text, "\n") {
		parts := strings.Split(line, "\t")
		for i := range parts {
			parts[i] = toolcall.Escape(parts[i])
		}
		fmt.Fprintf(w, "    | %s\n", strings.Join(parts, "\t"))
	}
}

func (r request) printRound(w io.Writer) {
	if r.round.Question != "" {
		question, _ := json.Marshal(r.round.Question) // any string can be written
		printValue(w, "question", question)
	}
	for i, p := range r.round.Positions {
		answer, _ := json.Marshal(p.Answer) // it was read as JSON
		fmt.Fprintf(w, "  position %d%s: %s by %s %s\n", i+1, cli.Yes(p.ID == r.round.Winner, " (winner)"), toolcall.Escape(string(answer)), p.Author, toolcall.Escape(cli.Line(p.Text, 300)))
	}
}

// decidesAlone reports whether one answer ends the decision.
func (r request) decidesAlone() bool {
	return r.Kind == string(acp.KindResolve) || r.Kind == string(deliberatic.KindReview)
}

// choice is one way to answer a request.
type choice struct {
	key, label string
	approves   bool
	reason     int
	body       func(reason string) any
}

const (
	noReason = iota
	takesReason
	needsReason
)

// either is the two choices of a request that is answered with yes or no.
func either(yes, no string, reason int, body func(agrees bool, reason string) any) []choice {
	return []choice{
		{"y", yes, true, noReason, func(string) any { return body(true, "") }},
		{"n", no, false, reason, func(reason string) any { return body(false, reason) }},
	}
}

// choices is empty for a request that takes more than a choice and a reason.
func (r request) choices() []choice {
	id := r.Subject
	switch r.Kind {
	case string(acp.KindResolve):
		both := either("approve", "reject", takesReason, func(agrees bool, note string) any {
			return acp.ResolveBody{ProposalID: id, Outcome: map[bool]acp.Outcome{true: acp.Approved, false: acp.Rejected}[agrees], Note: note}
		})
		return slices.DeleteFunc(both, func(c choice) bool { return c.approves && r.futile })
	case string(acp.KindRespond):
		certain, _ := acp.ParseDecimal("1") // a constant
		return either("endorse", "challenge", takesReason, func(agrees bool, reason string) any {
			return acp.RespondBody{ProposalID: id, ResponseType: map[bool]acp.ResponseType{true: acp.Endorse, false: acp.Challenge}[agrees], Confidence: certain, Reason: reason}
		})
	case string(agora.KindVote):
		return append(either("vote yes", "vote no", takesReason, func(agrees bool, reason string) any {
			return agora.VoteBody{RoundID: id, Choice: map[bool]agora.Choice{true: agora.Yes, false: agora.No}[agrees], Reason: reason}
		}), choice{"a", "abstain", false, takesReason, func(reason string) any { return agora.VoteBody{RoundID: id, Choice: agora.Abstain, Reason: reason} }})
	case string(agora.KindVeto):
		return []choice{{"v", "veto", false, needsReason, func(reason string) any { return agora.VetoBody{RoundID: id, Reason: reason} }}}
	case string(agora.KindEvaluate):
		return []choice{{"e", "evaluate", false, noReason, func(string) any { return agora.EvaluateBody{RoundID: id} }}}
	}
	return r.roundChoices()
}

func (r request) roundChoices() (choices []choice) {
	id, round := r.Subject, r.round
	switch r.Kind {
	case string(deliberatic.KindConfirm):
		choices = either("confirm the winner", "reject the winner", noReason, func(agrees bool, _ string) any {
			return deliberatic.ConfirmBody{Round: id, Winner: round.Winner, Accept: &agrees, OutcomeHash: round.OutcomeHash}
		})
		choices[0].approves = slices.ContainsFunc(round.Positions, func(p deliberatic.PositionSummary) bool { return p.ID == round.Winner && p.Answer == "allow" })
	case string(deliberatic.KindDone):
		choices = []choice{{"d", "nothing to add", false, noReason, func(string) any { return deliberatic.DoneBody{Round: id} }}}
	case string(deliberatic.KindPosition):
		for i, option := range round.Options {
			answer, _ := json.Marshal(option) // it was read as JSON
			choices = append(choices, choice{strconv.Itoa(i + 1), toolcall.Escape(string(answer)), false, takesReason, func(text string) any {
				return deliberatic.PositionBody{Round: id, Answer: answer, Text: text, Final: true}
			}})
		}
	case string(deliberatic.KindReview):
		review := func(winner string) func(string) any {
			return func(reason string) any { return deliberatic.ReviewBody{Round: id, Winner: winner, Reason: reason} }
		}
		for i, p := range round.Positions {
			choices = append(choices, choice{strconv.Itoa(i + 1), fmt.Sprint("position ", i+1, " wins"), p.Answer == "allow", takesReason, review(p.ID)})
		}
		choices = append(choices, choice{"n", "no verdict", false, takesReason, review("")})
	}
	return choices
}
