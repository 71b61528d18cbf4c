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
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// shownRequest is a request of inbox --show, for --json.
type shownRequest struct {
	Kind    string          `json:"kind"`
	Subject string          `json:"subject"`
	Action  json.RawMessage `json:"action,omitempty"`
	Call    string          `json:"call,omitempty"` // the value of --call that names Action
	Command string          `json:"command,omitempty"`
	Answers []givenAnswer   `json:"answers,omitempty"`

	Amendment *deliberatic.AmendmentContext `json:"amendment,omitempty"`
}

func (a *app) showRequests(ctx context.Context, c *client.Client) error {
	asks, _, err := c.Inbox(ctx, 0, "")
	if err != nil {
		return err
	}
	var requests []request
	shown := []shownRequest{}
	for _, ask := range asks {
		r, err := readRequest(ctx, c, ask)
		if err != nil {
			return err
		}
		requests = append(requests, r)
		shown = append(shown, shownRequest{ask.Kind, r.Subject, r.action, r.seen.flag(), r.approvingCommand(c.Me().ID), r.answers, r.amendment})
	}
	return a.Show(map[string]any{"requests": shown, "omitted": inbox.Omitted(asks)}, func(w io.Writer) {
		if len(requests) == 0 {
			fmt.Fprintln(w, "nothing is asked")
		}
		for i, r := range requests {
			r.print(w)
			if command := shown[i].Command; command != "" {
				fmt.Fprintf(w, "To approve exactly this:\n  %s\n", toolcall.Escape(command))
			}
		}
		printOmitted(a.Err, asks)
	})
}

// approvingCommand says yes to the request as it is printed. It is empty if no one command does.
// It is the protocol's own command, which fails if the request has changed its kind since, as by an escalation.
func (r request) approvingCommand(me string) string {
	var words []string
	reason := "--reason"
	switch allowing := slices.IndexFunc(r.round.Positions, func(p deliberatic.PositionSummary) bool { return r.allows(p.ID) }); {
	case strings.HasPrefix(r.Subject, "-"): // it would be read as a flag
		return ""
	case r.needsPasskey():
		return ""
	case r.Kind == string(agora.KindVote):
		words = []string{"agora", "vote", r.Subject, "yes"}
	case r.Kind == string(acp.KindRespond):
		words = []string{"acp", "respond", r.Subject, "endorse", "--confidence", "1"}
	case r.Kind == string(acp.KindResolve) && !r.futile:
		words, reason = []string{"acp", "resolve", r.Subject, "approve"}, "--note"
	case r.Kind == string(deliberatic.KindConfirm) && r.allows(r.round.Winner):
		words = []string{"round", "confirm", r.Subject, "--winner", r.round.Winner}
	case r.Kind == string(deliberatic.KindReview) && allowing >= 0:
		words = []string{"round", "review", r.Subject, "--winner", r.round.Positions[allowing].ID}
	default:
		return ""
	}
	for i, word := range words {
		words[i] = agentcall.Quote(word)
	}
	return "deliberd " + strings.Join(words, " ") + cli.Yes(r.seen != seen{}, " --call "+r.seen.flag()) +
		" --as " + agentcall.Quote(me) + cli.Yes(r.rule.needsReason(), " "+reason+" REASON")
}
