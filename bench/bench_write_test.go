package bench

import (
	"fmt"
	"testing"
)

// BenchmarkWrite is deliberd alone: signed ACP responses at the leader of four nodes, in
// process and over HTTP. An operation is one write; CPU time and allocations are those
// of all four nodes and the client.
//
//	go test ./bench -run '^$' -bench 'Write/clients=1/' -benchtime 1000x
//	go test ./bench -run '^$' -bench 'Write/clients=256/ordered' -benchtime 20000x -cpuprofile cpu.out
//	go tool pprof -top -ignore 'workload|responses' cpu.out    # without the signing
func BenchmarkWrite(b *testing.B) {
	const agents = 256
	s := newFixture(b, loopback, nil)
	defer s.stop()
	s.register(agents)
	for _, clients := range []int{1, agents} {
		for i, row := range []string{"ordered", "attested", "http-ordered", "default"} {
			b.Run(fmt.Sprintf("clients=%d/%s", clients, row), func(b *testing.B) {
				w, warm := s.Writers()[i], max(warmup, clients)
				writes, err := s.workload(warm + b.N)
				if err == nil {
					err = new(tally).measure(b.Context(), s, w, load{clients: clients}, writes[:warm])
				}
				var t tally
				if b.ResetTimer(); err == nil {
					err = t.measure(b.Context(), s, w, load{clients: clients}, writes[warm:])
				}
				if err != nil {
					b.Fatal(err)
				}
				n := float64(b.N)
				b.ReportMetric(t.latencies.percentile(50), "p50-µs")
				b.ReportMetric(n/t.elapsed.Seconds(), "writes/s")
				b.ReportMetric(micros(t.cpu)/n, "cpu-µs/write")
				b.ReportMetric(float64(t.allocations)/n, "allocs/write")
				b.ReportMetric(float64(t.allocated)/n, "B/write")
			})
		}
	}
}
