package decidecmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/reputation"
)

func (a *app) constitutionCommand() *cobra.Command {
	return cli.Group("constitution", "Check, compare, test and ratify the rules that positions must follow",
		"  deliberd constitution check v2.yaml\n  deliberd constitution diff v1.yaml v2.yaml\n  deliberd constitution test v2.yaml --case cases.yaml\n  deliberd constitution ratify v2.yaml --as ops",
		a.constitutionCheck(), a.constitutionDiff(), a.constitutionTest(), a.constitutionRatify(), a.constitutionAmend(), a.constitutionVote(), a.constitutionShow())
}

// readConstitution reads a file and names it in what is wrong with it.
func (a *app) readConstitution(path string) (*constitution.Constitution, error) {
	_, c, err := readYAMLWith(a, path, constitution.Parse)
	return c, err
}

// constitutionText is the body that ratifies or proposes a valid constitution.
func (a *app) constitutionText(given []string) (deliberatic.RatifyBody, error) {
	text, _, err := readYAMLWith(a, given[0], constitution.Parse)
	return deliberatic.RatifyBody{Text: string(text)}, err
}

// readYAMLWith reads a file for a parser of replicated rules, whose own messages about
// syntax cannot change.
func readYAMLWith[T any](a *app, path string, parse func([]byte) (T, error)) (text []byte, v T, err error) {
	f, err := a.ReadInput(path)
	if err != nil {
		return nil, v, err
	}
	v, err = parse(f.Text)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeMalformed && r.Data["line"] == nil {
		if _, syntax := f.YAMLNode(); syntax != nil {
			return nil, v, input.Refusal(r.Code, syntax)
		}
	}
	return f.Text, v, cli.InFile(path, err)
}

func (a *app) constitutionCheck() *cobra.Command {
	return &cobra.Command{
		Use:   "check FILE",
		Short: "Validate a constitution and list the facts that positions must declare",
		Long: `Validate a constitution (- for standard input): its structure, and the names, types
and evaluation cost of its rules. Errors are reported with their line and column.
For a valid file, list the rules, the facts they use and who supplies each fact.`,
		Example: "  deliberd constitution check constitution.yaml",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			c, err := a.readConstitution(given[0])
			if err != nil {
				return err
			}
			return a.Show(c, func(w io.Writer) { printConstitution(w, c) })
		},
	}
}

func printConstitution(w io.Writer, c *constitution.Constitution) {
	fmt.Fprintf(w, "%s, version %d\n\n", c.Name, c.Version)
	var rows [][]string
	for _, b := range c.Boundaries {
		rows = append(rows, []string{b.ID, b.Rule, b.Description})
	}
	cli.Table(w, "no boundaries", []string{"BOUNDARY", "RULE", "DESCRIPTION"}, rows)
	rows = nil
	for _, p := range c.Preferences {
		rows = append(rows, []string{p.ID, p.Rule, cli.Nano(p.Delta), p.Condition})
	}
	fmt.Fprintln(w)
	cli.Table(w, "no preferences", []string{"PREFERENCE", "RULE", "DELTA", "CONDITION"}, rows)
	rows = nil
	for _, f := range c.Named {
		rows = append(rows, []string{f.Name, f.Kind(), toldBy[f.From]})
	}
	fmt.Fprintln(w)
	cli.Table(w, "no facts", []string{"FACT", "TYPE", "TOLD BY"}, rows)
	if m := c.Amendment; m != nil {
		fmt.Fprintf(w, "\nput to a %s of %s when %s, at most every %s\n", strings.ReplaceAll(m.Process, "_", " "), m.Deadline, m.Trigger, m.Cooldown)
	}
	if c.Method != "" {
		fmt.Fprintf(w, "\nevery round has the method %s\n", c.Method)
	}
	if c.Quorum != nil {
		fmt.Fprintf(w, "\nevery round demands at least: %s\n", c.Quorum)
	}
	if c.Elo != "" {
		fmt.Fprintf(w, "\nratings follow the %s Elo rule\n", c.Elo)
	}
	if c.Influence != "" {
		fmt.Fprintf(w, "\nevery round has the influence %s\n", c.Influence)
	}
	if d := c.Calibration; d != reputation.UsualDiscount {
		fmt.Fprintf(w, "\nmiscalibration counts %g times, overconfidence %g times besides, half of it after %d stated probabilities\n", d.Error, d.Overconfidence, d.Samples)
	}
}

var toldBy = map[constitution.Source]string{
	constitution.FromPosition: "the position's author",
	constitution.FromTask:     "the round's task",
	constitution.FromCluster:  "the cluster",
	constitution.FromRound:    "nobody: the verdict needs it",
}

func (a *app) constitutionDiff() *cobra.Command {
	return &cobra.Command{
		Use:     "diff OLD NEW",
		Short:   "Describe the changes between two constitutions",
		Long:    "Describe the changes between two constitutions in plain sentences, for the operators who ratify them.",
		Example: "  deliberd constitution diff v1.yaml v2.yaml",
		Args:    cli.Args("OLD", "NEW"),
		RunE: func(_ *cobra.Command, given []string) error {
			from, err := a.readConstitution(given[0])
			if err != nil {
				return err
			}
			to, err := a.readConstitution(given[1])
			if err != nil {
				return err
			}
			changes := constitution.Diff(from, to)
			return a.Show(changes, func(w io.Writer) {
				for _, c := range changes {
					fmt.Fprintln(w, c)
				}
				if len(changes) == 0 {
					fmt.Fprintln(w, "no changes")
				}
			})
		},
	}
}

