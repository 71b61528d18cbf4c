package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// request is an inbox row with all that is to be approved, however long.
type request struct {
	client.Ask
	action  json.RawMessage // the whole action, payload or task
	content json.RawMessage // the call's arguments, or else the action
	round   deliberatic.AskContext
	futile  bool // an approval would not run the call
	offer   *offer
	change  changeRow
	seen    seen // the hashes of what is printed
	answers []givenAnswer
	history history
	held    *machine.Held
	start   string // the limit on the call's start

	rule       ruleContext
	panel      *agora.PanelView
	mayDeclare bool // an emergency
	domain     domainRow
	amendment  *deliberatic.AmendmentContext
}

// isRound reports whether a row is about a Deliberatic round, and not about an amendment.
func isRound(ask client.Ask) bool {
	return strings.HasPrefix(ask.Kind, deliberatic.Name+".") && ask.Kind != string(deliberatic.KindAmend) && ask.Kind != string(deliberatic.KindVote)
}

func roundOf(ask client.Ask) (deliberatic.AskContext, error) {
	return contextOf[deliberatic.AskContext](ask)
}

// contextOf reads a row's context.
func contextOf[T any](ask client.Ask) (context T, err error) {
	text, _ := json.Marshal(ask.Context) // it was read as JSON
	err = json.Unmarshal(text, &context)
	return context, err
}

// ruleContext is what the rows of Agora and ACP say about a rule.
type ruleContext struct {
	Rule           *machine.AppliedRule `json:"rule"`
	NeedsReason    bool                 `json:"needsReason"`
	ACPNeedsReason bool                 `json:"needs_reason"`
	NeedsPasskey   bool                 `json:"needsPasskey"`
	Passkeys       map[string]string    `json:"passkeys"`   // that every answer of the reader needs
	DeclaredBy     string               `json:"declaredBy"` // of an emergency
	Reason         string               `json:"reason"`     // likewise
}

func (c ruleContext) needsReason() bool { return c.NeedsReason || c.ACPNeedsReason }

func readRequest(ctx context.Context, c *client.Client, ask client.Ask) (r request, err error) {
	r.Ask = ask
	r.From, r.offer = ask.From, offerOf(ctx, c, ask)
	if err := r.readDomain(ctx, c); err != nil {
		return r, err
	}
	action, err := r.readAction(ctx, c)
	if err == nil {
		err = r.show(action)
	}
	if r.Call != nil && r.Kind == string(deliberatic.KindEvidence) { // a confirmation also says that no evidence follows
		r.Kind = string(deliberatic.KindConfirm)
	}
	if r.reportingStep() != "" { // it must not look like a call that waits for approval
		r.Call, r.offer, r.content = nil, nil, r.action
	}
	r.readHistory(ctx, c)
	return r, err
}

// readAction returns the action, payload or task that a row is about, if any.
func (r *request) readAction(ctx context.Context, c *client.Client) (action json.RawMessage, err error) {
	protocol := protocolOf(r.Ask)
	if protocol == "agora" || protocol == "acp" {
		if r.rule, err = contextOf[ruleContext](r.Ask); err != nil {
			return nil, err
		}
	}
	switch {
	case isRound(r.Ask):
		if r.round, err = roundOf(r.Ask); err != nil {
			return nil, err
		}
		v, err := client.Query(ctx, c, deliberatic.QueryGet, deliberatic.RoundParams{Round: r.Subject})
		if err != nil || v.Round == nil {
			return nil, err
		}
		r.From = v.Round.Opener
		return v.Round.Task, nil
	case protocol == deliberatic.Name: // not a round, so an amendment
		r.amendment, err = contextOf[*deliberatic.AmendmentContext](r.Ask)
		return nil, err
	case r.Kind == string(membership.KindApprove):
		r.change = readChange(ctx, c, r.Ask)
	case protocol == "agora":
		v, err := client.Query(ctx, c, agora.QueryGet, agora.GetParams{RoundID: r.Subject})
		if err != nil && r.Kind == string(agora.KindAcknowledge) { // an emergency outlasts its round
			return nil, nil
		}
		r.From, r.panel, r.answers, r.held = v.ProposerID, v.Panel, agoraAnswers(v), v.Held
		r.start = startText(v)
		r.mayDeclare = v.Panel != nil && slices.Contains(v.Panel.Emergency, c.Me().ID)
		return v.Proposal.Action, err
	case protocol == "acp":
		v, err := client.Query(ctx, c, acp.QueryGet, acp.GetParams{ProposalID: r.Subject})
		r.From, r.futile = v.Author, strings.Contains(v.Note, "human_override")
		r.answers, r.held = acpAnswers(v), v.Held
		return v.Payload, err
	}
	return nil, nil
}

// show takes both what is printed and what an answer names from one text. The row's own copy of a
// call is dropped, because a lying node could put another call there.
func (r *request) show(action json.RawMessage) error {
	if action == nil {
		if namesTheCall(r.Kind) {
			r.seen, r.Call = seenIn([]byte(approval.NoAction)), nil
		}
		return nil
	}
	text, err := canon.Canonicalize(action)
	if err != nil {
		return err
	}
	claimed := r.Call
	r.action, r.content, r.seen, r.Call = text, text, seenIn(text), toolcall.Row(text, r.From, r.held)
	if call, ok := toolcall.Read(text); ok {
		r.content = call.Arguments
	}
	if r.Call != nil && claimed != nil {
		r.Call.Caller, r.Call.Repeats, r.Call.StartWithinMS = claimed.Caller, claimed.Repeats, claimed.StartWithinMS
	}
	return nil
}

