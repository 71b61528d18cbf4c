package decidecmd

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/bounce/folder"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) bounceCheck() *cobra.Command {
	c := &cobra.Command{
		Use:   "check DOC|DIR",
		Short: "List the open notes in a document, or score a run directory",
		Long: `For a document (- for standard input), list its open notes and any problems with
their format. The exit code is 1 if a note remains.

For a run directory, check that the agents did real work, kept the document's
structure and size, and did not delete sections to get rid of notes. The exit code
is 1 if a check fails.`,
		Example: "  deliberd bounce check plan.md --marker SECURITY\n  deliberd bounce check runs/plan",
		Args:    cli.Args("DOC or DIR"),
	}
	markers, format := markerFlag(c.Flags()), formatFlag(c.Flags())
	c.RunE = func(_ *cobra.Command, given []string) error {
		config := bounce.Config{Markers: markers(), Format: format(given[0])}
		if err := cmp.Or(config.Markers.Check(), config.Format.Check()); err != nil {
			return err
		}
		if IsFolder(given[0]) {
			return a.scoreBounce(given[0], markers())
		}
		return a.checkNotes(given[0], config)
	}
	return c
}

func (a *app) checkNotes(path string, config bounce.Config) error {
	document, err := a.readDocument(path)
	if err != nil {
		return err
	}
	scan := config.Scan(document)
	result := struct {
		Converged bool `json:"converged"`
		bounce.Scan
		Warnings []bounce.Finding `json:"warnings,omitempty"`
	}{len(scan.Notes) == 0, scan, append(scan.Findings(), config.Markers.Malformed(document)...)}
	err = a.Show(result, func(w io.Writer) {
		var rows [][]string
		for _, n := range scan.Notes {
			rows = append(rows, []string{cli.Number(n.Line), n.Marker, cli.Line(n.Text, 90)})
		}
		cli.Table(w, "converged", []string{"LINE", "MARKER", "NOTE"}, rows)
		fmt.Fprintln(w, noteCounts(scan))
		for _, f := range result.Warnings {
			fmt.Fprintln(w, "warning:", f)
		}
	})
	if err != nil || result.Converged {
		return err
	}
	return machine.Refuse("not_converged", "settle each note in the text and delete it, or have agents do so: deliberd bounce run", "%s has open notes", path)
}

func noteCounts(s bounce.Scan) string {
	inCode := s.Raw.Total() - s.Counts.Total()
	return fmt.Sprintf("%d contested, %d clarify", s.Counts.Contested, s.Counts.Clarify) +
		cli.Yes(s.Counts.Custom > 0, ", "+cli.Number(s.Counts.Custom)+" custom") + cli.Yes(inCode > 0, "; markers in code: "+cli.Number(inCode))
}

func (a *app) scoreBounce(dir string, markers bounce.Markers) error {
	artifacts, err := folder.Read(dir)
	if err != nil {
		return err
	}
	artifacts.State.CustomMarkers = append(artifacts.State.CustomMarkers, markers...)
	score := artifacts.Score()
	err = a.Show(score, func(w io.Writer) {
		var checks, notes [][]string
		for _, c := range score.Checks() {
			checks = append(checks, []string{cmp.Or(cli.Yes(c.OK, "pass"), "FAIL"), c.Name, cli.Line(c.Detail, 90)})
		}
		for _, e := range score.Ledger {
			notes = append(notes, []string{string(e.Fate), fmt.Sprintf("%d-%d", e.FirstPass, e.LastPass), e.Type, cli.Line(e.Heading, 30), cli.Line(e.Text, 60)})
		}
		cli.Table(w, "no checks", []string{"RESULT", "CHECK", "MEASURED"}, checks)
		fmt.Fprintln(w)
		cli.Table(w, "no notes in any pass", []string{"FATE", "PASSES", "MARKER", "SECTION", "NOTE"}, notes)
	})
	if err != nil || score.Pass {
		return err
	}
	return machine.Refuse("checks_failed", "compare the result with the input before you rely on it", "the run fails %s", strings.Join(score.Failed(), ", "))
}
