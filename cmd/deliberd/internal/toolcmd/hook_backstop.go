package toolcmd

// The hook and exec keep a backstop for the commands that they let run, while their policy has `git:`.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/backstop"
)

func (a *app) hookPrePush() *cobra.Command {
	return &cobra.Command{
		Use:               "pre-push DIR URL",
		Short:             "Refuse a push that the hook has not let pass; git runs this command in an agent's shell",
		Example:           "  deliberd hook pre-push ~/.codex/deliberd-backstop git@example.com:shop.git < updates",
		Hidden:            true,
		Args:              cli.Args("DIR", "URL"),
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // a project's settings must not matter
		RunE: func(cmd *cobra.Command, given []string) error {
			return backstop.Dir(given[0]).Check(cmd.Context(), given[1], a.In)
		},
	}
}

// raiseBackstop prepares a backstop for a shell call that is about to run.
func (o *GateOptions) raiseBackstop(dir backstop.Dir, call agentcall.Call, passing backstop.Passing) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	workdir, _ := call.Arguments["directory"].(string)
	places := []string{call.Project, workdir}
	for _, part := range call.Parts {
		places = append(places, part.Paths...)
		places = append(places, agentcall.About(part).Dirs...)
	}
	err = cmp.Or(dir.Raise(program, o.Policy), dir.Watch(places...), dir.Record(passing))
	if err != nil {
		return cli.Advise(err, "the user must let deliberd write and run files in %s", dir)
	}
	return nil
}

// answerWithBackstop is [app.answerHook], and makes the agent's backstop follow the policy.
func (a *app) answerWithBackstop(
	ctx context.Context, o *GateOptions, agent clientconfig.Client, payload agentcall.Payload,
) (string, error) {
	ctx, passing := backstop.Expect(ctx)
	call := callOf(agent, payload)
	answer, err := a.answerHook(ctx, o, agent, payload, call)
	dir, homeless := agent.Backstop()
	switch {
	case err != nil || homeless != nil || call.Tool != agentcall.Shell || payload.Event == "PermissionRequest":
		return answer, err
	case o.parsed.Git == nil && dir.Raised(o.Policy):
		return answer, dir.Remove()
	case o.parsed.Git == nil:
		return answer, nil
	case agent == clientconfig.Gemini && !strings.Contains(os.Getenv(backstop.Variable), dir.Parameter()):
		answer, err = exportInCommand(dir, payload)
	}
	return answer, cmp.Or(err, o.raiseBackstop(dir, call, *passing))
}

// exportInCommand is the only way into Gemini CLI's shell once it has loaded another .env file than ours.
func exportInCommand(dir backstop.Dir, payload agentcall.Payload) (string, error) {
	command, ok := payload.Input["command"].(string)
	if !ok {
		return "", nil
	}
	output := map[string]any{"hookEventName": payload.Event, "tool_input": map[string]string{"command": dir.Export() + command}}
	text, err := json.Marshal(map[string]any{"hookSpecificOutput": output})
	return string(text) + "\n", err
}

// exportInSession uses the file that Claude Code runs before each command. Its sandbox would replace a variable from
// its settings. The line is there under any policy, since that can gain `git:` during the session.
func exportInSession() error {
	dir, homeless := clientconfig.ClaudeCode.Backstop()
	path := os.Getenv("CLAUDE_ENV_FILE")
	if homeless != nil || path == "" {
		return nil
	}
	if text, _ := os.ReadFile(path); strings.Contains(string(text), dir.Export()) { // a resumed session has it
		return nil
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(dir.Export())
	return errors.Join(err, f.Close())
}

// settleBackstop follows an installation. Under `git:` it is in force at once, so that hook status can check it.
func (o *GateOptions) settleBackstop(agent clientconfig.Client) error {
	dir, err := agent.Backstop()
	if err != nil {
		return err
	}
	if o.parsed == nil || o.parsed.Git == nil {
		return dir.Remove()
	}
	return o.raiseBackstop(dir, agentcall.Call{}, backstop.Passing{})
}

// startWithBackstop is [execution.start], and holds a command to the exact updates for which it has passed.
// Any other command has passed by its words, with whatever it pushes.
func (e *execution) startWithBackstop(child *exec.Cmd, call agentcall.Call, passing backstop.Passing) (code int, _ error) {
	if passing.Pushes == nil || passing.Unknown() || runtime.GOOS == "windows" { // its scripts need a POSIX shell
		return e.start(child)
	}
	path, err := os.MkdirTemp(e.o.stateDir, "*-"+backstop.Name)
	if err != nil {
		return exitFailed, cli.Advise(err, "name a directory that can be written with --state-dir")
	}
	defer os.RemoveAll(path)
	absolute, err := filepath.Abs(path)
	if err != nil {
		return exitFailed, err
	}
	dir := backstop.Dir(absolute)
	if err := e.o.raiseBackstop(dir, call, passing); err != nil {
		return exitFailed, err
	}
	child.Env = append(os.Environ(), dir.Environ()...)
	return e.start(child)
}
