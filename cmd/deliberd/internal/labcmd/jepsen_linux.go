package labcmd

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/jepsen/check"
	"github.com/deliberd/deliberd/jepsen/cluster"
	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/host"
	"github.com/deliberd/deliberd/jepsen/nemesis"
	"github.com/deliberd/deliberd/jepsen/report"
	"github.com/deliberd/deliberd/jepsen/workload"
	"github.com/deliberd/deliberd/machine"
)

// codeViolated is a run in which a checker found something, or gave up.
const codeViolated = "property_violated"

var errAllSkipped = machine.Refuse("no_fault_injected", "the report says why; `deliberd jepsen list` shows what this machine and build lack", "every fault was skipped, so nothing has passed")

// needsTestBuild refuses what the ordinary build cannot do. args follow "jepsen" in the command that can.
func needsTestBuild(what string, args ...string) error {
	return &cli.UsageError{
		Message: what + " needs the test build; this program has no attacks",
		Fix:     "in a clone, run `" + inTestBuild(append([]string{"jepsen"}, args...)...) + "`",
	}
}

func (a *app) jepsenCommand() *cobra.Command {
	return cli.Group("jepsen", "Test real node processes under injected faults", "  deliberd jepsen run",
		a.jepsenListCommand(), a.jepsenRunCommand(), a.jepsenAttacksCommand(), a.jepsenAdversaryCommand(), a.jepsenReplayCommand(), a.jepsenShrinkCommand(), a.jepsenReportCommand(), a.jepsenCleanCommand())
}

func (a *app) jepsenListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List workloads, nemeses (fault injectors), targets, checkers and missing prerequisites", Example: "  deliberd jepsen list", Args: cli.Args(),
		RunE: func(*cobra.Command, []string) error {
			self, err := os.Executable()
			if err != nil {
				return err
			}
			a.leaveOut(nemesis.Nemeses, cluster.Probe(self))
			all := map[string]any{"workloads": workload.Workloads, "nemeses": nemesis.Nemeses, "targets": nemesis.Targets, "checkers": check.Checkers}
			return a.Show(all, func(w io.Writer) {
				listing(w, "WORKLOAD", workload.Workloads, func(x workload.Workload) []string { return []string{x.Name, x.Summary} })
				listing(w, "NEMESIS GROUP", nemesis.Nemeses, func(x nemesis.Nemesis) []string { return []string{x.Name, x.Group, x.Summary} })
				listing(w, "TARGET", nemesis.Targets, func(x nemesis.Target) []string { return []string{x.Name, x.Summary} })
				listing(w, "CHECKER", check.Checkers, func(x check.Checker) []string { return []string{x.Name, x.Property} })
			})
		},
	}
}

// listing prints a table whose last column has no heading, and an empty line.
func listing[T any](w io.Writer, headings string, items []T, row func(T) []string) {
	var rows [][]string
	for _, item := range items {
		rows = append(rows, row(item))
	}
	cli.Table(w, "", append(strings.Fields(headings), ""), rows)
	fmt.Fprintln(w)
}

// leaveOut says which nemeses cannot run here and why, and names the others.
func (a *app) leaveOut(nemeses []nemesis.Nemesis, missing cluster.Missing) (usable []string) {
	lacking := map[cluster.Feature][]string{}
	for _, n := range nemeses {
		if missing[n.Needs] == nil {
			usable = append(usable, n.Name)
		} else {
			lacking[n.Needs] = append(lacking[n.Needs], n.Name)
		}
	}
	for _, feature := range slices.Sorted(maps.Keys(lacking)) {
		fmt.Fprintf(a.Err, "left out for lack of %s (%v): %s\n", feature, missing[feature], strings.Join(lacking[feature], ", "))
	}
	return usable
}

func (a *app) jepsenReportCommand() *cobra.Command {
	return &cobra.Command{
		Use: "report DIR", Short: "Recheck the history of an earlier run and rewrite its report", Example: "  deliberd jepsen report jepsen-runs/first", Args: cli.Args("DIR"),
		RunE: func(_ *cobra.Command, given []string) error {
			run, err := report.Read(given[0])
			if err != nil {
				return err
			}
			if err := run.Write(given[0]); err != nil {
				return err
			}
			return a.showJudged(run, given[0])
		},
	}
}

func (a *app) jepsenCleanCommand() *cobra.Command {
	return &cobra.Command{
		Use: "clean", Short: "Remove the disks and data left by runs whose harness was killed", Example: "  deliberd jepsen clean", Args: cli.Args(),
		RunE: func(*cobra.Command, []string) error {
			removed, err := host.Clean()
			return cmp.Or(a.Show(map[string]any{"removed": append([]string{}, removed...)}, func(w io.Writer) {
				fmt.Fprintln(w, "removed", cmp.Or(strings.Join(removed, ", "), "nothing"))
			}), err)
		},
	}
}

