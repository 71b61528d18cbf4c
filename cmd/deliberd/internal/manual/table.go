package manual

import (
	"slices"
	"strings"
)

const columnGap = 2

func isRow(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "|") }

// isRule reports whether a row is the one under a table's head.
func isRule(line string) bool {
	return strings.Contains(line, "-") && strings.Trim(line, "|-: \n") == ""
}

// cells splits a row at the bars that are not escaped.
func cells(line string) []string {
	const escapedBar = "\x01"
	line = strings.ReplaceAll(strings.TrimSpace(line), `\|`, escapedBar)
	row := strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "|"), "|"), "|")
	for i, cell := range row {
		row[i] = strings.ReplaceAll(strings.TrimSpace(cell), escapedBar, "|")
	}
	return row
}

// table writes aligned columns if they fit, and otherwise one record for each row.
func (f *formatter) table(lines []string) {
	var rows [][]string
	var widths []int
	for _, line := range lines {
		if isRule(line) {
			continue
		}
		row := cells(line)
		for i, cell := range row {
			row[i] = f.inline(cell)
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], columns(row[i]))
		}
		rows = append(rows, row)
	}
	total := -columnGap
	for _, width := range widths {
		total += width + columnGap
	}
	switch {
	case len(rows) == 0:
	case total <= f.width || len(rows) == 1:
		f.aligned(rows, widths)
	default:
		f.records(rows[0], rows[1:])
	}
}

func (f *formatter) aligned(rows [][]string, widths []int) {
	rule := make([]string, len(widths))
	for i, width := range widths {
		rule[i] = strings.Repeat("-", width)
	}
	for _, row := range slices.Insert(rows, 1, rule) {
		var line strings.Builder
		for i, cell := range row {
			line.WriteString(cell + strings.Repeat(" ", widths[i]-columns(cell)+columnGap))
		}
		f.out.WriteString(unglued(strings.TrimRight(line.String(), " ")) + "\n")
	}
}

// records writes a row's first cell, and under it the others. The heads of two columns are given once, above the
// records. With more columns, each cell needs its own head.
func (f *formatter) records(head []string, rows [][]string) {
	labelled := len(head) > 2
	if !labelled {
		f.wrap("", "", "["+strings.Join(head, ": ")+"]")
	}
	for _, row := range rows {
		f.blankLine()
		for i, cell := range row {
			if labelled && i < len(head) && head[i] != "" && cell != "" {
				cell = head[i] + ": " + cell
			}
			switch {
			case i == 0:
				f.wrap("", "  ", cell)
			case labelled:
				f.wrap("    ", "      ", cell)
			default:
				f.wrap("    ", "    ", cell)
			}
		}
	}
}
