package decidecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
)

const approveHelp = `Show a request that waits for you, such as a tool call, and approve it, whichever protocol
holds it. ID is printed by exec, the gate and the SDKs, and "deliberd inbox" lists it as
SUBJECT. Your approval signs the call that is shown, so it counts for no other.

In a terminal, the command asks before it signs, unless you add --yes. If it cannot ask
because of a redirection, it needs --yes. A script without a terminal is not asked, except
that an operator must add --yes there. Afterwards the command says whether the request is
approved, or what it still waits for. "deliberd reject" says no.

Without a configured cluster, it uses the local node of "gate init" and "hook install".

`

const rejectHelp = `Show a request that waits for you, such as a tool call, and reject it, whichever protocol
holds it. The requester gets your reason, except in the confirmation of a Deliberatic round.

A vote continues after your no if the others can still approve. A no replaces your earlier
vote while the round is open. If you may veto the request, and have voted or cannot vote,
this command vetoes it; after your no, it does so only when you confirm that in a terminal.

It takes the same IDs as "deliberd approve", and likewise asks first in a terminal.`

// ApproveCommands returns approve and reject. changes is the operators' approve command: it is extended
// to requests, and keeps whatever names a change of the cluster.
func ApproveCommands(shared *cli.App, changes *cobra.Command) []*cobra.Command {
	a := &app{shared}
	return cli.InGroup(cli.GroupDecide, a.OrLocal(a.approveCommand(changes)), a.OrLocal(a.rejectCommand()))
}

func (a *app) approveCommand(cmd *cobra.Command) *cobra.Command {
	r := &reply{app: a, approves: true}
	cmd.Use, cmd.Short = "approve [ID]", "Show a waiting call and approve it, or approve an operator's change"
	cmd.Long = approveHelp + cmd.Long
	cmd.Example = "  deliberd approve ada/01JD0000000000000000000000 --as kim\n" + cmd.Example
	r.flags(cmd)
	dryRun := cmd.Flags().Lookup("dry-run")
	dryRun.Usage = "send nothing, and show the request, or what the change would do to f, operators, devices and webhooks"
	approveChange := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if len(given) == 0 {
			if err := approveChange(cmd, given); err != nil {
				return err
			}
			a.noteWaitingCalls(cmd)
			return nil
		}
		if !a.Unsigned { // only the removal of a voter is approved while nothing is attested
			r.dryRun = dryRun.Value.String() == "true"
			err := r.run(cmd, given[0])
			if both, ok := errors.AsType[namesBoth](err); ok {
				err = r.confirmChange(cmd.Context(), both.change)
			}
			if !errors.Is(err, errNamesChange) {
				return err
			}
		}
		if meansRequest(cmd) {
			return &cli.UsageError{
				Message: fmt.Sprintf("--yes, --call and --reason are for a request, and none with the ID %q waits for you", given[0]),
				Fix:     "if it is a change of the cluster, review it with --dry-run, and approve it without these flags",
			}
		}
		return approveChange(cmd, given)
	}
	return cmd
}

// ChangesComeFirst reports whether an ID that fits both a pending change and a request means the change. That holds in
// a script that gives approve no flag for requests, so that no requester can make an operator's script fail.
func ChangesComeFirst(a *cli.App, cmd *cobra.Command) bool {
	return cmd.Name() == "approve" && !a.Attended() && !meansRequest(cmd)
}

func meansRequest(cmd *cobra.Command) bool {
	return slices.ContainsFunc([]string{"yes", "call", "reason"}, cmd.Flags().Changed)
}

func (a *app) rejectCommand() *cobra.Command {
	r := &reply{app: a}
	cmd := &cobra.Command{
		Use:     "reject ID",
		Short:   "Show a waiting call and reject it, with a reason",
		Long:    rejectHelp,
		Example: `  deliberd reject ada/01JD0000000000000000000000 --reason "not on a Friday" --as kim`,
		Args:    cli.Args("ID"),
		RunE:    func(cmd *cobra.Command, given []string) error { return r.run(cmd, given[0]) },
	}
	r.flags(cmd)
	cmd.Flags().BoolVar(&r.dryRun, "dry-run", false, "show the request, and send nothing")
	return cmd
}