func (a *app) showFault(f history.Fault) {
	effect := cmp.Or(f.Effect, "no effect seen")
	if f.Skipped != "" {
		effect = "skipped: " + f.Skipped
	}
	who := f.Nodes
	if f.Target != "random" && !slices.Contains(who, f.Target) {
		who = append(slices.Clip(who), f.Target)
	}
	fmt.Fprintf(a.Err, "%6.1fs +%4.1fs  %-15s %-17s %s\n", f.Start.Seconds(), (f.End - f.Start).Seconds(), f.Nemesis, strings.Join(who, " "), effect)
}

func checkerResult(v check.Verdict) string {
	switch {
	case v.Violations > 0:
		return fmt.Sprintf("FAILED (%d): %s", v.Violations, cli.Line(v.Examples[0], 300))
	case len(v.Undecided) > 0:
		return fmt.Sprintf("UNDECIDED (%d): the search gave up on %s, which proves no violation", len(v.Undecided), cli.Line(v.Undecided[0], 300))
	case v.Checked == 0:
		return "nothing to check"
	case len(v.Excused) > 0:
		return fmt.Sprintf("ok (%d excused): %s", len(v.Excused), cli.Line(v.Excused[0], 300))
	}
	return "ok"
}

// describeContested is empty for a run in which no certificate was verified.
func describeContested(c check.Contested) string {
	if c.Certified == 0 {
		return ""
	}
	return fmt.Sprintf("%d PBFT certificates verified offline, %d of them made while a voter attacked", c.Certified, c.UnderAttack)
}

func describeExposed(c check.Contested) string {
	var all []string
	for _, node := range slices.Sorted(maps.Keys(c.Exposed)) {
		all = append(all, fmt.Sprintf("%s signed two conflicting messages; %s can prove it", node, strings.Join(c.Exposed[node], ", ")))
	}
	return strings.Join(all, "; ")
}

// whyNotPassed is nil for a run that has passed.
func whyNotPassed(run *report.Run, dir string) error {
	if failed := run.Failed(); len(failed) > 0 {
		return machine.Refuse(codeViolated, "read the report and the nodes' logs; `deliberd jepsen shrink "+dir+"` looks for a smaller case", "the run fails %s", strings.Join(failed, ", "))
	}
	if run.History.Recovery == nil {
		return machine.Refuse("interrupted", "replay it to its end", "the run did not finish, so it has not passed")
	}
	if run.AllSkipped() {
		return errAllSkipped
	}
	return nil
}

// showJudged prints the verdicts on a run, and errs if it failed.
func (a *app) showJudged(run *report.Run, dir string) error {
	page, failure, result := filepath.Join(dir, report.HTMLFile), whyNotPassed(run, dir), "passed"
	if failure != nil {
		result = "not passed"
	}
	err := a.Show(struct {
		report.Summary
		Folder string `json:"folder"`
		Report string `json:"report"`
	}{run.Summary, dir, page}, func(w io.Writer) {
		listing(w, "CHECKER CHECKED", run.Verdicts, func(v check.Verdict) []string {
			return []string{v.Checker, cli.Number(v.Checked), checkerResult(v)}
		})
		tookEffect, progress, recovery := "", "", "not measured"
		if run.Progress != nil {
			progress = describeProgress(run.Progress)
		}
		if run.History.Recovery != nil {
			tookEffect, recovery = fmt.Sprintf(", of which %d took effect", run.TookEffect), run.Recovery.Round(time.Millisecond).String()
		}
		cli.Facts(w, "operations", fmt.Sprintf("%d: %d acknowledged, %d refused, %d failed, %d unknown%s",
			run.Operations, run.Acknowledged, run.Refused, run.Operations-run.Acknowledged-run.Refused-run.Unknown, run.Unknown, tookEffect),
			"faults", fmt.Sprintf("%d, %d seen to have an effect", run.Faults, run.Effective),
			"contested rounds", describeContested(run.Contested), "equivocation", describeExposed(run.Contested),
			"progress", progress, "correct nodes", describeUsage(run.Peak), "recovery", recovery, "result", result, "report", page)
	})
	return cmp.Or(failure, err)
}

// showBriefly prints one line about one of many runs.
func (a *app) showBriefly(run *report.Run, dir string) {
	verdict := "ok"
	if failed := run.Failed(); len(failed) > 0 {
		verdict = "FAILED " + strings.Join(failed, ", ")
	} else if run.AllSkipped() {
		verdict = "untested"
	}
	if run.Progress != nil {
		verdict = describeProgress(run.Progress) + ", " + describeUsage(run.Peak) + ": " + verdict
	}
	fmt.Fprintf(a.Err, "%s: %d operations, %d faults (%d more skipped), recovery %v: %s\n", dir, run.Operations, run.Faults, len(run.History.Faults)-run.Faults, run.Recovery.Round(time.Millisecond), verdict)
}
