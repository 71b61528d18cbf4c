package bench

import (
	"fmt"
	"path"
)

// Target is one of the project's performance goals, with the figure of this run.
type Target struct {
	Name     string   `json:"name"`
	Measured Estimate `json:"measured"`
	Limit    float64  `json:"limit"`
	AtLeast  bool     `json:"at_least"` // false: at most
	Met      bool     `json:"met"`      // by the median
}

// targets leaves out those whose figure or peer was not measured.
func (r *Report) targets() (targets []Target) {
	const etcd, comet = "etcd *, gRPC", "CometBFT *"
	one, many := r.Loads[0], r.Loads[1]
	p50 := func(l Load) Estimate { return l.row(defaultName).P50.over(l.row(etcd).P50) }
	throughput := many.row(defaultName).Throughput.over(many.row(etcd).Throughput)
	for _, t := range []Target{
		{Name: "HTTP, attested, 1 client: p50 / etcd over gRPC", Measured: p50(one), Limit: 3.5},
		{Name: fmt.Sprintf("HTTP, attested, %d writes/s: p50 / etcd over gRPC", r.Options.Rate), Measured: p50(r.Paced), Limit: 4},
		{Name: "HTTP, attested, " + many.title() + ": writes/s / etcd over gRPC", Measured: throughput, Limit: 0.55, AtLeast: true},
		{Name: r.distantTitle() + ": p50 / CometBFT", Measured: r.Distant.row(comet).Ratios.P50, Limit: 0.9},
		{Name: r.distantTitle() + ": p50 in one-way delays", Measured: r.distantDelays(r.Distant.row(defaultName)), Limit: 5},
		{Name: many.title() + ": CPU/write of one voter, 16 voters / 4", Measured: r.voterGrowth(16), Limit: 1.5},
		{Name: many.title() + ": CPU/write of one voter, 31 voters / 4", Measured: r.voterGrowth(31), Limit: 2},
	} {
		if t.Met = t.Measured.Median <= t.Limit; t.AtLeast {
			t.Met = t.Measured.Median >= t.Limit
		}
		if t.Measured.Values != nil {
			targets = append(targets, t)
		}
	}
	return targets
}

// row is the row whose name matches a pattern, or an empty one.
func (l Load) row(pattern string) Row {
	for _, row := range l.Rows {
		if match, _ := path.Match(pattern, row.Name); match {
			return row
		}
	}
	return Row{}
}
