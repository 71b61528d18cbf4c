package decidecmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// localBounce is a run whose agents are both called from this machine.
type localBounce struct {
	app         *app
	dir, output string
	limit       time.Duration
	agents      map[string]bounceAgent
	fatal       error // why an agent could not be asked again
	results     []bounce.Result
}

func (a *app) bounceRun() *cobra.Command {
	c := &cobra.Command{
		Use:   "run DOC",
		Short: "Refine a document with two models or commands, without a cluster",
		Long: `Pass a document (- for standard input) back and forth between two agents, each
given by --model or --agent, the reviewer first. A command reads a prompt that ends
with the document from standard input, and prints the revised document.

The run stops when no note remains. A final pass that leaves a note is rejected and
retried; after the retries, the second agent adjudicates once.

DOC is not modified, and every answer is saved in the run directory. The exit code
is 0 if the run converged or was adjudicated, and 1 if it is stuck or aborted.`,
		Example: `  deliberd bounce run plan.md --passes 4 --model llama3.2 --model qwen3 --out agreed.md
  deliberd bounce run plan.md --agent ada=examples/agents/claude.sh --agent ben=./compose.sh`,
		Args: cli.Args("DOC"),
	}
	b, f := &localBounce{app: a, agents: map[string]bounceAgent{}, results: []bounce.Result{}}, c.Flags()
	config := bounceFlags(f)
	var agents []bounceAgentFlag
	f.Var(&bounceAgentFlags{&agents, false}, "agent", "an agent that is a shell command, as `NAME=COMMAND` (repeatable)")
	f.Var(&bounceAgentFlags{&agents, true}, "model", "an agent that is a language model, as `NAME[@BASE_URL]` (repeatable)")
	f.StringVar(&b.dir, "run-dir", "", "new or empty directory for the run's files (default runs/bounce-NAME-TIME-ID)")
	f.StringVar(&b.output, "out", "", "if no note remains, also write the result to this file, which may be DOC")
	f.DurationVar(&b.limit, "pass-timeout", 10*time.Minute, "time limit for one answer of an agent")
	c.RunE = func(cmd *cobra.Command, given []string) error {
		names, err := b.readAgents(agents)
		if err = cmp.Or(err, b.checkFlags()); err != nil {
			return err
		}
		document, err := a.readDocument(given[0])
		if err != nil {
			return err
		}
		run, err := bounce.Start(config(given[0], names...), document)
		if err != nil {
			return err
		}
		defer interrupt.CleansUp("saving the run")()
		if err := b.play(cmd.Context(), run, filepath.Base(given[0])); err != nil {
			return err
		}
		return cmp.Or(b.showOutcome(run), b.fatal, bounceFailure(run.Outcome, run.Reason), b.writeOutput(run))
	}
	return c
}

// bounceAgentFlag is one use of --agent or --model.
type bounceAgentFlag struct {
	value   string
	isModel bool
}

// bounceAgentFlags collects both flags in one list, because their order gives the roles.
type bounceAgentFlags struct {
	all     *[]bounceAgentFlag
	isModel bool
}

func (f *bounceAgentFlags) String() string { return "" }
func (f *bounceAgentFlags) Type() string   { return "stringArray" }
func (*bounceAgentFlags) Repeatable()      {}

func (f *bounceAgentFlags) Set(value string) error {
	*f.all = append(*f.all, bounceAgentFlag{value, f.isModel})
	return nil
}

var bounceAgentName = lazyregexp.New(`^[\pL\pN._-]+$`)

func (b *localBounce) readAgents(given []bounceAgentFlag) (names []string, err error) {
	for _, flag := range given {
		name, command, _ := strings.Cut(flag.value, "=")
		ask := bounceShellAgent(command, b.limit)
		if flag.isModel {
			if ask, name, err = b.app.bounceModelAgent(flag.value, b.limit); err != nil {
				return nil, err
			}
			name += cli.Yes(b.agents[name] != nil, "-2")
		} else if !bounceAgentName.MatchString(name) || strings.TrimSpace(command) == "" {
			return nil, cli.Usage("--agent is %q, not NAME=COMMAND with a name of letters, digits, ., - or _", flag.value)
		}
		names, b.agents[name] = append(names, name), ask
	}
	if len(names) != 2 {
		return nil, cli.Usage("give two agents, the reviewer first, each with --model NAME or --agent NAME=COMMAND")
	}
	return names, nil
}

