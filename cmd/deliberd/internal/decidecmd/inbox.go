package decidecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/rules/inbox"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// forwardWait is how long the inbox waits to see a gate act on an approval.
const forwardWait = 5 * time.Second

// releaseWait lets the calls that a new standing approval releases leave the inbox before the next is shown.
const releaseWait = 500 * time.Millisecond

func (a *app) inboxCommand() *cobra.Command {
	cmd := a.agentInbox()
	list := cmd.RunE
	cmd.Annotations = map[string]string{cli.MethodNote: string(takeover.KindAllow)} // for agent.inbox, advice names the command that never asks
	cmd.Short = "Answer the requests that await your response, such as tool calls at a gate"
	cmd.Long = `In a terminal, show each request that awaits your response and ask for your answer.
The command then waits for new requests, until you enter q or interrupt it. Control,
invisible and direction-changing characters are shown as \uXXXX.

Outside a terminal, or with --json, --wait, --follow or --stale, it prints the same
list as "agent inbox". "deliberd approve ID" and "deliberd reject ID" answer one request.

With --show, it prints each request in full, with the command that approves exactly
what it has printed, and asks nothing.

For a tool call, l first shows which calls are like it, and allows them, or fewer,
for a time.

Without a configured cluster, it uses the team that this account has joined, or the local node.`
	cmd.Example = "  deliberd inbox\n  deliberd inbox --show --as kim\n  deliberd inbox --as kim --wait 1m --json"
	show := cmd.Flags().Bool("show", false, "print each request in full, with the command that approves it")
	cmd.RunE = func(cmd *cobra.Command, given []string) error {
		if console := a.TeamsConsole(); console != "" {
			a.Warn("this is the inbox of the laptop's agent; your own is in the console, at " + console)
		}
		lists := slices.ContainsFunc([]string{"wait", "follow", "stale"}, cmd.Flags().Changed)
		switch {
		case *show && lists:
			return cli.Usage("--show excludes --wait, --follow and --stale")
		case *show:
			return a.Call(cmd, a.showRequests)
		case a.JSON || lists || !cli.IsTerminal(a.In) || !cli.IsTerminal(a.Out):
			return list(cmd, given)
		}
		return AnswerInbox(cmd.Context(), a.App)
	}
	return cmd
}

// dialogue is a person answering an inbox.
type dialogue struct {
	app     *app
	client  *client.Client
	screen  io.Writer
	lines   <-chan string
	passed  map[string]bool // rows that are skipped or answered, by rowOf
	omitted int             // as last printed
}

var errQuit = errors.New("the person has left")

func rowOf(ask client.Ask) string { return ask.Kind + " " + ask.Subject }

func AnswerInbox(ctx context.Context, shared *cli.App) error {
	a := &app{shared}
	c, err := a.DialToWrite()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	d := &dialogue{app: a, client: c, screen: a.Out, lines: linesOf(ctx, a.In), passed: map[string]bool{}}
	for err == nil {
		var ask client.Ask
		if ask, err = d.next(ctx); err == nil {
			d.passed[rowOf(ask)] = true
			err = d.answer(ctx, ask)
		}
	}
	if errors.Is(err, errQuit) || ctx.Err() != nil {
		return nil
	}
	return err
}

func linesOf(ctx context.Context, in io.Reader) <-chan string {
	lines := make(chan string, 64)
	go func() {
		defer close(lines)
		for typed := input.NewLines(in, input.MaxTyped); ; {
			line, err := typed.Next()
			if err != nil {
				return
			}
			select {
			case lines <- strings.TrimSpace(string(line)):
			case <-ctx.Done():
				return
			}
		}
	}()
	return lines
}

// next waits for a row that the person has not seen. The proposers take turns.
func (d *dialogue) next(ctx context.Context) (client.Ask, error) {
	for wait, version := time.Duration(0), ""; ; wait = time.Minute {
		var asks []client.Ask
		err := d.ignoringInput(ctx, func(ctx context.Context) (err error) {
			ctx, cancel := context.WithTimeout(ctx, d.app.Timeout+wait)
			defer cancel()
			asks, version, err = d.client.Inbox(ctx, wait, version)
			return err
		})
		if err != nil {
			return client.Ask{}, err
		}
		present := map[string]bool{} // a row that has left and returns is a new question
		for _, ask := range asks {
			present[rowOf(ask)] = d.passed[rowOf(ask)]
		}
		d.passed = present
		if n := inbox.Omitted(asks); n != d.omitted {
			d.omitted = n
			printOmitted(d.screen, asks)
		}
		for _, i := range inbox.Turns(asks) {
			if !d.passed[rowOf(asks[i])] {
				return asks[i], nil
			}
		}
		if wait == 0 {
			fmt.Fprintf(d.screen, "\nWaiting for requests to %s. Enter q to quit.\n", d.client.Me().ID)
		}
	}
}

// ignoringInput runs f and discards all that is typed meanwhile or before, except q: an
// answer must not count for a request that was not on the screen.
func (d *dialogue) ignoringInput(ctx context.Context, f func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- f(ctx) }()
	for {
		select {
		case line, open := <-d.lines:
			if !open || line == "q" {
				cancel()
				<-done
				return errQuit
			}
		case err := <-done:
			if len(d.lines) == 0 {
				return err
			}
			done <- err
		}
	}
}

// dropTypedAhead discards what has been typed so far.
func (d *dialogue) dropTypedAhead(ctx context.Context) error {
	d.app.DropTypedAhead()
	return d.ignoringInput(ctx, func(context.Context) error { return nil })
}

