package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
)

const (
	exitBlock   = 2                // with a message on standard error, the one end that blocks in all three agents
	maxPayload  = 64 << 20         // bytes
	tidyingTime = 20 * time.Second // beyond --wait, to tell the approvers that nobody waits any more
)

func (a *app) hookRun() *cobra.Command {
	o, wait := &GateOptions{}, time.Duration(0)
	cmd := &cobra.Command{
		Use:   "run AGENT",
		Short: "Decide on one tool call; the agent runs this command, with the call on standard input",
		Long: `Decide on one tool call. The agent runs this command, with the call on standard input.

It exits with 0 only if the policy allows or defers the call, or its approvers have
approved it. Otherwise, also after any error, it exits with 2 and says why. It reads no
setting from the environment.`,
		Example:           "  deliberd hook run claude-code --wait 11m < call.json",
		Args:              cli.Args("AGENT"),
		Annotations:       map[string]string{cli.MethodNote: string(takeover.KindUse)},
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // a failure to load must block too
		RunE: func(cmd *cobra.Command, given []string) error {
			late := machine.Refuse(gate.CodeUndecided, "tell the user that the call needs approval in the deliberd console, and call again when they can answer", "no decision came within %s", wait)
			ctx, cancel := context.WithTimeoutCause(cmd.Context(), wait, late)
			defer cancel()
			var allow string
			ended := make(chan error, 1)
			go func() {
				var err error
				allow, err = a.decideHook(whileParentLives(ctx), cmd, o, given[0])
				ended <- err
			}()
			select {
			case err := <-ended:
				if err != nil {
					return a.block(err)
				}
				_, err = io.WriteString(a.Out, allow)
				return err
			case <-time.After(wait + min(wait, tidyingTime)): // a disk or the input hangs
				return a.block(late)
			}
		},
	}
	o.hookFlags(cmd)
	cmd.Flags().DurationVar(&wait, "wait", 50*time.Second, "deny the call after this time, which must be at least 30s below the agent's own limit for the hook")
	return cmd
}

// whileParentLives ends when the agent has killed the shell that has started the hook.
func whileParentLives(ctx context.Context) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func(parent int) {
		defer cancel()
		for ctx.Err() == nil && os.Getppid() == parent {
			time.Sleep(200 * time.Millisecond)
		}
	}(os.Getppid())
	return ctx
}

// block denies in both ways that the agents know, since a stray line of the user's shell voids the JSON.
func (a *app) block(err error) error {
	e := a.DescribeTyped(err)
	reason := fmt.Sprintf("deliberd did not let this call run: %s. What to do: %s. (%s)", strings.TrimSuffix(e.Message, "."), cmp.Or(e.Fix, "tell the user to run `deliberd hook status`"), e.Code)
	_ = json.NewEncoder(a.Out).Encode(map[string]string{"decision": "block", "reason": reason}) // the exit code blocks without it
	fmt.Fprintln(a.Err, reason)
	return cli.Exit(exitBlock)
}

// decideHook returns what to print for a call that may run.
func (a *app) decideHook(ctx context.Context, cmd *cobra.Command, o *GateOptions, name string) (allow string, err error) {
	agent, err := agentNamed(name)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(io.LimitReader(a.In, maxPayload))
	payload, unread := agentcall.ParsePayload(text)
	if err := cmp.Or(err, unread); err != nil {
		return "", err
	}
	for _, variable := range os.Environ() { // they are meant for the user's own commands
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "DELIBERD_") {
			_ = os.Unsetenv(name) // it exists
		}
	}
	if err := a.loadGuard(cmd, o); err != nil {
		return "", err
	}
	if err := a.openCache(o); err != nil {
		return "", err
	}
	return a.answerHook(ctx, o, agent, payload)
}

// guard decides on one call under the policy.
func (a *app) guard(ctx context.Context, o *GateOptions, call agentcall.Call, waiting func(string), run func([]*gate.Decision) takeover.Result) error {
	return a.withGuard(ctx, o, func(g *gate.Gate) error { return g.Guard(ctx, call, waiting, run) })
}

// withGuard calls f with a gate for a hook or for exec.
func (a *app) withGuard(ctx context.Context, o *GateOptions, f func(*gate.Gate) error) error {
	if _, err := a.readKinds(ctx, o); err != nil && o.inCluster() {
		return err
	} else if err != nil {
		return cli.Advise(err, "the user must correct %s; `%s` tests it", o.Policy, a.checkCommand(o))
	}
	settings := []string{o.receiptsDir()}
	if program, err := os.Executable(); err == nil {
		settings = append(settings, program)
	}
	for _, agent := range clientconfig.Clients {
		paths, _ := agent.Paths() // without a home directory there are none
		if hooks, err := agent.HookPath(); err == nil {
			settings = append(settings, hooks, paths[len(paths)-1])
		}
	}
	if o.dryRun {
		o.audit = os.DevNull
	}
	return a.withGate(ctx, o, slog.New(slog.DiscardHandler), settings, f)
}
