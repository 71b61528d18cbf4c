package bench

import (
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/node"
)

// BenchmarkAttested is what the signatures over the log cost. One client submits
// ACP responses at the leader, in process, and takes the answers as ordered and as
// attested by turns; then 256 clients submit at a cluster that signs and at one
// that does not, by turns, for the CPU time of all four nodes.
func BenchmarkAttested(b *testing.B) {
	const clients, each, quads = 256, 8, 2
	all := ratios{}
	for b.Loop() {
		signed := newFixture(b, "", nil)
		unsigned := newFixture(b, "", func(_ int, c *node.Config) { c.Unsigned = true })
		unsigned.unsigned = true
		signed.register(clients)
		unsigned.register(clients)

		var actions [][]byte
		for _, id := range signed.proposals((warmup+4*150)/clients + 1) {
			actions = append(actions, signed.responses(id)...)
		}
		submit := func(final bool) func() {
			return func() {
				answer := signed.submit(actions[0])
				if actions = actions[1:]; !final {
					return
				}
				if _, err := signed.leader.Prove(signed.ctx, "", api.Wanted{Leaf: signed.leaf(answer)}); err != nil {
					b.Fatal(err)
				}
			}
		}
		for range warmup {
			submit(true)()
		}
		var ordered, attested series
		alternate(150, func() { ordered.time(submit(false)) }, func() { attested.time(submit(true)) })
		all.micros("ordered-µs", ordered)
		all.micros("attested-µs", attested)
		all.against("attested/ordered", attested, ordered)

		prepare := func(s fixture) func(each int) cost {
			var batches [][][]byte
			for _, id := range s.proposals(1 + 2*quads*each) {
				batches = append(batches, s.responses(id))
			}
			return func(each int) cost {
				mine := batches[:each]
				batches = batches[each:]
				return loaded(clients*each, func() {
					together(clients, func(w int) {
						for _, responses := range mine {
							s.submit(responses[w])
						}
					})
				})
			}
		}
		with, without := prepare(signed), prepare(unsigned)
		with(1)
		without(1)
		var signing, plain loads
		alternate(quads, func() { plain = append(plain, without(each)) }, func() { signing = append(signing, with(each)) })
		all.add("signed-cpu-µs", median(signing.cpus()))
		all.add("unsigned-cpu-µs", median(plain.cpus()))
		all.add("signed/unsigned-cpu", median(signing.cpus())/median(plain.cpus()))
		all.add("signed/unsigned-rate", median(signing.rates())/median(plain.rates()))
		signed.stop()
		unsigned.stop()
	}
	all.report(b)
}

// leaf is the last leaf of the log once an answer is there.
func (s fixture) leaf(api.Answer) *uint64 {
	st, err := s.leader.Status(s.ctx)
	if err != nil {
		s.b.Fatal(err)
	}
	last := st.DecisionLog.Size - 1
	return &last
}
