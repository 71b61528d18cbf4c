package decidecmd

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) bounceCommand() *cobra.Command {
	return cli.Group("bounce", "Bounce: two agents refine one document in a fixed number of passes",
		"  deliberd bounce run plan.md --passes 4 --agent ada=./review.sh --agent ben=./compose.sh\n  deliberd bounce check plan.md",
		a.bounceRun(), a.bounceCheck(),
		a.bounceStart(), a.bounceJoin(), a.bouncePass(), a.bounceAbort(), a.bounceGet(), a.bounceList(), a.bounceExport(), a.bounceVerify(), a.bounceAdopt())
}

// bounceFlags declares the rules of a run as flags. The function it returns puts them together.
func bounceFlags(f *pflag.FlagSet) func(path string, agents ...string) bounce.Config {
	passes := f.Int("passes", 2, "maximum number of passes; the last pass must leave no open note")
	retries := f.Int("retries", 1, "number of times a rejected final pass is retried")
	task := f.String("task", "", "purpose of the document, included in both agents' prompts")
	lenses := f.StringArray("lens", nil, "`ROLE` for a pass: reviewer, composer, security, performance, correctness or NAME=INSTRUCTIONS (repeatable; used in rotation)")
	markers, format := markerFlag(f), formatFlag(f)
	return func(path string, agents ...string) bounce.Config {
		c := bounce.Config{Passes: *passes, Retries: *retries, Agents: agents, Markers: markers(), Task: *task, Format: format(path)}
		for _, lens := range *lenses {
			name, instructions, _ := strings.Cut(lens, "=")
			c.Lenses = append(c.Lenses, bounce.Lens{Name: strings.ToLower(strings.TrimSpace(name)), Instructions: instructions})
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

var markdownExtensions = []string{"", ".md", ".markdown", ".mdx", ".mdown", ".mkd", ".qmd", ".rmd"}

// formatFlag declares --format. The function it returns gives a document's format, which is empty for Markdown.
func formatFlag(f *pflag.FlagSet) func(path string) bounce.Format {
	given := f.String("format", "", "markdown, where markers in code are not notes, or text, where all are (default: by the file's extension)")
	return func(path string) bounce.Format {
		format := bounce.Format(strings.ToLower(*given))
		switch {
		case format == bounce.Markdown:
			return ""
		case format == "" && !slices.Contains(markdownExtensions, strings.ToLower(filepath.Ext(path))):
			return bounce.Text
		}
		return format
	}
}

// readDocument reads a file, or standard input for -, and refuses what cannot be bounced.
func (a *app) readDocument(path string) (string, error) {
	f, err := a.Source().File(path, bounce.MaxDocument)
	switch {
	case errors.Is(err, input.ErrTooLong):
		return "", machine.Refuse(bounce.CodeDocumentTooLarge, "split it and bounce each part", "%v", err)
	case err != nil:
		return "", input.Refusal(bounce.CodeNotText, err)
	}
	return string(f.Text), cli.InFile(path, bounce.CheckDocument(string(f.Text)))
}

// bounceProgress prints a line to standard error, which --json reserves for errors.
func (a *app) bounceProgress(format string, args ...any) {
	if !a.JSONErrors() {
		fmt.Fprintln(a.Err, cli.Visible(fmt.Sprintf(format, args...)))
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
		return machine.Refuse(string(outcome), "check the agent's command or model, then bounce the last conforming document again", "the run was aborted: %s", reason)
	}
	return nil
}
