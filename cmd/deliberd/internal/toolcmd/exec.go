package toolcmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/backstop"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/machine"
)

// The exit codes of exec when the command has not run. The last three are those of env and timeout.
const (
	exitRefused   = 77 // EX_NOPERM
	exitFailed    = 125
	exitCannotRun = 126
	exitNotFound  = 127
)

// refusals are the errors that end with exitRefused.
var refusals = []string{
	gate.CodeDenied, gate.CodeNotApproved, gate.CodeUndecided, takeover.CodeLapsed, takeover.CodeRevoked, toolcall.CodeChangeDiffers,
}

// execution is one run of deliberd exec.
type execution struct {
	app     *app
	o       GateOptions
	context []string
	proof   proofFiles
}

func (a *app) execCommand() *cobra.Command {
	e := &execution{app: a}
	cmd := &cobra.Command{
		Use:   "exec [flags] -- COMMAND...",
		Short: "Run a command once it is approved, as in a deploy script or in CI",
		Long: `Run a command once the policy allows it or its approvers have approved it. They see the
command, its directory, the program's path and the context. The policy sees a call of
the tool shell. No shell reads the command, and it runs at most once.

Without --policy, the hook's policy applies. If no hook was installed, you approve each
command on the local node, which a first run in a terminal creates. The policy's timeout,
and not --timeout, says how long to wait for an answer.

The exit code is the command's, or 128 plus the signal that ended it. If the command has
not run, it is 77 for a denial, a rejection or no answer in time, 126 or 127 if the program
cannot be run or found, and 125 for any other error. After the error "voided", an earlier
run of the same command may have taken effect.`,
		Example:           `  deliberd exec --policy deploy.yaml --as ci --context commit=$(git rev-parse HEAD) -- ./deploy.sh production`,
		PersistentPreRunE: func(*cobra.Command, []string) error { return nil }, // a failure to load has exec's own code
		RunE: func(cmd *cobra.Command, given []string) error {
			interrupt.EndWith(exitFailed, func() { a.Fail(cli.Interruption()) })
			code, err := e.run(cmd, given)
			a.warnOfEarlierProofs(&e.proof)
			if err != nil {
				a.Fail(a.Interrupted(cmd.Context(), err))
			}
			if code == 0 {
				return nil
			}
			return cli.Exit(code)
		},
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		a.Fail(cli.FlagError(cmd, err))
		return cli.Exit(exitFailed)
	})
	e.o.guardFlags(cmd)
	cmd.Flags().StringArrayVar(&e.context, "context", nil, "NAME=TEXT for the approvers to see, such as a commit or a link (repeatable)")
	cmd.Flags().StringVar(&e.proof.path, "proof", "", "write the approval's proof to this file before the command runs; those of further rules go to FILE.2 and so on")
	return cmd
}

func (e *execution) run(cmd *cobra.Command, words []string) (code int, _ error) {
	dir, context, err := e.prepare(cmd, words)
	if err != nil {
		return exitFailed, err
	}
	program, err := exec.LookPath(words[0])
	if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
		return exitNotFound, cli.Usage("there is no program %s", words[0])
	} else if err != nil {
		return exitCannotRun, cli.Usage("cannot run %s: %v", words[0], cli.RootCause(err))
	}
	if err := checkInterpreter(words[0], program); err != nil {
		return exitCannotRun, err
	}
	if err := e.withoutHook(cmd); err != nil {
		return exitFailed, err
	}
	e.app.warnOfOtherPolicy(cmd, &e.o)
	folder, name := filepath.Split(program) // a link keeps its name, by which programs such as a virtual environment's python find their files
	program = filepath.Join(protect.Resolve(dir, folder)[0], name)
	call := agentcall.OfCommand(program, words, dir)
	if len(context) > 0 {
		call.Arguments["context"] = context
	}
	if err := e.proof.check(); err != nil && e.app.wouldAsk(cmd.Context(), e.o, call) { // otherwise there is no proof
		return exitFailed, err
	}
	var last string
	var failed error
	waiting := func(message string) {
		if message != last {
			fmt.Fprintln(e.app.Err, "waiting for", message)
		}
		last = message
	}
	ctx, passing := backstop.Expect(cmd.Context())
	err = e.app.guard(ctx, &e.o, call, waiting, func(approvals []*gate.Decision) takeover.Result {
		for _, d := range approvals {
			if fmt.Fprintf(e.app.Err, "%s %s: %s\n", d.Protocol, d.Subject, d.Outcome); failed == nil {
				failed = e.proof.write(d)
			}
		}
		if code = exitFailed; failed == nil {
			child := &exec.Cmd{Path: program, Args: words, Stdin: e.app.In, Stdout: cli.Unescaped(e.app.Out), Stderr: cli.Unescaped(e.app.Err)}
			code, failed = e.startWithBackstop(child, call, *passing)
		}
		switch {
		case failed != nil:
			return takeover.NotRun
		case code != 0:
			return takeover.Failed
		}
		return takeover.Ran
	})
	switch {
	case err == nil:
		return code, failed
	case slices.Contains(refusals, cli.Describe(err).Code):
		return exitRefused, err
	}
	return exitFailed, err
}

