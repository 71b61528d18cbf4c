package bench

import (
	"net/http"
	"testing"
	"time"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// BenchmarkLineInARoom is the work of four nodes for a person's line in a room with 5 viewers.
// The room's log grows with every line, so compare runs of the same length:
//
//	go test ./bench -run '^$' -bench LineInARoom -benchtime 150x
func BenchmarkLineInARoom(b *testing.B) {
	s := startFixture(b, embedded.Config{Nodes: Nodes, HTTP: loopback, Tune: func(_ int, c *node.Config) { c.CoalitionStart = "local" }}, time.Hour)
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	room := s.openRooms(client, 1)[0]
	b.ReportAllocs()
	cpu, lines := cpuTime(), 0
	for ; b.Loop(); lines++ {
		room.say(lines)
	}
	b.ReportMetric(micros(cpuTime()-cpu)/float64(lines), "cpu-µs/op")
	s.stop()
}
