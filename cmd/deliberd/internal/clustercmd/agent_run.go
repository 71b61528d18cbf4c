package clustercmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
)

func (a *app) agentRun() *cobra.Command {
	var key, command, spec, role string
	cfg := agent.Config{Report: a.showAttempt}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Answer an agent's pending requests with a language model or a shell command",
		Long: `Answer an agent's pending requests with a language model or a shell command, until
interrupted. "deliberd help reference/agents" describes model names, servers and API keys.

A command runs once for each request. Its standard input is one line of JSON
with the request, its round or proposal, and the actions that can answer it. It
must print an action or decline:

  {"kind": "agora.vote", "body": {"choice": "yes"}}    or    {"decline": "why"}

deliberd validates, signs and submits the action. If that fails, the model or
command is asked once more and receives the error. If a node fails, the next one in
--node is used. See "deliberd help reference/agents" for details.`,
		Example: `  deliberd agent run --key ada --model llama3.2 --role "You guard the budget."
  deliberd agent run --key ben.json --exec "python3 examples/agents/value.py"`,
		Args: cli.Args(),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			switch {
			case (strings.TrimSpace(command) == "") == (spec == ""):
				return cli.Usage("agent run needs either --model, the model that answers, or --exec, the command that does")
			case role != "" && spec == "":
				return cli.Usage("--role applies only to --model")
			case cfg.Timeout <= 0:
				return cli.Usage("--exec-timeout is %s, not a positive time", cfg.Timeout)
			case cfg.Parallel < 1 || cfg.Parallel > 64:
				return cli.Usage("--parallel is %d, not 1 to 64", cfg.Parallel)
			}
			a.Cfg.As = cmp.Or(key, a.Cfg.As)
			if cfg.Client, err = a.Dial(false); err != nil {
				return err
			}
			cfg.Log = a.Logger()
			if cfg.Handler = agent.Command(command, cfg.Log); spec != "" {
				if cfg.Handler, err = agent.Model(spec, role, cfg.Log); err != nil {
					return err
				}
			}
			defer interrupt.CleansUp("stopping the agent")()
			return agent.Run(cmd.Context(), cfg)
		},
	}
	f := cmd.Flags()
	f.StringVar(&key, "key", "", "identity file, or a name in the keys directory (default: --as)")
	f.StringVar(&command, "exec", "", "shell command that answers one request")
	f.StringVar(&spec, "model", "", "language model that answers, as `NAME[@BASE_URL]`, instead of --exec")
	f.StringVar(&role, "role", "", "what the model stands for, added to its instructions")
	f.DurationVar(&cfg.Timeout, "exec-timeout", agent.DefaultTimeout, "time limit for one answer of the command or model")
	f.IntVar(&cfg.Parallel, "parallel", agent.DefaultParallel, "maximum number of requests answered at once, 1 to 64")
	return cmd
}

// showAttempt prints one line; an error in printing is no reason to stop answering.
func (a *app) showAttempt(r agent.Report) {
	_ = a.Show(r, func(w io.Writer) {
		what := r.Reason
		switch {
		case r.Error != nil:
			what = r.Error.Error() + "; try: " + r.Error.Fix
		case r.Outcome == agent.Answered:
			what = r.Kind + " " + string(r.Body)
		case r.Outcome == agent.Over:
			what = "it ended before the answer"
		}
		fmt.Fprintln(w, cli.Visible(fmt.Sprintf("%-8s  %-8s  %s  %s", r.Outcome, r.Ask, r.Subject, cli.Line(what, 400))))
		if r.Reply != "" {
			fmt.Fprintln(w, cli.Visible("          the reply was: "+r.Reply))
		}
	})
}
