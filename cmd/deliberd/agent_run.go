package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agent"
)

func (a *app) agentRun() *cobra.Command {
	var key, command string
	cfg := agent.Config{Report: a.showAttempt}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Let a command answer what an agent is asked",
		Long: `Let a command answer what an agent is asked, until interrupted. For each ask the
shell runs the command with one line of JSON on its standard input: the ask, its
round or proposal, and the actions that answer it. The command prints

  {"kind": "agora.vote", "body": {"choice": "yes"}}    or    {"decline": "why"}

The answer is checked, signed and sent. If that fails the command runs once more,
with the error. When a node fails, the next one of --node takes over.
docs/agents.md has the details.`,
		Example: `  deliberd agent run --key ada --exec "python3 examples/agents/value.py"
  deliberd agent run --key ben.json --exec "python3 examples/agents/llm.py ollama run llama3.2"`,
		Args: args(),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			switch {
			case strings.TrimSpace(command) == "":
				return usage("agent run needs --exec, the command that answers")
			case cfg.Timeout <= 0:
				return usage("--exec-timeout is %s, not a positive time", cfg.Timeout)
			case cfg.Parallel < 1 || cfg.Parallel > 64:
				return usage("--parallel is %d, not 1 to 64", cfg.Parallel)
			}
			a.cfg.As = cmp.Or(key, a.cfg.As)
			if cfg.Client, err = a.dial(false); err != nil {
				return err
			}
			cfg.Log = a.logger()
			cfg.Handler = agent.Command(command, cfg.Log)
			return agent.Run(cmd.Context(), cfg)
		},
	}
	f := cmd.Flags()
	f.StringVar(&key, "key", "", "identity file, or a name in the keys folder (default: --as)")
	f.StringVar(&command, "exec", "", "shell command that answers one ask")
	f.DurationVar(&cfg.Timeout, "exec-timeout", agent.DefaultTimeout, "how long one run of the command may take")
	f.IntVar(&cfg.Parallel, "parallel", agent.DefaultParallel, "most commands that run at once")
	return cmd
}

// showAttempt prints one line; an error in printing is no reason to stop answering.
func (a *app) showAttempt(r agent.Report) {
	_ = a.show(r, func(w io.Writer) {
		what := r.Reason
		switch {
		case r.Error != nil:
			what = r.Error.Error() + "; try: " + r.Error.Fix
		case r.Outcome == agent.Answered:
			what = r.Kind + " " + string(r.Body)
		case r.Outcome == agent.Over:
			what = "it ended before the answer"
		}
		fmt.Fprintln(w, visible(fmt.Sprintf("%-8s  %-8s  %s  %s", r.Outcome, r.Ask, r.Subject, line(what, 400))))
	})
}
