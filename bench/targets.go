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
	for _, t := range []Target{
		{Name: "1 client, ordered: p50 / etcd over gRPC", Measured: one.row(subjectName).P50.over(one.row(etcd).P50), Limit: 2},
		{Name: many.title() + ", ordered: writes/s / etcd over gRPC", Measured: many.row(subjectName).Throughput.over(many.row(etcd).Throughput), Limit: 0.8, AtLeast: true},
		{Name: "1 client, attested: p50 / CometBFT", Measured: one.row(attestedName).P50.over(one.row(comet).P50), Limit: 0.2},
		{Name: many.title() + ", attested: writes/s / CometBFT", Measured: many.row(attestedName).Throughput.over(many.row(comet).Throughput), Limit: 4, AtLeast: true},
		{Name: "fast verdict at the leader: p50 / bare Raft", Measured: r.FastVerdict.Ratio, Limit: 1},
		{Name: "Coalition envelopes/s / one-core ingest floor", Measured: r.Coalition.Ratio, Limit: 0.12, AtLeast: true},
		{Name: fmt.Sprintf("allocations per write, %d nodes", Nodes), Measured: many.row(subjectName).Allocations, Limit: 300},
		{Name: fmt.Sprintf("kB allocated per write, %d nodes", Nodes), Measured: many.row(subjectName).Allocated.scaled(1e-3), Limit: 30},
		{Name: "kB of state per three-vote Agora decision", Measured: r.StateBytes.scaled(1e-3), Limit: 5},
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
