package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/node/embedded"
)

// The loads of a default run.
var (
	manyClients = load{clients: 256}
	openLoop    = load{rate: 500}
)

// BenchmarkWrite is deliberd alone: signed ACP responses at the leader of four nodes, in
// process and over HTTP. An operation is one write; CPU time and allocations are those
// of all four nodes and the client.
//
//	go test ./bench -run '^$' -bench 'Write/clients=1/' -benchtime 1000x
//	go test ./bench -run '^$' -bench 'Write/rate=500/default' -benchtime 2000x
//	go test ./bench -run '^$' -bench 'Write/clients=256/ordered' -benchtime 20000x -cpuprofile cpu.out
//	go tool pprof -top -ignore 'workload|responses' cpu.out    # without the signing
func BenchmarkWrite(b *testing.B) {
	s := newFixture(b, loopback, nil)
	defer s.stop()
	s.register(manyClients.clients)
	for _, l := range []load{{clients: 1}, manyClients, openLoop} {
		name := fmt.Sprint("clients=", l.clients)
		if l.rate > 0 {
			name = fmt.Sprint("rate=", l.rate)
		}
		for i, row := range []string{"ordered", "attested", "http-ordered", "default"} {
			b.Run(name+"/"+row, func(b *testing.B) { s.timeWrites(b, s.Writers()[i], l) })
		}
	}
}

// BenchmarkDistant is deliberd's row of the table of distant nodes.
//
//	go test ./bench -run '^$' -bench Distant -benchtime 2000x
func BenchmarkDistant(b *testing.B) {
	const distance = 40 * time.Millisecond
	var m mesh
	s := startFixture(b, m.config(distance), attemptLimit)
	defer s.stop()
	s.register(manyClients.clients)
	b.Run("default", func(b *testing.B) {
		t := s.timeWrites(b, s.atEachNode(), openLoop)
		s.failed(m.check(b.Context(), distance, []delayed{{defaultName, 3, t.latencies}}))
		b.ReportMetric(t.latencies.percentile(50)/micros(distance), "p50-delays")
	})
}

// BenchmarkVoters is the attested writes of many clients in the table of voters.
//
//	go test ./bench -run '^$' -bench 'Voters/voters=(4|16)$' -benchtime 3072x
func BenchmarkVoters(b *testing.B) {
	for _, voters := range []int{4, 7, 10, 16, 31} {
		b.Run(fmt.Sprint("voters=", voters), func(b *testing.B) {
			s := startFixture(b, embedded.Config{Nodes: voters}, attemptLimit)
			defer s.stop()
			s.register(manyClients.clients)
			b.Run("attested", func(b *testing.B) { // a level of its own, so that each b.N uses the same cluster
				t := s.timeWrites(b, s.inProcess(attestedName, api.Attested), manyClients)
				b.ReportMetric(micros(t.cpu)/float64(b.N*voters), "cpu-µs/write/voter")
			})
		})
	}
}

// timeWrites measures and reports b.N writes after a warm-up.
func (s fixture) timeWrites(b *testing.B, w Writer, l load) (t tally) {
	warm := max(warmup, l.clients, l.rate/2)
	writes, err := s.workload(warm + b.N)
	if err == nil {
		err = new(tally).measure(b.Context(), s, w, l, writes[:warm])
	}
	if b.ResetTimer(); err == nil {
		err = t.measure(b.Context(), s, w, l, writes[warm:])
	}
	if err != nil {
		b.Fatal(err)
	}
	if !s.Steady() {
		b.Log("the leader has changed, so these figures are not those of a steady state")
	}
	n := float64(b.N)
	b.ReportMetric(t.latencies.percentile(50), "p50-µs")
	b.ReportMetric(t.latencies.percentile(99), "p99-µs")
	b.ReportMetric(n/t.elapsed.Seconds(), "writes/s")
	b.ReportMetric(micros(t.cpu)/n, "cpu-µs/write")
	b.ReportMetric(float64(t.allocations)/n, "allocs/write")
	b.ReportMetric(float64(t.allocated)/n, "B/write")
	return t
}