// noteWaitingCalls keeps a list of the operators' changes from suggesting that nothing else waits.
func (a *app) noteWaitingCalls(cmd *cobra.Command) {
	if a.JSON {
		return
	}
	var asks []client.Ask
	_ = a.Call(cmd, func(ctx context.Context, c *client.Client) (err error) { // the list is complete without the note
		asks, _, err = c.Inbox(ctx, 0, "", client.Stale())
		return err
	})
	calls := map[string]bool{}
	for _, ask := range asks {
		if ask.Call != nil {
			calls[ask.Subject] = true
		}
	}
	if len(calls) > 0 {
		fmt.Fprintf(a.Err, "note: this list has only operators' changes; `deliberd inbox` has %s for you\n",
			cli.Counted(len(calls), "tool call"))
	}
}

// reply is one run of approve or reject. It shows and answers a request with the inbox's own code.
type reply struct {
	*app
	approves bool

	reason, call string
	yes, dryRun  bool
	expected     seen // what --call names
}

func (p *reply) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&p.reason, "reason", "", "why, for the requester and the other approvers")
	f.StringVar(&p.call, "call", "",
		"answer only if the request is this call: a JSON object, @FILE, or the field call of --dry-run")
	f.BoolVar(&p.yes, "yes", false, "answer the request without asking")
}

// previewedReply is the result of --dry-run, for --json.
type previewedReply struct {
	Subject string          `json:"subject"`
	Kind    string          `json:"kind"` // of the request
	Answer  string          `json:"answer"`
	Action  json.RawMessage `json:"action,omitempty"`
	Call    string          `json:"call,omitempty"` // the value of --call that names Action
	Answers []givenAnswer   `json:"answers,omitempty"`
}

// sentReply is the result of an answer, for --json.
type sentReply struct {
	client.Answer
	previewedReply
	progress
}

func (p *reply) run(cmd *cobra.Command, id string) (err error) {
	if cmd.Flags().Changed("call") { // an empty value is refused, because a script's variable may be unset
		if p.expected, err = p.readSeen(p.call); err != nil {
			return err
		}
	}
	c, err := p.DialToWrite()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	asking := p.Attended() && !p.yes
	r, chosen, err := p.prepare(ctx, finder{c, cli.Stale(cmd), ChangesComeFirst(p.App, cmd), meansRequest(cmd)}, id, asking)
	if err != nil {
		return cli.OrStale(err, cli.Stale(cmd))
	}
	preview := previewedReply{r.Subject, r.Kind, chosen.label, r.action, r.seen.flag(), r.answers}
	if p.dryRun {
		return p.Show(preview, r.print)
	}
	d := &dialogue{app: p.app, client: c, screen: p.Err, keepsCall: cmd.Flags().Changed("call")}
	if asking {
		d.lines = linesOf(ctx, p.In)
		if err := p.confirm(ctx, d, &r, chosen); errors.Is(err, errQuit) {
			return p.nothingSent(ctx)
		} else if err != nil {
			return err
		}
	} else if !p.JSONErrors() {
		r.print(p.Err)
	}
	if err := p.send(ctx, d, r, chosen, preview); err != nil {
		return err
	}
	if asking && chosen.approves && r.Call != nil && r.Call.Caller != "" {
		fmt.Fprintln(d.screen, d.fate(ctx, r))
	}
	return nil
}

// prepare reads the request, and refuses whatever can be refused before it is shown.
func (p *reply) prepare(ctx context.Context, f finder, id string, asking bool) (request, choice, error) {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	r, chosen, err := f.find(ctx, id, p.approves)
	stronger := r.strongerThanBefore(f.client.Me().ID, p.approves)
	switch {
	case err != nil:
	case !r.seen.matches(p.expected):
		err = machine.Refuse(approval.CodeOtherCall, "read the request again with --dry-run",
			"%s is not the call that --call names", r.Subject)
	case asking || p.dryRun:
	case !p.yes && (cli.IsTerminal(p.In) || cli.IsTerminal(p.Err)): // a person may expect the question, or have piped a no
		err = &cli.UsageError{
			Message: "this command cannot ask you, because its input or its standard error is redirected",
			Fix:     "run it without the redirection; or review the request with --dry-run, and add --yes",
		}
	case stronger != "":
		err = machine.Refuse(CodeAlreadyAnswered, "to decide it alone, answer in a terminal without --yes, or use `"+stronger+"`",
			"%s has already given this answer to %s", f.client.Me().ID, r.Subject)
	case chosen.reason == needsReason && p.reason == "":
		err = &cli.UsageError{Message: "this answer to " + r.Subject + " needs a reason", Fix: "add --reason"}
	case p.approves && !p.yes:
		err = f.refuseOperatorsScript(ctx, r.Subject)
	}
	return r, chosen, err
}

