package decidecmd

// Every command that shows a merit round prints its evidence and its head count with these functions.

import (
	"io"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/proof/evidence"
)

// printItems lists measurements by themselves too, since one may support no position.
func printItems(w io.Writer, items []evidence.Item, measurements []deliberatic.Measurement) {
	var rows [][]string
	for _, i := range items {
		rows = append(rows, []string{i.Argument, i.Author, string(i.Kind), string(i.Status), i.By,
			cli.Line(i.Source, 60), cli.Line(i.Text, 100)})
	}
	if rows != nil {
		cli.Table(w, "", []string{"EVIDENCE OF", "AUTHOR", "KIND", "STATUS", "BY", "SOURCE", "TEXT"}, rows)
	}
	for _, m := range measurements {
		cli.Facts(w, "measurement", cli.Line(evidence.MeasurementText(m), 300))
	}
}

// headCountFacts names a position by its author if it is among the ranked, and otherwise by its ID.
func headCountFacts(h *deliberatic.HeadCount, ranked []deliberatic.Strength) []string {
	if h == nil {
		return nil
	}
	name := func(id string) string {
		for _, s := range ranked {
			if s.Position == id {
				return "position of " + s.Author
			}
		}
		return id
	}
	return []string{
		"head count", evidence.HeadCountText(*h, name),
		"not counted", cli.Yes(len(h.Excluded) > 0, strings.Join(h.Excluded, ", ")+", for false quotations"),
	}
}

func documentFacts(documents []deliberatic.Document) (pairs []string) {
	for _, d := range documents {
		pairs = append(pairs, "document", cli.Cell(d.Name+", SHA-256 "+d.SHA256))
	}
	return pairs
}

// sumsVoices reports whether a method adds up voices, and so has no graph of arguments.
func sumsVoices(method string) bool {
	return method == deliberatic.Merit || method == deliberatic.TrackRecord
}
