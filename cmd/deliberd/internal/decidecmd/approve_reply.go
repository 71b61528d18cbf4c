package decidecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// reply is one run of approve or reject. It shows and answers a request with the inbox's own code.
type reply struct {
	app      *app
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
		if p.expected, err = p.app.readSeen(p.call); err != nil {
			return err
		}
	}
	c, err := p.app.DialToWrite()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	asking := p.app.Attended() && !p.yes
	r, chosen, err := p.prepare(ctx, finder{c, cli.Stale(cmd)}, id, asking)
	if err != nil && !p.approves && !p.dryRun && p.call == "" && (asking || p.yes) {
		return p.app.orRetract(cmd, id, err)
	} else if err != nil {
		if !p.approves {
			err = p.app.adviseRetraction(ctx, c, id, err)
		}
		return err
	}
	preview := previewedReply{r.Subject, r.Kind, chosen.label, r.action, r.seen.flag(), r.answers}
	if p.dryRun {
		return p.app.Show(preview, r.print)
	}
	d := &dialogue{app: p.app, client: c, screen: p.app.Err}
	if asking {
		p.app.DropTypedAhead()
		d.lines = linesOf(ctx, p.app.In)
		if err := p.confirm(ctx, d, &r, chosen); errors.Is(err, errQuit) {
			return p.nothingSent(ctx)
		} else if err != nil {
			return err
		}
	} else if !p.app.JSONErrors() {
		r.print(p.app.Err)
	}
	if !asking && !p.yes { // the command line may have been written, or allowed by a policy, for changes of the cluster
		return &cli.UsageError{
			Message: "nothing was sent, because this command can ask only if its input and its standard error are a terminal",
			Fix:     "if you are the approver and have read the request, add --yes",
		}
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
	ctx, cancel := context.WithTimeout(ctx, p.app.Timeout)
	defer cancel()
	r, chosen, err := f.find(ctx, id, p.approves)
	stronger := r.strongerThanBefore(f.client.Me().ID, p.approves)
	switch {
	case err != nil:
	case !r.seen.matches(p.expected):
		err = machine.Refuse(approval.CodeOtherCall, "read the request again with --dry-run",
			"%s is not the call that --call names", r.Subject)
	case asking || p.dryRun:
	case stronger != "":
		err = machine.Refuse(CodeAlreadyAnswered, "to decide it alone, answer in a terminal without --yes, or use `"+stronger+"`",
			"%s has already given this answer to %s", f.client.Me().ID, r.Subject)
	case chosen.reason == needsReason && p.reason == "":
		err = &cli.UsageError{Message: "this answer to " + r.Subject + " needs a reason", Fix: "add --reason"}
	}
	return r, chosen, err
}

// confirm shows the request and asks. It returns errQuit unless the person agrees.
func (p *reply) confirm(ctx context.Context, d *dialogue, r *request, chosen choice) error {
	r.print(d.screen)
	question := "Reject this? [y/N] "
	if p.approves {
		question = "Approve this? [y/N] "
	}
	if chosen.label == vetoLabel {
		question = "Veto this? [y/N] "
	}
	if r.decidesAlone() {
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

// confirmChange asks a person who may have meant a request. It asks on the terminal even if standard error is
// redirected, because a refusal would let any requester fail an operator's command.
func (p *reply) confirmChange(ctx context.Context, typed string, change membership.Change) error {
	terminal := &cli.App{In: p.app.In, Err: p.app.Err}
	if !p.app.Attended() {
		if screen, err := os.OpenFile("/dev/tty", os.O_WRONLY, 0); err == nil {
			defer screen.Close()
			terminal.Err = io.MultiWriter(screen, p.app.Err)
		}
	}
	fmt.Fprintf(terminal.Err, "%s fits both a request and a change of the cluster: %s %s.\n",
		cli.Cell(typed), cli.Cell(change.What), cli.Cell(change.Subject))
	fmt.Fprintln(terminal.Err, "If you mean the request, answer it in `deliberd inbox`.")
	if p.dryRun {
		return nil
	}
	terminal.DropTypedAhead()
	verb := map[bool]string{true: "Approve", false: "Reject"}[p.approves]
	line, err := terminal.Prompt(ctx, verb+" the change of the cluster? [y/N] ")
	if agreed, _ := input.Bool(line); err != nil || !agreed {
		return p.nothingSent(ctx)
	}
	return nil
}

// nothingSent ends the command after a no to its question. A Ctrl-C also ends the loop or script around it.
func (p *reply) nothingSent(ctx context.Context) error {
	fmt.Fprintln(p.app.Err, "nothing was sent")
	if ctx.Err() != nil {
		interrupt.RaiseAtExit()
	}
	return cli.Exit(cli.ExitRefused)
}

func (p *reply) send(ctx context.Context, d *dialogue, r request, chosen choice, preview previewedReply) error {
	ctx, cancel := context.WithTimeout(ctx, p.app.Timeout)
	defer cancel()
	if p.reason != "" && reflect.DeepEqual(chosen.body(p.reason), chosen.body("")) {
		p.app.Warn("this kind of answer has no reason, so yours is not recorded")
	}
	if p.app.JSONErrors() {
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
	return p.app.Show(sentReply{answer, preview, now}, func(w io.Writer) {
		// One write, because the command that this answer releases may print at the same time.
		fmt.Fprintf(w, "Recorded: %s. %s %s.\n", chosen.label, toolcall.Escape(r.Subject), cli.Cell(now.Summary))
	})
}
