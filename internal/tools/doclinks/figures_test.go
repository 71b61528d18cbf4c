package doclinks

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// The README's headline figures repeat the results that the benchmark writes into its page.
func TestTheReadmesFiguresAreThoseOfTheBenchmark(t *testing.T) {
	t.Parallel()
	pages := markdownPages(t)
	readme := strings.Join(strings.Fields(strings.ReplaceAll(pages["README.md"], ",", "")), " ")
	const ours, distant = "deliberd, HTTP, attested", "40ms apart"
	result := func(table, row, column string) float64 {
		return cell(t, pages["docs/internals/bench.md"], table, row, column)
	}
	milliseconds := func(microseconds float64) string { return strconv.FormatFloat(microseconds/1000, 'f', 1, 64) }
	whole := func(value float64) string { return strconv.FormatFloat(value, 'f', 0, 64) }
	peer := func(row string) string {
		return "takes " + milliseconds(result("1 client", row, "p50, µs")) + " ms and makes " +
			whole(result("256 clients", row, "writes/s"))
	}
	for _, want := range []string{
		"a signed write takes " + milliseconds(result("1 client", ours, "p50, µs")) + " ms",
		"256 clients make " + whole(result("256 clients", ours, "writes/s")) + " writes a second",
		"CometBFT " + peer("CometBFT"),
		"only crashes " + peer("bare Raft, verified"),
		"a write takes " + whole(result(distant, ours, "p50, ms")) + " ms",
		whole(result(distant, "CometBFT", "p50, ms")) + " ms in CometBFT",
	} {
		if !strings.Contains(readme, want) {
			t.Errorf("by the benchmark's results, the README must say %q", want)
		}
	}
}

// cell reads a number from the table whose first heading begins with table. row is a pattern.
func cell(t *testing.T, page, table, row, column string) float64 {
	t.Helper()
	_, rest, _ := strings.Cut(page, "\n\n| "+table)
	rest, _, _ = strings.Cut(rest, "\n\n")
	headings, _, _ := strings.Cut(rest, "\n")
	cells := strings.Split(regexp.MustCompile(`(?m)^\| `+row+`.*`).FindString(rest), "|")[1:]
	for i, heading := range strings.Split(headings, "|") {
		if strings.TrimSpace(heading) == column && i < len(cells) {
			if value, err := strconv.ParseFloat(strings.TrimSpace(cells[i]), 64); err == nil {
				return value
			}
		}
	}
	t.Fatalf("the table %q has no number for %q under %q", table, row, column)
	return 0
}
