package bench

import "path"

// verifiedName is the row that bounds deliberd's speed: Raft and the signature checks, and nothing else.
const verifiedName = "bare Raft, verified"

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
	const comet = "CometBFT *"
	one, many := r.Loads[0], r.Loads[1]
	p50 := one.row(defaultName).P50.over(one.row(verifiedName).P50)
	throughput := func(peer string) Estimate { return many.row(defaultName).Throughput.over(many.row(peer).Throughput) }
	writes := "HTTP, attested, " + many.title() + ": writes/s / "
	for _, t := range []Target{
		{Name: writes + "verified bare Raft", Measured: throughput(verifiedName), Limit: 0.75, AtLeast: true},
		{Name: writes + "CometBFT", Measured: throughput(comet), Limit: 3, AtLeast: true},
		{Name: "HTTP, attested, 1 client: p50 / verified bare Raft", Measured: p50, Limit: 2},
		{Name: r.distantTitle() + ": p50 / CometBFT", Measured: r.Distant.row(comet).Ratios.P50, Limit: 0.72},
		{Name: many.title() + ": CPU/write of one voter, 31 voters / 4", Measured: r.voterGrowth(31), Limit: 1.4},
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
