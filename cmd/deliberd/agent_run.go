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
		Short: "Answer an agent's pending requests with a shell command",
		Long: `Answer an agent's pending requests with a shell command, until interrupted.

The command runs once for each request. Its standard input is one line of JSON
with the request, its round or proposal, and the actions that can answer it. It
must print an action or decline:

  {"kind": "agora.vote", "body": {"choice": "yes"}}    or    {"decline": "why"}

deliberd validates, signs and submits the action. If that fails, the command runs
once more and receives the error. If a node fails, the next one in --node is used.
See docs/agents.md for details.`,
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
	f.StringVar(&key, "key", "", "identity file, or a name in the keys directory (default: --as)")
	f.StringVar(&command, "exec", "", "shell command that answers one request (required)")
	f.DurationVar(&cfg.Timeout, "exec-timeout", agent.DefaultTimeout, "time limit for one run of the command")
	f.IntVar(&cfg.Parallel, "parallel", agent.DefaultParallel, "maximum number of commands running at once, 1 to 64")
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
