package labcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/eval"
)

type evalFlags struct {
	options         eval.Options
	adversary, plot string
	perArgument     bool
}

func (a *app) evalCommand() *cobra.Command {
	var f evalFlags
	cmd := &cobra.Command{
		Use:   "eval FILE.csv",
		Short: "Replay recorded answers and compare the verdicts with a plurality vote, offline",
		Long: `Replay recorded answers through the Deliberatic state machine, one round for each
task, and compare its accuracy with a plurality vote and with the best member. No
cluster is needed.

FILE.csv (- for standard input) has one row for each task and agent. The columns
domain and confidence are optional, and an answer or a truth may be empty:

  task,domain,agent,answer,confidence,truth
  17,law,ada,B,0.9,B
  17,law,bob,C,60%,B

With --adversary, a bad member replaces each task's last row. It gives the wrong
answer that most others hold, and claims perfect evidence. Its strategies:

` + adversaryHelp(),
		Example: "  deliberd eval answers.csv --plot answers.svg\n  deliberd eval answers.csv --truth-every 10 --adversary challenge-all --json",
		Args:    cli.Args("FILE.csv"),
		RunE: func(cmd *cobra.Command, given []string) error {
			if err := f.check(); err != nil {
				return err
			}
			return a.evaluate(cmd.Context(), given[0], f)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&f.options.TruthEvery, "truth-every", 1, "report the truth to the state machine after every `N`th task that has one; 0 for never")
	flags.StringVar(&f.adversary, "adversary", "", "replace each task's last row with a bad member that follows this `strategy`")
	flags.IntVar(&f.options.Limit, "limit", 0, "replay only the first `N` tasks; all by default")
	flags.Uint64Var(&f.options.Seed, "seed", 1, "seed `N` of the order in which members answer")
	flags.BoolVar(&f.perArgument, "per-argument", false, "also replay with per-argument influence, for comparison")
	flags.StringVar(&f.plot, "plot", "", "write a plot to `FILE.svg`, replacing it if it exists")
	return cmd
}

func adversaryHelp() string {
	var lines []string
	for _, adversary := range eval.Adversaries {
		lines = append(lines, fmt.Sprintf("  %-22s %s", adversary.Name, adversary.Summary))
	}
	return strings.Join(lines, "\n")
}

// check validates the flags before the replay, which may be long, and completes the options.
func (f *evalFlags) check() error {
	f.options.Adversary = eval.FindAdversary(strings.ToLower(f.adversary))
	if f.perArgument {
		f.options.Methods = append(eval.UsualMethods(), eval.PerArgument)
	}
	switch {
	case f.options.TruthEvery < 0:
		return cli.Usage("--truth-every must be 0 or more")
	case f.options.Limit < 0:
		return cli.Usage("--limit must be 0 or more")
	case f.adversary != "" && f.options.Adversary == nil:
		var names []string
		for _, adversary := range eval.Adversaries {
			names = append(names, adversary.Name)
		}
		return &cli.UsageError{Message: fmt.Sprintf("there is no adversary %q", f.adversary), Fix: "choose one of " + strings.Join(names, ", ")}
	case f.plot == "":
		return nil
	case !strings.EqualFold(filepath.Ext(f.plot), ".svg"):
		return &cli.UsageError{Message: "the plot is an SVG file, but --plot names " + f.plot, Fix: "end the file name with .svg"}
	}
	if info, err := os.Stat(filepath.Dir(f.plot)); err != nil || !info.IsDir() {
		return &cli.UsageError{Message: "cannot write " + f.plot + ": there is no such directory", Fix: "name a file in a directory that you can write to"}
	}
	return nil
}

func (a *app) evaluate(ctx context.Context, path string, f evalFlags) error {
	name, data, err := a.readAnswers(path)
	if err != nil {
		return err
	}
	progress := newEvalProgress(a.Err)
	f.options.Progress = progress.update
	report, err := eval.Run(ctx, data, f.options)
	progress.finish()
	if err != nil {
		return err
	}
	if err := a.Show(report, func(w io.Writer) { printEval(w, name, report) }); err != nil || f.plot == "" {
		return err
	}
	if err := os.WriteFile(f.plot, report.Plot(cli.Visible(filepath.Base(name))), 0o666); err != nil {
		return &cli.UsageError{Message: "cannot write " + f.plot + ": " + cli.RootCause(err).Error(), Fix: "name a file in a directory that you can write to"}
	}
	return nil
}

// readAnswers reads a file, or standard input for -, and returns a name for it.
func (a *app) readAnswers(path string) (name string, data *eval.Dataset, err error) {
	if path == "-" {
		data, err = eval.Read("standard input", a.In)
		return "standard input", data, err
	}
	file, err := os.Open(path)
	if err == nil {
		defer file.Close()
		data, err = eval.Read(path, file)
	}
	if unreadable := (*fs.PathError)(nil); errors.As(err, &unreadable) {
		err = &cli.UsageError{Message: "cannot read " + path + ": " + unreadable.Err.Error(), Fix: "name a CSV file that you can read"}
	}
	return path, data, err
}
