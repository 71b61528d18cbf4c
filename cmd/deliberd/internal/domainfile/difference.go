package domainfile

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/visible"
	"github.com/deliberd/deliberd/internal/rules/authority"
)

// context is how many unchanged lines of a policy are shown around a changed one.
const context = 3

// maxCompared bounds the table with which two texts are compared. Beyond it, all lines between
// their first and their last difference count as changed.
const maxCompared = 4 << 20

// line is one line of a difference. Its mark is ' ', '-' or '+'.
type line struct {
	mark byte
	text string
}

func (l line) changed() bool { return l.mark != ' ' }

// Same reports whether two records say the same. The first may be nil.
func Same(current *authority.Record, next authority.Record) bool {
	return current != nil && slices.Equal(File{Record: *current}.YAML(), File{Record: next}.YAML())
}

// PrintChange prints the whole of a new record, marks what differs from the current one, and says
// who can change it next. current may be nil, or have a wider pattern. Of a policy it prints the
// changed lines with those around them.
func PrintChange(w io.Writer, current *authority.Record, owners []string, next authority.Record) {
	before := authority.Before(next.Domain, current, owners)
	for _, l := range compare(headLines(before), headLines(next)) {
		fmt.Fprintf(w, "%c %s\n", l.mark, visible.Text(l.text))
	}
	if lines := compare(linesOf(before.Policy), linesOf(next.Policy)); len(lines) > 0 {
		fmt.Fprintln(w, "  policy:")
		printPolicy(w, lines)
	}
	fmt.Fprintf(w, "A later change needs %s.\n", visible.Text(Guard(&next, next.Owners)))
	for _, warning := range warnings(before, next) {
		fmt.Fprintf(w, "warning: %s\n", visible.Text(warning))
	}
	if before.Rule != nil && !Same(&authority.Record{Rule: before.Rule}, authority.Record{Rule: next.Rule}) {
		fmt.Fprintln(w, "Open rounds keep the old rule. To refuse their approvals, have verifiers require the new version: --rule DOMAIN@VERSION.")
	}
}

func headLines(r authority.Record) []string {
	r.Policy = ""
	return linesOf(string(File{Record: r}.YAML()))
}

func linesOf(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

func printPolicy(w io.Writer, lines []line) {
	skipped := 0
	flush := func() {
		if skipped > 0 {
			fmt.Fprintf(w, "    (unchanged lines: %d)\n", skipped)
		}
		skipped = 0
	}
	for i, l := range lines {
		if !slices.ContainsFunc(lines[max(0, i-context):min(len(lines), i+context+1)], line.changed) {
			skipped++
			continue
		}
		flush()
		fmt.Fprintf(w, "%c   | %s\n", l.mark, visible.Text(l.text))
	}
	flush()
}

// compare lists the lines of both texts, and keeps as many of them unchanged as it can.
func compare(a, b []string) []line {
	start, end := 0, 0
	for start < min(len(a), len(b)) && a[start] == b[start] {
		start++
	}
	for end < min(len(a), len(b))-start && a[len(a)-1-end] == b[len(b)-1-end] {
		end++
	}
	return slices.Concat(marked(' ', a[:start]), align(a[start:len(a)-end], b[start:len(b)-end]), marked(' ', a[len(a)-end:]))
}

// align follows a longest common subsequence.
func align(a, b []string) (out []line) {
	if len(b) > maxCompared/(len(a)+1) {
		return append(marked('-', a), marked('+', b)...)
	}
	common := make([][]int32, len(a)+1) // of a[i:] and b[j:]
	for i := len(a); i >= 0; i-- {
		common[i] = make([]int32, len(b)+1)
		for j := len(b) - 1; j >= 0 && i < len(a); j-- {
			if common[i][j] = max(common[i+1][j], common[i][j+1]); a[i] == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	i, j := 0, 0
	for i < len(a) && j < len(b) {
		switch {
		case a[i] == b[j]:
			out, i, j = append(out, line{' ', a[i]}), i+1, j+1
		case common[i+1][j] >= common[i][j+1]:
			out, i = append(out, line{'-', a[i]}), i+1
		default:
			out, j = append(out, line{'+', b[j]}), j+1
		}
	}
	return slices.Concat(out, marked('-', a[i:]), marked('+', b[j:]))
}

func marked(mark byte, texts []string) (lines []line) {
	for _, text := range texts {
		lines = append(lines, line{mark, text})
	}
	return lines
}
