//go:build unix

package standard_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// BenchmarkDueRounds applies what 300 rounds cost that end together: in how
// many entries, and how long the longest takes.
func BenchmarkDueRounds(b *testing.B) {
	for _, shape := range []struct{ participants, arguments, text int }{{4, 5, 10}, {4, 40, 10}, {4, 5, 8000}, {256, 0, 0}} {
		b.Run(fmt.Sprintf("participants=%d,arguments=%d,text=%d", shape.participants, shape.arguments, shape.text), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				w := newWorld(b)
				w.rounds(300, shape.participants, shape.arguments, shape.text)
				b.StartTimer()
				entries, longest := w.pass(time.Now().Add(2 * time.Hour))
				b.ReportMetric(float64(entries), "entries")
				b.ReportMetric(float64(longest.Milliseconds()), "ms/longest")
			}
		})
	}
}

// rounds opens n rounds with so many arguments each, which end in an hour.
func (w *world) rounds(n, participants, arguments, text int) {
	var agents []string
	for i := range participants {
		agents = append(agents, fmt.Sprintf("agent-%03d", i))
	}
	w.register(agents...)
	hour := object{"collect_ms": 3_600_000, "confirm_ms": 3_600_000, "evidence_ms": 3_600_000}
	words := strings.Repeat("x", text)
	for range n / 10 {
		var opens, rest [][]byte
		for range 10 {
			opens = append(opens, w.action(agents[0], "deliberatic.open", object{"title": "Which?", "participants": agents, "windows": hour}))
		}
		for _, a := range w.apply(w.prepare(w.entry(opens...))).Answers {
			for i := range arguments {
				kind, body := "deliberatic.position", object{"round": a.ActionID, "answer": i, "text": words}
				if i >= len(agents) {
					kind, body = "deliberatic.support", object{"round": a.ActionID, "target": idOf(rest[len(rest)-1]), "text": words}
				}
				rest = append(rest, w.action(agents[i%len(agents)], kind, body))
			}
		}
		w.apply(w.prepare(w.entry(rest...)))
	}
}

func idOf(action []byte) string {
	u, err := sign.Read(action)
	if err != nil {
		panic(err)
	}
	return u.Action().ID
}

// pass applies empty entries until nothing is due at a time.
func (w *world) pass(at time.Time) (entries int, longest time.Duration) {
	e, err := fsm.DecodeEntry(w.entry())
	if err != nil {
		w.Fatal(err)
	}
	e.Stamp = machine.Stamp(at.UnixMilli())
	for {
		var next machine.Stamp
		err := w.store.View(func(tx machine.Tx) (err error) { next, _, err = w.f.Next(tx); return err })
		if err != nil {
			w.Fatal(err)
		}
		if next == 0 || next > e.Stamp {
			return entries, longest
		}
		began := time.Now()
		w.apply(w.prepare(e.Encode()))
		longest = max(longest, time.Since(began))
		entries++
	}
}
