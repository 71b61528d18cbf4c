package clustercmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/shortid"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

const forCalls = "approve a tool call with `deliberd inbox`, or in the console"

// approvingWords is the last argument with which the command for a kind of action approves.
var approvingWords = map[string]string{
	string(agora.KindVote):  "yes",
	string(acp.KindRespond): "endorse",
	string(acp.KindResolve): "approve",
}

// orWaitingCall helps a user who has given approve the ID of a tool call. The error keeps its code.
func (a *app) orWaitingCall(cmd *cobra.Command, id string, err error) error {
	e := a.DescribeTyped(err)
	if !slices.Contains([]string{machine.CodeMalformed, machine.CodeNotFound, machine.CodeNotAuthorized, client.CodeNoIdentity}, e.Code) {
		return err
	}
	subject, kind, as := id, "", "APPROVER"
	if ask, ok := a.inInbox(cmd, id); ok {
		subject, kind, as = ask.Subject, ask.Kind, a.Cfg.As
	} else if strings.Contains(id, "/") { // only an Agora round has such an ID
		kind = string(agora.KindVote)
	} else {
		return cli.Advise(err, "%s", strings.TrimPrefix(e.Fix+"; this command is for operators' changes: "+forCalls, "; "))
	}
	e.Message = fmt.Sprintf("%s is not an operator's change to the cluster, and this command approves nothing else", subject)
	e.Fix = forCalls
	if word, ok := approvingWords[kind]; ok {
		e.Fix = fmt.Sprintf("`%s %s` approves it; `deliberd inbox` shows it first", a.Commands[kind], agentcall.Quote(subject, word, "--as", as))
	}
	return e
}

// inInbox finds the request with a whole or short ID among those that wait for the caller.
func (a *app) inInbox(cmd *cobra.Command, id string) (client.Ask, bool) {
	var inbox []client.Ask
	_ = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) { // without it, the advice is only less exact
		inbox, _, err = c.Inbox(ctx, 0, "")
		return err
	})
	whole, _ := shortid.Complete(id, cli.IDsOf(inbox, func(ask client.Ask) string { return ask.Subject })) // empty if ambiguous
	at := slices.IndexFunc(inbox, func(ask client.Ask) bool { return ask.Subject == whole })
	if at < 0 {
		return client.Ask{}, false
	}
	return inbox[at], true
}
