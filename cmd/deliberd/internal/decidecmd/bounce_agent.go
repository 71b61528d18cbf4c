package decidecmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// bounceAgent answers the current turn of a run.
type bounceAgent func(context.Context, *bounce.Run) bounceAnswer

// bounceAnswer is what an agent gave in one turn.
type bounceAnswer struct {
	output, stderr string
	failure        string // why the output does not count, if the agent failed
	fatal          error  // set if asking again would not help
}

// askBounceAgent announces a turn and waits for the agent's answer.
func (a *app) askBounceAgent(ctx context.Context, ask bounceAgent, run *bounce.Run) bounceAnswer {
	t, _ := run.Turn()
	step := fmt.Sprintf("pass %d/%d", t.Pass, run.Config.Passes)
	if t.Role == bounce.Adjudicator {
		step = "adjudication"
	}
	a.bounceProgress("%s: %s as %s%s", step, t.Agent, t.Role, cli.Yes(t.Attempt > 1, ", attempt "+cli.Number(t.Attempt)))
	return ask(ctx, run)
}

// bounceShellAgent runs a command with the prompt on its standard input.
func bounceShellAgent(command string, limit time.Duration) bounceAgent {
	return func(ctx context.Context, run *bounce.Run) bounceAnswer {
		t, _ := run.Turn()
		ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("the command took longer than %v", limit))
		defer cancel()
		output, stderr, err := agent.Shell{Line: command, MaxOutput: bounce.MaxOutput, Env: []string{
			"BOUNCE_PASS=" + cli.Number(t.Pass), "BOUNCE_PASSES=" + cli.Number(run.Config.Passes), "BOUNCE_ATTEMPT=" + cli.Number(t.Attempt),
			"BOUNCE_AGENT=" + t.Agent, "BOUNCE_ROLE=" + t.Role, fmt.Sprint("BOUNCE_FINAL=", t.Final),
		}}.Run(ctx, strings.NewReader(run.Prompt()))
		answer := bounceAnswer{output: string(output), stderr: stderr}
		if err != nil {
			answer.failure = cli.Describe(err).Message + cli.Yes(stderr != "", ": "+stderr[strings.LastIndexByte(stderr, '\n')+1:])
		}
		return answer
	}
}

// bounceModelAgent calls a language model. It also returns the model's name.
func (a *app) bounceModelAgent(given string, limit time.Duration) (bounceAgent, string, error) {
	spec, err := llm.ParseSpec(given)
	if err != nil {
		return nil, "", err
	}
	c := llm.New(spec, llm.Options{Timeout: limit, OnRetry: func(err error, wait time.Duration) {
		a.bounceProgress("  %s; trying again in %s", cli.Describe(err).Message, wait.Round(time.Millisecond))
	}})
	return func(ctx context.Context, run *bounce.Run) bounceAnswer {
		output, err := c.Revise(ctx, run.Prompt())
		answer := bounceAnswer{output: output}
		if err != nil {
			answer.failure = cli.Describe(err).Message
		}
		if _, refused := machine.IsRefusal(err); refused && !llm.WorthRepeating(err) {
			answer.fatal = err
		}
		return answer
	}, spec.Name, c.Err()
}
