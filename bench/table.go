package bench

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Tables is the report in Markdown, aligned so that it also reads well in a terminal.
func (r *Report) Tables() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s.\n%s\n", r.Date, r.Machine, r.legend("Brackets"))
	for _, l := range r.Loads {
		figures := [][]string{{l.title(), "p50, µs", "p99, µs", "writes/s", "CPU/write, µs"}}
		ratios := [][]string{{subjectName + " divided by", "p50", "p99", "writes/s", "CPU/write"}}
		for i, row := range l.Rows {
			figures = append(figures, row.cells(row.Name, Estimate.point))
			if i > 0 {
				ratios = append(ratios, row.Ratios.cells(row.Name, Estimate.withInterval))
			}
		}
		writeTable(&b, figures)
		writeTable(&b, ratios)
	}
	if len(r.Verdicts) > 0 {
		rows := [][]string{{fmt.Sprintf("one-way delay of %s", r.Options.Delay), "p50, ms", "p50, delays"}}
		for _, v := range r.Verdicts {
			rows = append(rows, []string{v.Name, number(v.Delays.Median * micros(r.Options.Delay) / 1000), v.Delays.withInterval()})
		}
		writeTable(&b, rows)
	}
	return b.String()
}

func (r *Report) legend(marks string) string {
	if r.Loads[0].Rows[0].P50.Interval == nil {
		return fmt.Sprintf("Too few restarts (%d) for confidence intervals.", r.Options.Restarts)
	}
	return fmt.Sprintf("Medians of %d restarts. %s are confidence intervals of at least 95%%.", r.Options.Restarts, marks)
}

func (l Load) title() string {
	if l.Clients == 1 {
		return "1 client"
	}
	return fmt.Sprintf("%d clients", l.Clients)
}

func (f *Figures) cells(name string, format func(Estimate) string) []string {
	cells := []string{name}
	for _, e := range f.all() {
		cells = append(cells, format(*e))
	}
	return cells
}

func (e Estimate) point() string {
	if len(e.Values) == 0 {
		return "-"
	}
	return number(e.Median)
}

func (e Estimate) withInterval() string {
	if e.Interval == nil {
		return e.point()
	}
	return fmt.Sprintf("%s [%s, %s]", e.point(), number(e.Interval[0]), number(e.Interval[1]))
}

func number(v float64) string {
	switch {
	case v < 10:
		return fmt.Sprintf("%.2f", v)
	case v < 100:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}

// writeTable takes the first row as the head. All columns but the first are aligned right.
func writeTable(b *strings.Builder, rows [][]string) {
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	for n, row := range rows {
		fmt.Fprintf(b, "\n| %-*s |", widths[0], row[0])
		for i, cell := range row[1:] {
			fmt.Fprintf(b, " %*s |", widths[i+1], cell)
		}
		if n == 0 {
			b.WriteString("\n|" + strings.Repeat("-", widths[0]+2) + "|")
			for _, w := range widths[1:] {
				b.WriteString(strings.Repeat("-", w+1) + ":|")
			}
		}
	}
	b.WriteString("\n")
}
