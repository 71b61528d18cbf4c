package decidecmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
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
		shown = append(shown, shownRequest{ask.Kind, r.Subject, r.action, r.seen.flag(), r.approvingCommand(c.Me().ID), r.answers})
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
func (r request) approvingCommand(me string) string {
	chosen, _ := r.choiceTo(true)
	if !chosen.approves || !namesTheCall(r.Kind) || strings.HasPrefix(r.Subject, "-") { // that would be read as a flag
		return ""
	}
	return "deliberd approve " + agentcall.Quote(r.Subject) + cli.Yes(r.seen != seen{}, " --call "+r.seen.flag()) +
		" --yes --as " + agentcall.Quote(me) + cli.Yes(r.rule.needsReason(), " --reason REASON")
}
