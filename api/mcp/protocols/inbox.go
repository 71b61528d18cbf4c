package protocols

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
	"github.com/deliberd/deliberd/registry"
)

const (
	inboxMethod = "agent.inbox"
	usualAsks   = 20 // as the tag of inboxParams.Limit says
	howToAnswer = "To answer an ask, call its tool with its arguments and your own answer added."
)

func addCommon(s *mcp.Server) {
	addRead(s, declaredTool(inboxMethod, "List what you are asked now, each with the tool that answers it, or wait until you are asked.",
		schemaOf[inboxParams](schema.In), schemaOf[inboxResult](schema.Out)), inboxReader{s}.read)
	addRead(s, newTool("agent_whoami", "Show who you are in the cluster: your id, the domains in which you hold grants, and your quota.",
		schemaOf[struct{}](schema.In), schemaOf[registry.View](schema.Out)), whoami)
	for _, q := range registry.New().Queries() {
		if toolOf()[q.Name] != "" {
			addQuery(s, q)
		}
	}
}

func whoami(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error) {
	if _, err := machine.Decode[struct{}](arguments); err != nil {
		return nil, err
	}
	me, err := client.Query(ctx, p.Client, registry.QueryGet, registry.GetParams{ID: p.Client.Me().ID})
	if err != nil {
		return nil, err
	}
	return merge(me)
}

type inboxParams struct {
	WaitMS  int64  `json:"wait_ms,omitempty" minimum:"0" maximum:"50000" doc:"Wait up to so many milliseconds until you are asked anything."`
	Version string `json:"version,omitempty" is:"sha256" doc:"The version in the last response. The call waits until the inbox differs from it."`
	Limit   int    `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"At most this many requests, 20 by default."`
}

type inboxResult struct {
	Summary string `json:"summary"`
	Asks    []ask  `json:"asks"`
	Total   int    `json:"total" doc:"Number of pending requests, including those beyond the limit."`
	Omitted int    `json:"omitted"`
	Version string `json:"version"`
}

// ask is a [machine.Ask] in terms of tools.
type ask struct {
	Call      *machine.ToolCall `json:"call,omitempty" doc:"The tool call that is decided, if it is one."`
	Ask       string            `json:"ask"`
	From      string            `json:"from,omitempty" doc:"The requester."`
	Subject   string            `json:"subject"`
	Title     string            `json:"title"`
	Deadline  machine.Stamp     `json:"deadline_ms,omitempty"`
	Tool      string            `json:"tool,omitempty" doc:"The tool that answers it."`
	Arguments map[string]any    `json:"arguments,omitempty" doc:"Those of the tool that are known already."`
	Hint      string            `json:"hint,omitempty"`
	Context   any               `json:"context,omitempty" doc:"What one needs to know to answer."`
}

type inboxReader struct{ server *mcp.Server }

func (r inboxReader) read(ctx context.Context, p *mcp.Participant, arguments json.RawMessage) (object, error) {
	params, err := machine.Decode[inboxParams](arguments)
	if err != nil {
		return nil, err
	}
	asks, version, err := p.Client.Inbox(ctx, time.Duration(params.WaitMS)*time.Millisecond, params.Version)
	if err != nil {
		return nil, err
	}
	shown := inbox.Keep(asks, inbox.Turns(asks)[:min(len(asks), cmp.Or(params.Limit, usualAsks))])
	box := inboxResult{Asks: explainAsks(shown), Total: len(asks) + inbox.Omitted(asks), Omitted: inbox.Omitted(shown), Version: version}
	box.Summary = fmt.Sprintf("You are %s. Asks shown: %d of %d. %s", p.Client.Me().ID, len(box.Asks), box.Total, howToAnswer)
	for i, a := range box.Asks {
		if set, _, _ := strings.Cut(a.Tool, "_"); a.Tool != "" && !r.server.Chosen(p, a.Tool) {
			box.Asks[i].Hint = "This tool is switched off. Ask the user to add the tool set " + set + " to this server's settings."
		}
		if a.Call != nil && i < usualAsks {
			box.Summary += fmt.Sprintf("\n- %s decides the tool call %s, from %s", a.Subject, a.Call.Summary, a.Call.By)
		}
	}
	if box.Total == 0 {
		box.Summary = fmt.Sprintf(`You are %s, and are asked nothing now. To wait for an ask, call agent_inbox with {"wait_ms": %d}.`, p.Client.Me().ID, maxWaitMS)
	}
	return merge(box)
}

// hints name the other ways to answer, by the kind of action that is asked for.
var hints = map[string]string{
	string(deliberatic.KindPosition): "Or call deliberatic_support or deliberatic_challenge on another's position. Call deliberatic_done when you have no more to say.",
	string(deliberatic.KindDone):     "Before that you can answer others with deliberatic_challenge or deliberatic_support.",
	string(deliberatic.KindEvidence): "Call deliberatic_done when you have no more evidence.",
	string(deliberatic.KindCheck):    "Do not guess a finding or its hash: `deliberd round check ROUND FILE` computes and signs them.",
	string(deliberatic.KindMeasure):  "Give only a result that you have measured. Omit answer if it is inconclusive.",
	string(deliberatic.KindOutcome):  "This approves nothing. Report only an answer that has proved right since the round ended.",
	string(bounce.KindPass):          "bounce_get gives the prompt with the document.",
}

// takes reports whether a kind of action is this protocol's.
func (pr protocol) takes(kind string) bool { return strings.HasPrefix(kind, pr.Name()+".") }

func explainAsks(asks []machine.Ask) []ask {
	out := make([]ask, len(asks))
	for i, a := range asks {
		out[i] = ask{Call: a.Call, Ask: a.Ask, From: a.From, Subject: a.Subject, Title: a.Title, Deadline: a.Deadline, Tool: toolOf()[a.Kind], Arguments: knownArguments(a), Hint: hints[a.Kind], Context: a.Context}
		if out[i].Tool == "" {
			out[i].Hint = "No tool answers this. Tell the user, who answers with `deliberd call " + a.Kind + "`."
		}
		if known, _ := a.Context.(map[string]any); needsPasskey(known) {
			out[i].Hint = "Agreeing to this needs the user's passkey, as does any answer of a pinned member. Tell the user to open `deliberd console`."
		}
	}
	return out
}

// needsPasskey reads the context of a vote or a veto, of a change of a record, or of an acknowledgement.
func needsPasskey(context map[string]any) bool {
	return context["needsPasskey"] == true || context["passkey"] == true || context["passkeys"] != nil
}

// knownArguments say what an ask is about. They never hold the answer.
func knownArguments(a machine.Ask) map[string]any {
	known, _ := a.Context.(map[string]any)
	switch a.Kind {
	case string(deliberatic.KindAmend):
		return nil
	case string(bounce.KindPass):
		return map[string]any{"run": a.Subject, "previous": known["previous"]}
	case string(deliberatic.KindVote):
		return map[string]any{"version": known["version"]}
	case string(deliberatic.KindConfirm):
		return map[string]any{"round": a.Subject, "winner": known["winner"], "outcome_hash": known["outcome_hash"]}
	}
	for _, pr := range protocols {
		if pr.takes(a.Kind) {
			return map[string]any{pr.subject: a.Subject}
		}
	}
	return nil
}
