package toolcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

const (
	exitBlock   = 2                // with a message on standard error, the one end that blocks in all three agents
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
			return a.runHook(cmd, o, given[0], wait)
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

// hookScene is what a denial needs to know. Its fields are set while the limit may already have passed.
type hookScene struct {
	editor, console atomic.Value // of strings
}

// runHook answers within its limit, and never says yes after it: the agent may have given up on the hook by then.
func (a *app) runHook(cmd *cobra.Command, o *GateOptions, agent string, wait time.Duration) error {
	late := machine.Refuse(gate.CodeUndecided, undecidedFix("in the deliberd console"), "no decision came within %s", wait)
	ctx, cancel := sleep.WithLimit(whileParentLives(cmd.Context()), wait, late)
	defer cancel()
	stuck, stop := sleep.WithLimit(context.WithoutCancel(ctx), wait+min(wait, tidyingTime), late)
	defer stop()
	var scene hookScene
	interrupt.EndWith(exitBlock, func() { _ = a.block(cli.Interruption(), &scene) }) // the status is its result
	var allow string
	ended := make(chan error, 1)
	go func() {
		var err error
		allow, err = a.decideHook(ctx, cmd, o, agent, &scene)
		ended <- err
	}()
	select {
	case err := <-ended:
		if err == nil && ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		if err != nil {
			return a.block(err, &scene)
		}
		_, err = io.WriteString(a.Out, allow)
		return err
	case <-stuck.Done(): // a disk or the input hangs
		return a.block(late, &scene)
	}
}

func undecidedFix(where string) string {
	return "tell the user that the call needs approval " + where + ", and call again when they can answer; " +
		"if they have a key file, they can also run `deliberd approve ID` in their own terminal"
}

// block denies in both ways that the agents know, since a stray line of the user's shell voids the JSON.
func (a *app) block(err error, scene *hookScene) error {
	e := a.DescribeTyped(err)
	fix := cmp.Or(e.Fix, "tell the user to run `deliberd hook status`")
	if console, _ := scene.console.Load().(string); console != "" && e.Code == gate.CodeUndecided {
		fix = undecidedFix("in the deliberd console at " + console)
	}
	if hash, ok := e.Data["recovery"].(string); ok && e.Code == proof.CodeRecovered {
		fix = "tell the user to confirm the hash with the cluster's operators, and then to run `deliberd hook install` " +
			"with the same flags as before, adding `--accept-recovery " + hash + "`"
	}
	reason := fmt.Sprintf("deliberd did not let this call run: %s. What to do: %s. (%s)",
		strings.TrimSuffix(e.Message, "."), fix, e.Code)
	editor, _ := scene.editor.Load().(string)
	_ = json.NewEncoder(a.Out).Encode(denial(editor, reason)) // the exit code blocks without it
	fmt.Fprintln(a.Err, reason)
	return cli.Exit(exitBlock)
}

// denial is in the form that the three agents read, or else in the editor's.
func denial(editor, reason string) any {
	decision := map[string]string{"permissionDecision": "deny", "permissionDecisionReason": reason}
	switch editor {
	case agentcall.Cursor:
		return map[string]string{"permission": "deny", "user_message": reason, "agent_message": reason}
	case agentcall.VSCode:
		decision["hookEventName"] = "PreToolUse"
		return map[string]any{"hookSpecificOutput": decision}
	case agentcall.Copilot:
		return decision
	}
	return map[string]string{"decision": "block", "reason": reason}
}

// consoleAddress is where the held calls are answered, without any password that the node's address has.
func (a *app) consoleAddress() string {
	if len(a.Cfg.Node) == 0 {
		return ""
	}
	address, err := url.Parse(a.Cfg.Node[0])
	if err != nil {
		return a.Cfg.Node[0]
	}
	address.User = nil
	return address.String()
}

// decideHook returns what to print for a call that may run.
func (a *app) decideHook(ctx context.Context, cmd *cobra.Command, o *GateOptions, name string, scene *hookScene) (string, error) {
	agent, err := agentNamed(name)
	if err != nil {
		return "", err
	}
	payload, err := agentcall.ReadPayload(a.In)
	if scene.editor.Store(payload.Editor); err != nil {
		return "", err
	}
	for _, variable := range os.Environ() { // they are meant for the user's own commands
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "DELIBERD_") {
			_ = os.Unsetenv(name) // it exists
		}
	}
	if err = a.loadGuard(cmd, o); err == nil {
		err = a.openCache(o)
	}
	if payload.StartsSession() || payload.EndsSession() { // there is nothing to block
		if err == nil && payload.Editor == "" && (payload.Source == "clear" || payload.Reason == "clear") {
			o.runs().follow(agent, payload)
		}
		if agent == clientconfig.ClaudeCode && payload.StartsSession() {
			return "", exportInSession()
		}
		return "", nil
	}
	if err != nil {
		return "", err
	}
	scene.console.Store(a.consoleAddress())
	return a.answerWithBackstop(ctx, o, agent, payload)
}

// guard decides on one call under the policy.
func (a *app) guard(ctx context.Context, o *GateOptions, call agentcall.Call, waiting func(string), run func([]*gate.Decision) takeover.Result) error {
	// A sender that starts while the call waits or runs reports it, even if this process is killed.
	early := sync.OnceFunc(func() { a.startSender(o) })
	defer a.startSender(o)
	held := func(message string) {
		early()
		waiting(message)
	}
	passed := func(approvals []*gate.Decision) takeover.Result {
		if agentcall.Direct(call) {
			early()
		}
		return run(approvals)
	}
	return a.explainRemoval(o, a.withGuard(ctx, o, func(g *gate.Gate) error { return g.Guard(ctx, call, held, passed) }))
}

// withGuard calls f with a gate for a hook or for exec.
func (a *app) withGuard(ctx context.Context, o *GateOptions, f func(*gate.Gate) error) error {
	if _, err := a.readKinds(ctx, o); err != nil && o.inCluster() {
		return err
	} else if err != nil {
		return cli.Advise(err, "the user must correct %s, or create it with `deliberd hook install`; `%s` tests it",
			o.Policy, a.checkCommand(o))
	}
	var settings []string
	if program, err := os.Executable(); err == nil {
		settings = append(settings, program)
	}
	for _, agent := range clientconfig.Clients {
		paths, _ := agent.Paths() // without a home directory there are none
		if hooks, err := agent.HookPath(); err == nil {
			backstop, _ := agent.Backstop() // it fails alike
			settings = append(settings, hooks, paths[len(paths)-1], string(backstop))
		}
	}
	if o.dryRun {
		o.audit = os.DevNull
	}
	files := gate.Files{Own: append([]string{o.receiptsDir()}, settings...), Readable: settings}
	return a.withGate(ctx, o, slog.New(slog.DiscardHandler), files, f)
}
