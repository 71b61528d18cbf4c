package bench

import (
	"testing"
	"time"
)

// BenchmarkCoalition is 256 members of one Coalition who send envelopes of 1 KiB over
// HTTP to the four nodes, until they have their receipts, beside what one core needs to
// read, verify and hash each of them once. An operation is one envelope of each member.
// The ratio of the CPU times holds on a busy machine too.
//
//	go test ./bench -run '^$' -bench 'Coalition$' -benchtime 20x -cpuprofile cpu.out
func BenchmarkCoalition(b *testing.B) {
	s := newFixture(b, loopback, nil)
	defer s.stop()
	c := s.gather(maxMembers)
	defer c.http.CloseIdleConnections()
	if s.err() != nil {
		return
	}
	c.accept(c.envelopes(2))
	b.Run("members=256", func(b *testing.B) {
		requests, n := c.envelopes(b.N), float64(b.N*maxMembers)
		if s.failed(s.Settle(s.ctx)); s.err() != nil {
			b.Fatal(s.err())
		}
		start := cpuTime()
		c.ingest(requests)
		floor := cpuTime() - start
		before, err := s.leader.Status(s.ctx)
		s.failed(err)
		objects, bytes := allocated()
		b.ResetTimer()
		start, began := cpuTime(), time.Now()
		c.accept(requests)
		b.ReportMetric(n/time.Since(began).Seconds(), "envelopes/s")
		s.failed(s.Settle(s.ctx))
		used := cpuTime() - start
		objectsAfter, bytesAfter := allocated()
		after, err := s.leader.Status(s.ctx)
		s.failed(err)
		b.ReportMetric(n/float64(after.AppliedIndex-before.AppliedIndex), "envelopes/entry")
		b.ReportMetric(micros(used)/n, "cpu-µs/envelope")
		b.ReportMetric(micros(floor)/n, "floor-cpu-µs")
		b.ReportMetric(float64(used)/float64(floor), "cpu/floor")
		b.ReportMetric(float64(objectsAfter-objects)/n, "allocs/envelope")
		b.ReportMetric(float64(bytesAfter-bytes)/n, "B/envelope")
	})
}