func by(deadline machine.Stamp) string {
	return fmt.Sprintf("by %s (%s)", cli.Stamp(deadline), cli.Until(deadline))
}

// print shows title, server, tool and arguments first. Every line of another's text is indented.
func (r request) print(w io.Writer) {
	head := toolcall.Escape(r.Title)
	if r.Call != nil {
		head = toolcall.Name(r.Call.Server) + ": " + toolcall.Name(r.Call.Tool)
		if r.Call.Agent != "" {
			head = signedTitle(r.Call, r.content) + "\n" + head
		}
		if history := (toolcall.Call{Arguments: r.content}).History(); history != "" {
			head += " (" + history + ")"
		}
	} else if isRound(r.Ask) {
		head = "Round " + toolcall.Escape(ucd.Quote(r.Title))
	}
	var body strings.Builder
	r.change.print(&body)
	stated := statedChange(r.Call, r.content)
	if push, ok := readPush(r.action); ok {
		head += "\n" + pushTitle(push)
		printPushRequest(&body, push)
	} else {
		r.printFields(&body, stated)
	}
	printCallChange(&body, stated)
	r.printRound(&body)
	printAmendment(&body, r.amendment)
	r.domain.print(&body)
	r.history.print(&body, r.From)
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
			cli.Facts(w, "call   ", r.Call.Summary, "says it", stated.Summary())
		}
	}
	facts := append(r.requesterFacts(), "reason", why, "subject", toolcall.Escape(r.Subject), "answer", deadline,
		"start", r.start, "note", caller)
	if r.Call != nil && r.Call.Repeats != "" {
		facts = append(facts, "warning", "This call may already have run. A restore or recovery has voided its decision "+
			toolcall.Escape(r.Call.Repeats)+".")
	}
	cli.Facts(w, slices.Concat(facts, r.ruleFacts(), r.meritFacts(), answerFacts(r.answers))...)
}

// printFields leaves out what has a section of its own.
func (r request) printFields(w io.Writer, stated *toolcall.Change) {
	fields := toolcall.Call{Arguments: r.content}.Fields()
	apart := map[string]bool{toolcall.EarlierField: len(r.history.decisions) > 0, toolcall.ChangeArgument: stated != nil}
	for _, f := range fields {
		if !apart[f.Name] {
			printValue(w, toolcall.Name(f.Name), f.Value)
		}
	}
	if len(fields) == 0 && r.content != nil {
		fmt.Fprintf(w, "  %s\n", toolcall.Escape(string(r.content)))
	}
}

// requesterFacts say who asks, as the registry has it, and where the call was held, as the requester says.
func (r request) requesterFacts() []string {
	facts := []string{"from", r.From, "owner", r.Owner, "operator", r.Operator}
	if r.Call == nil || r.held == nil {
		return facts
	}
	facts = append(facts, "project", toolcall.Escape(r.held.Project), "agent", toolcall.Escape(r.held.Agent),
		"run", toolcall.Escape(r.held.Run), "held by", toolcall.Escape(r.held.Rule))
	all, warning := toolcall.Effects(r.held)
	does := "not stated, which does not mean that it is safe"
	if all != "" {
		does = all + " (as the requester says; it may do more)"
	}
	return append(facts, "does", does, "warning", cli.Yes(warning != "", "This call "+warning+"."))
}

// printValue writes a text of several lines as a block, and all else as JSON.
func printValue(w io.Writer, name string, value json.RawMessage) {
	var text string
	if json.Unmarshal(value, &text) != nil || !strings.Contains(text, "\n") {
		fmt.Fprintf(w, "  %s: %s\n", name, toolcall.Escape(string(value)))
		return
	}
	printBlock(w, name, text)
}

func printBlock(w io.Writer, name, text string) {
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

// ruleFacts say what a decision's rule asks for, and whose emergency waits to be acknowledged.
func (r request) ruleFacts() (facts []string) {
	if r.rule.Rule != nil {
		facts = append(facts, "rule", fmt.Sprintf("%s@%d", r.rule.Rule.Domain, r.rule.Rule.Version))
	}
	if r.needsPasskey() {
		facts = append(facts, "passkey", "only the console can confirm this; open it with `deliberd console`")
	}
	if r.Kind == string(acp.KindRespond) {
		facts = append(facts, "note", "A challenge counts towards the quorum, so it can end the wait with an approval if the endorsements weigh more.")
	}
	if r.Kind == string(agora.KindAcknowledge) {
		return append(facts, "emergency", "declared by "+r.rule.DeclaredBy, "because", r.rule.Reason)
	}
	if r.panel == nil {
		return facts
	}
	for _, g := range r.panel.Groups {
		approved := cli.Yes(len(g.ApprovedBy) > 0, "; approved by "+strings.Join(g.ApprovedBy, ", "))
		facts = append(facts, "needs", fmt.Sprintf("%d of %s%s", g.Need, strings.Join(g.Members, ", "), approved))
	}
	return append(facts, "needs", cli.Yes(r.panel.Operators > 1, fmt.Sprintf("approvers of %d different operators", r.panel.Operators)))
}
