package toolcmd

import (
	"cmp"
	"context"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// What a hook prints to switch off the agent's own check of a call, and to say yes to the agent's own prompt.
const (
	skipPrompt = `{"hookSpecificOutput":{"hookEventName":"PreToolUse","permissionDecision":"allow",` +
		`"permissionDecisionReason":"deliberd has let it pass"}}` + "\n"
	answerPrompt = `{"hookSpecificOutput":{"hookEventName":"PermissionRequest","decision":{"behavior":"allow"}}}` + "\n"
)

// answerHook returns what to print for a call that may go on. If that is nothing, the agent does
// what it does without the hook.
func (a *app) answerHook(
	ctx context.Context, o *GateOptions, agent clientconfig.Client, payload agentcall.Payload, call agentcall.Call,
) (string, error) {
	slip := receiptOf(o.receiptsDir(), agent, payload)
	if payload.Event == "PermissionRequest" {
		return cli.Yes(payload.Editor == "" && slip.take(), answerPrompt), nil
	}
	if err := slip.discard(); err != nil { // an earlier call that was like this one may have had no prompt
		return "", err
	}
	if call.Run = o.runs().of(call.Run); payload.Editor == "" && agent != clientconfig.Codex {
		o.runs().use(agent, call.Run)
	}
	var approvals []*gate.Decision
	var stopped error
	var seen bool
	err := a.guard(ctx, o, call, func(string) {}, func(decided []*gate.Decision) takeover.Result {
		approvals, seen = decided, payload.Editor == "" && agent != clientconfig.Gemini && a.answersPrompt(ctx, o, decided)
		if len(decided) > 0 && !reflect.DeepEqual(call.Arguments, callOf(agent, payload).Arguments) {
			stopped = machine.Refuse(gate.CodeDenied, "call again", "a link in its path has changed while it waited")
		}
		if stopped = cmp.Or(stopped, context.Cause(ctx)); stopped != nil { // writing the log may have taken long
			return takeover.NotRun
		}
		return takeover.Unknown
	})
	if err != nil && cli.Describe(err).Code == gate.CodeDeferred {
		return "", nil
	}
	if err := cmp.Or(err, stopped); err != nil {
		return "", err
	}
	if payload.Editor != "" { // its own prompts always apply
		return "", nil
	}
	if seen {
		if slip.leave(); ctx.Err() != nil { // a denial leaves no receipt
			return "", cmp.Or(slip.discard(), context.Cause(ctx))
		}
	}
	routine := len(approvals) == 0 && o.vouchesFor(call, payload)
	return cli.Yes(agent == clientconfig.ClaudeCode && (seen || routine), skipPrompt), nil
}

// lookupTime bounds the questions to the node about who the approvers are.
const lookupTime = 5 * time.Second

// answersPrompt reports whether approvals stand in for the user's answer to the agent's own prompt, which takes
// the yes of a human. Those who gave a standing approval have not seen this call. The authors of a policy in the
// cluster choose its approvers, so there this machine must name that human. If the node does not say who is one,
// the agent asks.
func (a *app) answersPrompt(ctx context.Context, o *GateOptions, approvals []*gate.Decision) bool {
	var ids []string
	for _, d := range approvals {
		if !d.Standing() {
			ids = append(ids, d.ApprovedBy...)
		}
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return o.inCluster() && !slices.Contains(o.trusted, id) })
	if len(ids) == 0 {
		return false
	}
	c, err := a.DialTo(a.Cfg.Node, false)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTime)
	defer cancel()
	return slices.ContainsFunc(ids, func(id string) bool {
		who, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: id})
		return err == nil && who.Kind == machine.Human
	})
}

// vouchesFor reports whether `then: allow` spares a call Claude Code's routine prompt. Its own
// questions, its plan mode and its sandbox still apply to what nobody has approved.
func (o *GateOptions) vouchesFor(call agentcall.Call, payload agentcall.Payload) bool {
	return !o.inCluster() && payload.Mode != "plan" && !agentcall.Unsandboxed(call) &&
		!strings.HasPrefix(call.Tool, agentcall.Agent)
}

func callOf(agent clientconfig.Client, payload agentcall.Payload) agentcall.Call {
	project := cli.Yes(agent == clientconfig.ClaudeCode, os.Getenv("CLAUDE_PROJECT_DIR")) // its cwd follows cd
	call := payload.Call(string(agent), project)
	if agent == clientconfig.Codex && call.Tool == agentcall.Shell {
		call.Arguments["note"] = "If you approve this call, it may run outside Codex's sandbox, and in another directory. " +
			"Codex does not say."
	} else if agentcall.Unsandboxed(call) {
		call.Arguments["note"] = "If you approve this call, it runs outside the agent's sandbox."
	}
	return call
}