// confirm shows the request and asks. It returns errQuit unless the person agrees.
func (p *reply) confirm(ctx context.Context, d *dialogue, r *request, chosen choice) error {
	if err := d.dropTypedAhead(ctx); err != nil {
		return err
	}
	r.print(d.screen)
	question := "Reject this? [y/N] "
	if p.approves {
		question = "Approve this? [y/N] "
	}
	if chosen.label == vetoLabel {
		question = "Veto this? [y/N] "
	}
	if r.Kind == string(acp.KindResolve) {
		question = "Your answer decides alone. " + question
	}
	for objected := true; objected; {
		line, err := d.prompt(ctx, question)
		if agreed, _ := input.Bool(line); err != nil || !agreed {
			return errQuit
		}
		if !p.approves || r.Call == nil {
			break
		}
		if objected, err = d.objectedMeanwhile(ctx, r); err != nil {
			return err
		}
	}
	var err error
	if p.reason == "" && (!p.approves || chosen.reason == needsReason) {
		p.reason, err = d.askReason(ctx, chosen)
	}
	return err
}

// confirmChange asks a person who may have meant a request with the change's ID. It returns errNamesChange if they agree.
func (p *reply) confirmChange(ctx context.Context, change membership.Change) error {
	fmt.Fprintf(p.Err, "%s is the ID of both a request and a change of the cluster: %s %s.\n",
		change.Change, cli.Cell(change.What), cli.Cell(change.Subject))
	fmt.Fprintln(p.Err, "If you mean the request, answer it in `deliberd inbox`.")
	if p.dryRun {
		return errNamesChange
	}
	line, err := p.Prompt(ctx, "Approve the change of the cluster? [y/N] ")
	if agreed, _ := input.Bool(line); err != nil || !agreed {
		return p.nothingSent(ctx)
	}
	return errNamesChange
}

// nothingSent ends the command after a no to its question. A Ctrl-C also ends the loop or script around it.
func (p *reply) nothingSent(ctx context.Context) error {
	fmt.Fprintln(p.Err, "nothing was sent")
	if ctx.Err() != nil {
		interrupt.RaiseAtExit()
	}
	return cli.Exit(cli.ExitRefused)
}

func (p *reply) send(ctx context.Context, d *dialogue, r request, chosen choice, preview previewedReply) error {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	if p.reason != "" && reflect.DeepEqual(chosen.body(p.reason), chosen.body("")) {
		p.Warn("this kind of answer has no reason, so yours is not recorded")
	}
	if p.JSONErrors() {
		d.screen = io.Discard
	}
	var answer client.Answer
	var err error
	if !p.approves && r.Kind == string(deliberatic.KindConfirm) && !r.allows(r.round.Winner) {
		chosen, answer, err = d.confirmDenial(ctx, r, chosen)
		preview.Answer = chosen.label
	} else {
		answer, err = d.submit(ctx, r, chosen, p.reason)
	}
	if err != nil {
		return err
	}
	now := progressAfter(ctx, d.client, r, chosen, answer)
	if !p.approves && now.Status == statusWaiting && slices.Contains(now.vetoers, d.client.Me().ID) && chosen.label != vetoLabel {
		fmt.Fprintln(d.screen, "note: your no is a vote, and the others can still approve; `deliberd agora veto` ends the round")
	}
	return p.Show(sentReply{answer, preview, now}, func(w io.Writer) {
		// One write, because the command that this answer releases may print at the same time.
		fmt.Fprintf(w, "Recorded: %s. %s %s.\n", chosen.label, toolcall.Escape(r.Subject), cli.Cell(now.Summary))
	})
}

// refuseOperatorsScript keeps a script that approves changes of the cluster from approving a request.
// A proposer can give its request the ID of a change, and once that has ended nothing tells the two apart.
func (f finder) refuseOperatorsScript(ctx context.Context, subject string) error {
	if operator, err := f.isOperator(ctx); err != nil || !operator {
		return err
	}
	return &cli.UsageError{
		Message: subject + " is a request and no change of the cluster, and there is no terminal to ask in",
		Fix:     "review it with --dry-run, then add --yes",
	}
}

func (f finder) isOperator(ctx context.Context) (bool, error) {
	me, err := client.Query(ctx, f.client, registry.QueryGet, registry.GetParams{ID: f.client.Me().ID}, f.options...)
	return me.Kind == machine.Operator, err
}