func (a *app) constitutionTest() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:   "test FILE --case CASES.yaml",
		Short: "Test a constitution against example cases",
		Long: `Test a constitution against example cases. Each case gives the facts of a position
and the expected result. The exit code is 1 if any result differs.

  facts: {pii_access: false}      # defaults for all cases
  cases:
    - name: "Personal data needs consent"
      facts: {pii_access: true, consent.explicit: false, task.stakes: high}
      violations: [hb-02]         # all violated boundaries; omitted: none
      deltas: {sp-02: 0.12}       # all preferences that apply; omitted: not checked
      needs: [human_review]       # or conflict_path, supermajority; omitted: not checked

Set a fact to null to mark it as unknown.`,
		Example: "  deliberd constitution test constitution.yaml --case cases.yaml",
		Args:    cli.Args("FILE"),
		RunE: func(_ *cobra.Command, given []string) error {
			if path == "" {
				return cli.Usage("constitution test needs --case CASES.yaml")
			}
			c, err := a.readConstitution(given[0])
			if err != nil {
				return err
			}
			_, outcomes, err := readYAMLWith(a, path, c.Test)
			if err != nil {
				return err
			}
			failed := 0
			for _, o := range outcomes {
				failed += min(1, len(o.Differences))
			}
			if err := a.Show(outcomes, func(w io.Writer) { printOutcomes(w, outcomes) }); err != nil || failed == 0 {
				return err
			}
			return machine.Refuse("cases_differ", "correct the constitution, or the cases", "the constitution differs from %d of %d cases", failed, len(outcomes))
		},
	}
	cmd.Flags().StringVar(&path, "case", "", "YAML file with the test cases (required)")
	return cmd
}

func printOutcomes(w io.Writer, outcomes []constitution.Outcome) {
	for _, o := range outcomes {
		if len(o.Differences) == 0 {
			fmt.Fprintf(w, "pass  %s\n", o.Name)
			continue
		}
		fmt.Fprintf(w, "FAIL  %s\n", o.Name)
		for _, d := range o.Differences {
			fmt.Fprintf(w, "      %s\n", d)
		}
	}
}

func (a *app) constitutionRatify() *cobra.Command {
	cmd := cli.Does(a.App, deliberatic.KindRatify, "ratify FILE", "  deliberd constitution ratify v2.yaml --as ops",
		a.constitutionText,
		func(r deliberatic.Ratified) {
			fmt.Fprintln(a.Out, cli.RatifiedText(r))
			if !r.InForce {
				fmt.Fprintln(a.Out, "next, another operator: deliberd constitution ratify FILE --as OPERATOR")
			}
		}, cli.RatifiedAlready)
	cmd.Long = `Ratify a constitution (operators only). Its version must be the current version plus
one. It takes effect once more than half of all operators have run this command with
the same text.

It applies to rounds opened after that. Rounds that are already open keep the
constitution they were opened under.`
	return cmd
}

func (a *app) constitutionShow() *cobra.Command {
	var p deliberatic.ConstitutionParams
	cmd := cli.Asks(a.App, deliberatic.QueryConstitution, "show", "  deliberd constitution show --as ada\n  deliberd constitution show --version 2 --as ada > v2.yaml",
		func([]string) (deliberatic.ConstitutionParams, error) { return p, nil },
		func(v deliberatic.ConstitutionView) {
			if v.Shown == nil {
				fmt.Fprintln(a.Out, "# no constitution is in force")
			}
			if p.Version == 0 && p.Author == "" {
				printLines(a.Out, "# ", historyText(v))
			}
			if v.Shown != nil {
				fmt.Fprint(a.Export(), v.Shown.Text)
			}
		})
	cmd.Long = `Print the current constitution, preceded by comments on earlier versions, pending
ratifications, vindicated dissents and the open vote. With --version or --author,
print only the selected text, byte for byte.`
	cmd.Flags().StringVar(&p.Author, "author", "", "print the amendment text that this principal submitted")
	cmd.Flags().IntVar(&p.Version, "version", 0, "print this version instead of the current one")
	return cmd
}

// historyText says how the constitution came about, and what may change it next.
func historyText(v deliberatic.ConstitutionView) (lines []string) {
	for _, r := range v.History {
		lines = append(lines, cli.RatifiedText(r))
	}
	if e := v.Shown; e != nil && e.Vindicated > 0 {
		lines = append(lines, fmt.Sprintf("version %d followed these vindicated dissents:", e.Version))
		lines = append(lines, precedentsText(e.Precedents, e.Vindicated)...)
	}
	for _, r := range v.Waiting {
		lines = append(lines, cli.RatifiedText(r))
	}
	if v.Vindicated > 0 {
		lines = append(lines, fmt.Sprintf("%d dissents have been vindicated since the last amendment", v.Vindicated))
	}
	if len(v.Precedents) > 0 {
		lines = append(lines, precedentsText(v.Precedents, v.Vindicated)...)
	}
	if v.Cooldown != 0 {
		lines = append(lines, fmt.Sprintf("no vote begins before %s; until then all operators ratify an amendment", cli.Stamp(v.Cooldown)))
	}
	if v.Vote != nil {
		lines = append(lines, ballotText(*v.Vote)...)
	}
	return lines
}
