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
	tables := [][][]string{r.targetTable()}
	for _, l := range r.Loads {
		tables = append(tables, l.figureTable(), l.ratioTable())
	}
	for _, rows := range append(tables, r.pacedTable(), r.distantTable(), r.baselineTable(), r.verdictTable(), r.sizeTable(), r.diskTable()) {
		if len(rows) > 1 {
			writeTable(&b, rows)
		}
	}
	for _, u := range r.Unsteady {
		fmt.Fprintf(&b, "\nThere are no figures for %d voters, which may be too many for this machine: %s.\n", u.Voters, u.Reason)
	}
	return b.String()
}

func (r *Report) targetTable() [][]string {
	rows := [][]string{{"targets", "measured", "target", "met"}}
	for _, t := range r.Targets {
		limit, met := fmt.Sprintf("≤ %g", t.Limit), "no"
		if t.AtLeast {
			limit = fmt.Sprintf("≥ %g", t.Limit)
		}
		if t.Met {
			met = "yes"
		}
		rows = append(rows, []string{t.Name, t.Measured.withInterval(), limit, met})
	}
	return rows
}

func (l Load) figureTable() [][]string {
	rows := [][]string{{l.title(), "p50, µs", "p99, µs", "writes/s", "CPU/write, µs", "allocations", "kB allocated"}}
	for _, row := range l.Rows {
		rows = append(rows, append(row.cells(row.Name, Estimate.point), row.Allocations.point(), row.Allocated.scaled(1e-3).point()))
	}
	return rows
}

func (l Load) ratioTable() [][]string {
	rows := [][]string{{subjectName + " divided by", "p50", "p99", "writes/s", "CPU/write"}}
	for _, row := range l.Rows {
		if !row.ours() {
			rows = append(rows, row.Ratios.cells(row.Name, Estimate.withInterval))
		}
	}
	return rows
}

func (r Row) ours() bool { return strings.HasPrefix(r.Name, subjectName) }

func (r *Report) pacedTable() [][]string {
	rows := [][]string{{fmt.Sprintf("%d writes a second, open loop", r.Options.Rate), "p50, µs", "p99, µs", "CPU/write, µs"}}
	for _, row := range r.Paced.Rows {
		rows = append(rows, []string{row.Name, row.P50.point(), row.P99.withInterval(), row.CPU.point()})
	}
	return rows
}

func (r *Report) distantTitle() string {
	return fmt.Sprintf("%s apart, %d writes/s", r.Options.Distance, r.Options.Rate)
}

func (r *Report) distantTable() [][]string {
	rows := [][]string{{r.distantTitle() + " over all nodes", "p50, ms", "p99, ms", "p50, delays", "deliberd's p50 divided by"}}
	for _, row := range r.Distant.Rows {
		rows = append(rows, []string{row.Name, row.P50.scaled(1e-3).point(), row.P99.scaled(1e-3).point(),
			r.distantDelays(row).withInterval(), row.Ratios.P50.withInterval()})
	}
	return rows
}

func (r *Report) baselineTable() [][]string {
	rows := [][]string{{"against a baseline", subjectName, "baseline", "ratio"}}
	for _, row := range []struct {
		name string
		Relative
	}{
		{"fast verdict and bare Raft, p50 in µs", r.FastVerdict},
		{"Coalition and ingest floor, envelopes/s", r.Coalition},
		{"Coalition and library floor, envelopes/s", r.CoalitionLibraries},
	} {
		if row.Ratio.Values != nil {
			rows = append(rows, []string{row.name, row.Subject.point(), row.Baseline.point(), row.Ratio.withInterval()})
		}
	}
	return rows
}

func (r *Report) verdictTable() [][]string {
	rows := [][]string{{fmt.Sprintf("one-way delay of %s", r.Options.Delay), "p50, ms", "p50, delays"}}
	for _, v := range r.Verdicts {
		rows = append(rows, []string{v.Name, number(v.Delays.Median * micros(r.Options.Delay) / 1000), v.Delays.withInterval()})
	}
	return rows
}

func (r *Report) sizeTable() [][]string {
	rows := [][]string{{"voters", "ordered p50, µs", "attested p50, µs", "attested writes/s", "CPU/write, µs", "per voter", "relative to 4"}}
	for _, s := range r.Sizes {
		serial, many := s.Loads[0].Rows, s.Loads[1].Rows[1]
		rows = append(rows, []string{fmt.Sprint(s.Voters), serial[0].P50.point(), serial[1].P50.point(),
			many.Throughput.point(), many.CPU.point(), r.voterCPU(s.Voters).point(), r.voterGrowth(s.Voters).point()})
	}
	return rows
}

func (r *Report) diskTable() [][]string {
	if r.StateBytes.Values == nil {
		return nil
	}
	return [][]string{{"disk usage of one node", "kB"}, {"state per three-vote Agora decision", r.StateBytes.scaled(1e-3).point()}}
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
	case v < 0.2:
		return fmt.Sprintf("%.3f", v)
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