func (d *dialogue) prompt(ctx context.Context, text string) (string, error) {
	fmt.Fprint(d.screen, text)
	select {
	case line, open := <-d.lines:
		if open {
			return line, nil
		}
	case <-ctx.Done():
	}
	fmt.Fprintln(d.screen)
	return "", errQuit
}

// answer shows one request and sends the person's answer. A refusal is shown and ends nothing.
func (d *dialogue) answer(ctx context.Context, ask client.Ask) error {
	var r request
	err := d.ignoringInput(ctx, func(ctx context.Context) (err error) {
		ctx, cancel := context.WithTimeout(ctx, d.app.Timeout)
		defer cancel()
		r, err = readRequest(ctx, d.client, ask)
		return err
	})
	if err == nil {
		d.app.DropTypedAhead()
		r.print(d.screen)
		err = d.choose(ctx, r)
	}
	if err != nil && !errors.Is(err, errQuit) && ctx.Err() == nil {
		e := d.app.DescribeTyped(err)
		fmt.Fprintf(d.screen, "Not answered: %s (%s). Try: %s\n", toolcall.Escape(e.Message), e.Code, toolcall.Escape(e.Fix))
		return nil
	}
	return err
}

func (d *dialogue) choose(ctx context.Context, r request) error {
	choices := r.choices()
	if len(choices) == 0 && (r.domain.reset != nil || r.needsPasskey() || r.reportingStep() != "") { // what was printed says it all
		return nil
	}
	if len(choices) == 0 {
		fmt.Fprintf(d.screen, "Answer it in the console, or with `%s`.\n", cmp.Or(d.app.Commands[r.Kind], "deliberd call "+r.Kind))
		return nil
	}
	var menu []string
	for _, c := range choices {
		menu = append(menu, "["+c.key+"] "+c.label)
	}
	yes := slices.IndexFunc(choices, func(c choice) bool { return c.approves })
	offered := yes >= 0 && r.offer != nil
	if offered {
		menu = append(menu, "[l] allow calls like this")
	}
	for {
		key, err := d.prompt(ctx, strings.Join(append(menu, "[s] skip", "[q] quit"), "  ")+": ")
		i := slices.IndexFunc(choices, func(c choice) bool { return c.key == key })
		objected := false
		if r.Call != nil && (i >= 0 && choices[i].approves || key == "l" && offered) {
			objected, err = d.objectedMeanwhile(ctx, &r)
		}
		switch {
		case err != nil, key == "q":
			return errQuit
		case objected:
			continue
		case key == "s":
			return nil
		case key == "l" && offered:
			if accepted, err := d.accept(ctx, r); err != nil {
				return err
			} else if accepted {
				defer time.Sleep(releaseWait)
				return d.unlessSent(ctx, r.offer.Standing, d.send(ctx, r, choices[yes]))
			}
		case i >= 0:
			return d.send(ctx, r, choices[i])
		}
	}
}

func (d *dialogue) askReason(ctx context.Context, c choice) (reason string, err error) {
	for asks := c.reason != noReason; asks; asks = c.reason == needsReason && reason == "" {
		if reason, err = d.prompt(ctx, "Reason"+cli.Yes(c.reason != needsReason, " (optional)")+": "); err != nil {
			return "", err
		}
	}
	return reason, nil
}

// submit signs and sends a choice, which names the call that r prints.
func (d *dialogue) submit(ctx context.Context, r request, c choice, reason string) (client.Answer, error) {
	body := c.body(reason)
	answer, err := d.client.Do(ctx, r.kindOf(body), body)
	if position, ok := body.(deliberatic.PositionBody); ok && client.CodeOf(err) == deliberatic.CodeSameAnswer {
		return d.supportSameAnswer(ctx, position)
	}
	return answer, err
}

func (d *dialogue) send(ctx context.Context, r request, c choice) error {
	reason, err := d.askReason(ctx, c)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.app.Timeout)
	defer cancel()
	if _, err := d.submit(ctx, r, c, reason); err != nil {
		return err
	}
	fmt.Fprintf(d.screen, "Recorded: %s.", c.label)
	if c.approves && r.Call != nil && r.Call.Caller != "" {
		fmt.Fprint(d.screen, " "+d.fate(ctx, r))
	}
	fmt.Fprintln(d.screen)
	if r.panel != nil {
		cli.Facts(d.screen, "missing", missingNow(ctx, d.client, r.Subject))
	}
	return nil
}

// fate says what an approval has led to. A gate that has crashed still counts as waiting,
// so only its consuming the approval shows that somebody was there.
func (d *dialogue) fate(ctx context.Context, r request) string {
	later := "it runs if the client retries " + by(r.Deadline) + "."
	for end := time.Now().Add(forwardWait); ; time.Sleep(100 * time.Millisecond) {
		status, err := client.Query(ctx, d.client, takeover.QueryGet, takeover.GetParams{Gate: r.Call.By, Subject: r.Subject})
		switch {
		case err != nil:
			return "The state of the call is not known: " + cli.Describe(err).Message
		case status.State == takeover.Forwarded:
			return "The gate has taken the approval and forwards the call."
		case status.State == takeover.Refused:
			return "The call was not approved."
		case status.State == takeover.Away:
			return "Nobody is waiting for the call; once it is approved, " + later
		case r.decidesAlone() && time.Now().After(end):
			return "No gate has taken the approval; " + later
		case !r.decidesAlone() && time.Until(end) < forwardWait*3/4:
			return "The call is still waiting."
		}
	}
}
