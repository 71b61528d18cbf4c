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
	throughput := many.row(defaultName).Throughput
	for _, t := range []Target{
		{Name: "HTTP, attested, 1 client: p50 / etcd over gRPC", Measured: p50(one), Limit: 3},
		{Name: fmt.Sprintf("HTTP, attested, %d writes/s: p50 / etcd over gRPC", r.Options.Rate), Measured: p50(r.Paced), Limit: 6},
		{Name: "HTTP, attested, " + many.title() + ": writes/s / etcd over gRPC", Measured: throughput.over(many.row(etcd).Throughput), Limit: 0.45, AtLeast: true},
		{Name: "HTTP, attested, " + many.title() + ": writes/s / CometBFT", Measured: throughput.over(many.row(comet).Throughput), Limit: 4, AtLeast: true},
		{Name: "write to the leader, attested at all nodes, in one-way delays", Measured: r.delays(attestedWrite + atAllNodes), Limit: 3.5},
		{Name: "contested verdict at all nodes, in one-way delays", Measured: r.delays(contestedName), Limit: 8},
		{Name: "Coalition envelopes/s / library floor", Measured: r.CoalitionLibraries.Ratio, Limit: 0.15, AtLeast: true},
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

// delays is the figure of a row of the delay table, or an empty one.
func (r *Report) delays(name string) Estimate {
	for _, v := range r.Verdicts {
		if v.Name == name {
			return v.Delays
		}
	}
	return Estimate{}
}