// checkFlags finds mistakes before any agent is paid for.
func (b *localBounce) checkFlags() error {
	if b.limit <= 0 {
		return cli.Usage("--pass-timeout must be positive")
	}
	if IsFolder(b.output) || !IsFolder(filepath.Dir(b.output)) {
		return cli.Usage("--out is %q, not a file in a directory that exists", b.output)
	}
	return nil
}

func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// play asks the agents until the run ends, and writes its folder.
func (b *localBounce) play(ctx context.Context, run *bounce.Run, name string) error {
	if b.dir == "" {
		b.dir = filepath.Join("runs", fmt.Sprintf("bounce-%.40s-%s-%.6s", strings.TrimSuffix(name, filepath.Ext(name)), time.Now().UTC().Format("20060102-150405"), rand.Text()))
	}
	artifacts, err := folder.Create(b.dir, name, run, time.Now())
	if err != nil {
		return err
	}
	for turn, ok := run.Turn(); ok; turn, ok = run.Turn() {
		answer := b.app.askBounceAgent(ctx, b.agents[turn.Agent], run)
		var result bounce.Result
		switch {
		case answer.failure == "":
			result, err = run.Submit(answer.output)
		case ctx.Err() == nil:
			result, err = run.Fail(answer.failure)
		default:
			run.Abort("interrupted")
			continue
		}
		if err != nil {
			return err
		}
		if err := artifacts.Record(result, answer.output, answer.stderr); err != nil {
			return err
		}
		b.app.reportBounceResult(result)
		b.results = append(b.results, result)
		if b.fatal = answer.fatal; b.fatal != nil {
			run.Abort(answer.failure)
		}
	}
	return artifacts.Finish(time.Now())
}

func (b *localBounce) writeOutput(run *bounce.Run) error {
	if b.output == "" || !run.Outcome.Succeeded() {
		return nil
	}
	if err := disk.WriteFile(b.output, []byte(run.Final()), 0o666); err != nil {
		return cli.Advise(err, "copy the result from %s", filepath.Join(b.dir, folder.FinalFile))
	}
	return nil
}

// BounceSummary is what bounce run prints. Document and Conforming are paths.
type BounceSummary struct {
	Outcome    bounce.Outcome  `json:"outcome"`
	Passes     int             `json:"passes_run"`
	Notes      bounce.Counts   `json:"notes"`
	Raw        bounce.Counts   `json:"raw"`
	Folder     string          `json:"folder"`
	Document   string          `json:"document,omitempty"`
	Conforming string          `json:"last_conforming,omitempty"`
	Report     []bounce.Choice `json:"report,omitempty"`
	Calls      []bounce.Result `json:"calls"`
	NotAsked   string          `json:"not_asked,omitempty"` // the second agent, if the run converged without it
}

func (b *localBounce) showOutcome(run *bounce.Run) error {
	scan := run.Config.Scan(run.Document())
	s := BounceSummary{
		Outcome: run.Outcome, Passes: min(run.Pass, run.Config.Passes), Notes: scan.Counts, Raw: scan.Raw, Folder: b.dir, Report: run.Report, Calls: b.results,
		Document:   cli.Yes(run.Outcome != bounce.Aborted, filepath.Join(b.dir, folder.FinalFile)),
		Conforming: cli.Yes(!run.Outcome.Succeeded(), filepath.Join(b.dir, folder.ConformingFile)),
		NotAsked:   cli.Yes(run.Outcome == bounce.Converged && run.Pass == 1, run.Config.Agents[1]),
	}
	return b.app.Show(s, func(w io.Writer) {
		cli.Facts(w, "outcome", string(s.Outcome), "passes", fmt.Sprintf("%d of %d", s.Passes, run.Config.Passes), "calls", cli.Number(run.Calls),
			"notes", noteCounts(scan), "document", s.Document, "last conforming", s.Conforming,
			"warning", cli.Yes(s.NotAsked != "", s.NotAsked+" never saw the document, because pass 1 left no note"))
		for _, choice := range s.Report {
			fmt.Fprintln(w, cli.Visible(choice.String()))
		}
	})
}
