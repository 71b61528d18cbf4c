package activitycmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/activityfile"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

const notShown = "that the export is complete: an event that was left out whole leaves no trace, unless it is a batch " +
	"between two others. Nor that a call happened as its row says: rows are the agents' own statements."

func verifyCommand(a *cli.App) *cobra.Command {
	var trusted, proofs string
	cmd := &cobra.Command{
		Use:   "verify FILE",
		Short: "Verify an export of activity offline",
		Long: `Verify an export of activity offline. Every item is computed again from its proof. The
command fails if an item is changed, invented or repeated, or if a proven event lacks an item
that the export's filter matches. It lists the gaps in each agent's chain of batches.

It cannot show that no event was left out whole. A CSV file is checked against the JSON lines
that were exported with it, and its rows may be in any order.`,
		Example:           "  deliberd activity verify week.jsonl --trust genesis.json\n  deliberd activity verify week.csv --trust genesis.json",
		Args:              cli.Args("FILE"),
		PersistentPreRunE: a.LoadOrLocal,
		RunE: func(_ *cobra.Command, given []string) error {
			if trusted == "" {
				return &cli.UsageError{Message: "nothing says which cluster to trust", Fix: "name its genesis.json with --trust"}
			}
			trust, err := a.ReadTrusted(trusted)
			if err != nil {
				return err
			}
			report, err := verify(given[0], proofs, trust.Check)
			if err != nil {
				return cli.IfEpochEnded(err, "export the activity again from an up-to-date node")
			}
			return a.Show(report, func(w io.Writer) {
				printReport(w, report)
				if trust.Verifier != nil && trust.Verifier.Faults() == 0 {
					fmt.Fprintln(w, cli.TooFewVoters)
				}
			})
		},
	}
	cmd.Flags().StringVar(&trusted, "trust", "", "the cluster's trust file or genesis file (required)")
	cmd.Flags().StringVar(&proofs, "proofs", "", "for a CSV file, the JSON lines that were exported with it (default: the same name with .jsonl)")
	return cmd
}

func verify(path, proofs string, check activityfile.Check) (*activityfile.Report, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, cli.Usage("cannot read %s: %v", path, cli.RootCause(err))
	}
	defer file.Close()
	if !isTable(path) && proofs == "" {
		report, err := activityfile.Verify(file, nil, check)
		return report, cli.InFile(path, err)
	}
	proofs = cmp.Or(proofs, linesOf(path))
	lines, err := os.Open(proofs)
	if err != nil {
		return nil, &cli.UsageError{
			Message: "cannot read the proofs in " + proofs + ": " + cli.RootCause(err).Error(),
			Fix:     "name the JSON lines that were exported with the table with --proofs",
		}
	}
	defer lines.Close()
	report, err := activityfile.Verify(lines, file, check)
	return report, cli.InFile(path+" with "+proofs, err)
}

func printReport(w io.Writer, r *activityfile.Report) {
	filter, _ := json.Marshal(r.Filter) // it was read as JSON
	facts := []string{
		"verified", cli.Counted(r.Items, "item") + " of " + cli.Counted(r.Events, "event"),
		"cluster", r.Cluster + cli.Yes(r.Events == 0, " (as the file says; it has no proof)"),
		"filter", string(filter) + " (as the file says)",
	}
	for _, gap := range r.Gaps {
		facts = append(facts, "gap", gap.String())
	}
	cli.Facts(w, append(facts, "not shown", notShown)...)
}
