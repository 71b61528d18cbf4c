package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) bounceCommand() *cobra.Command {
	return group("bounce", "Bounce: two agents refine one document in a fixed number of passes",
		"  deliberd bounce run plan.md --passes 4 --agent ada=./review.sh --agent ben=./compose.sh\n  deliberd bounce check plan.md",
		a.bounceRun(), a.bounceCheck(),
		a.bounceStart(), a.bounceJoin(), a.bouncePass(), a.bounceAbort(), a.bounceGet(), a.bounceList(), a.bounceExport(), a.bounceVerify(), a.bounceAdopt())
}

// bounceFlags declares the rules of a run as flags. The function it returns puts them together.
func bounceFlags(f *pflag.FlagSet) func(agents ...string) bounce.Config {
	passes := f.Int("passes", 2, "maximum number of passes; the last pass must leave no open note")
	retries := f.Int("retries", 1, "number of times a rejected final pass is retried")
	task := f.String("task", "", "purpose of the document, included in both agents' prompts")
	lenses := f.StringArray("lens", nil, "`ROLE` for a pass: reviewer, composer, security, performance, correctness or NAME=INSTRUCTIONS (repeatable; used in rotation)")
	markers := markerFlag(f)
	return func(agents ...string) bounce.Config {
		c := bounce.Config{Passes: *passes, Retries: *retries, Agents: agents, Markers: markers(), Task: *task}
		for _, lens := range *lenses {
			name, instructions, _ := strings.Cut(lens, "=")
			c.Lenses = append(c.Lenses, bounce.Lens{Name: name, Instructions: instructions})
		}
		return c
	}
}

func markerFlag(f *pflag.FlagSet) func() bounce.Markers {
	names := f.StringSlice("marker", nil, "`NAME` of a custom marker, such as SECURITY (repeatable)")
	return func() (markers bounce.Markers) {
		for _, name := range *names {
			markers = append(markers, "["+strings.Trim(name, "[]")+"]")
		}
		return markers
	}
}

// readDocument reads a file, or standard input for -, and refuses what cannot be bounced.
func (a *app) readDocument(path string) (string, error) {
	const fix = "name a text file, or - for standard input"
	in := a.in
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", &usageError{err.Error(), fix}
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, bounce.MaxDocument+1))
	if err != nil {
		return "", &usageError{err.Error(), fix}
	}
	return string(text), inFile(path, bounce.CheckDocument(string(text)))
}

// bounceAnswer is what an agent's command printed in one turn.
type bounceAnswer struct {
	output, stderr string
	failure        string // why the output does not count, if the command failed
}

// askBounceAgent announces a turn and runs the agent's command with the prompt on its standard input.
func (a *app) askBounceAgent(ctx context.Context, command string, limit time.Duration, t bounce.Turn, passes int, prompt string) bounceAnswer {
	step := fmt.Sprintf("pass %d/%d", t.Pass, passes)
	if t.Role == bounce.Adjudicator {
		step = "adjudication"
	}
	a.bounceProgress("%s: %s as %s%s", step, t.Agent, t.Role, yes(t.Attempt > 1, ", attempt "+number(t.Attempt)))
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("the command took longer than %v", limit))
	defer cancel()
	output, stderr, err := agent.Shell{Line: command, MaxOutput: bounce.MaxOutput, Env: []string{
		"BOUNCE_PASS=" + number(t.Pass), "BOUNCE_PASSES=" + number(passes), "BOUNCE_ATTEMPT=" + number(t.Attempt),
		"BOUNCE_AGENT=" + t.Agent, "BOUNCE_ROLE=" + t.Role, fmt.Sprint("BOUNCE_FINAL=", t.Final),
	}}.Run(ctx, strings.NewReader(prompt))
	answer := bounceAnswer{output: string(output), stderr: stderr}
	if err != nil {
		answer.failure = describe(err).Message + yes(stderr != "", ": "+stderr[strings.LastIndexByte(stderr, '\n')+1:])
	}
	return answer
}

// bounceProgress prints a line to standard error, which --json reserves for errors.
func (a *app) bounceProgress(format string, args ...any) {
	if !a.json {
		fmt.Fprintln(a.err, visible(fmt.Sprintf(format, args...)))
	}
}

// reportBounceResult prints, as progress, what became of an answer.
func (a *app) reportBounceResult(r bounce.Result) {
	if r.Accepted {
		a.bounceProgress("  accepted: %d resolved, %d kept, %d new; %d words", r.Resolved, r.Kept, r.Added, r.Words)
	}
	for _, f := range r.Violations {
		a.bounceProgress("  rejected: %s", f)
	}
	for _, f := range r.Warnings {
		a.bounceProgress("  warning: %s", f)
	}
}

// bounceFailure is the error of a run that is stuck or aborted, and nil for any other.
func bounceFailure(outcome bounce.Outcome, reason string) error {
	switch outcome {
	case bounce.Stuck:
		return machine.Refuse(string(outcome), "settle the remaining notes yourself, or bounce the document again", "the adjudication was rejected: %s", reason)
	case bounce.Aborted:
		return machine.Refuse(string(outcome), "check the agent's command, then bounce the last conforming document again", "the run was aborted: %s", reason)
	}
	return nil
}
