package sim

import "testing"

// Two of five voters fail, one of them the fixed leader, while its entries have reached only
// some followers. The rest elect a leader, and in the end the two return.
func TestEntriesAppliedOnAppendOutlastElectionsOrAReset(t *testing.T) {
	t.Parallel()
	early := 0
	for seed := range 40 {
		scenario(t, cluster(5, ""), seed, func(r *run) {
			r.writeUntil(14 * second)
			r.at(2*second, func() { r.leaks = 1000 })
			r.at(3*second, func() {
				for _, p := range r.nodes {
					if !p.group.committed(p.tip) {
						early++
					}
				}
				r.crash(r.nodes[0], r.settle)
				r.crash(r.nodes[1], r.settle)
			})
			r.at(11*second, func() { r.leaks = 0 })
		})
	}
	if early == 0 {
		t.Error("no node applied an entry before its commit")
	}
}