// prepare loads the settings, and returns the directory without links.
func (e *execution) prepare(cmd *cobra.Command, words []string) (dir string, context map[string]string, _ error) {
	if len(words) == 0 || cmd.ArgsLenAtDash() != 0 {
		return "", nil, &cli.UsageError{Message: "deliberd exec needs one command", Fix: "end the line with -- and the command"}
	}
	dir, err := os.Getwd()
	if err := cmp.Or(err, e.app.loadGuard(cmd, &e.o)); err != nil {
		return "", nil, err
	}
	dir = protect.Resolve("", dir)[0]
	if !utf8.ValidString(strings.Join(slices.Concat(words, e.context, []string{dir}), " ")) {
		return "", nil, machine.Refuse(machine.CodeMalformed, "rename the file or pass the text in another way", "the command is not UTF-8, so approvers could not see it exactly")
	}
	context = map[string]string{}
	for _, pair := range e.context {
		name, text, ok := strings.Cut(pair, "=")
		if _, twice := context[name]; !ok || name == "" || twice {
			return "", nil, cli.Usage("--context %q is not NAME=TEXT with a name of its own", pair)
		}
		context[name] = text
	}
	return dir, context, nil
}

// start runs the command and passes signals on. A terminal sends those of its keys to the command itself.
func (e *execution) start(child *exec.Cmd) (code int, _ error) {
	defer interrupt.Forwards()()
	signals, ended := make(chan os.Signal, 4), make(chan error, 1)
	passed := []os.Signal{os.Interrupt, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGHUP}
	signal.Notify(signals, slices.DeleteFunc(passed, signal.Ignored)...) // as under nohup
	inTerminal := e.app.InTerminal()
	defer signal.Stop(signals)
	select {
	case <-interrupt.Requested(): // the child would never get this signal
		return exitFailed, cli.Interruption()
	default:
	}
	if err := child.Start(); errors.Is(err, os.ErrNotExist) && cli.Exists(child.Path) {
		return exitCannotRun, &cli.UsageError{
			Message: "cannot run " + child.Args[0] + ": its interpreter or dynamic loader does not exist",
			Fix:     "check its #! line, or that it was built for this system",
		}
	} else if err != nil {
		return exitCannotRun, cli.Usage("cannot run %s: %v", child.Args[0], cli.RootCause(err))
	}
	go func() { ended <- child.Wait() }()
	for {
		select {
		case s := <-signals:
			if fromKey := s == os.Interrupt || s == syscall.SIGQUIT; !fromKey || !inTerminal {
				_ = child.Process.Signal(s) // it may have ended
			}
		case <-ended:
			code = child.ProcessState.ExitCode()
			if status, ok := child.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() {
				code = 128 + int(status.Signal())
				if inTerminal && status.Signal() == syscall.SIGINT {
					interrupt.RaiseAtExit()
				}
			}
			interrupt.EndWith(code, func() {}) // the command has run, even if its result is never reported
			return code, nil
		}
	}
}
