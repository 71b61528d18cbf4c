//go:build unix

package standard_test

import (
	"encoding/json"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// BenchmarkACPResponses takes entries of ACP responses through what every node
// does with them: "prepare" decodes them, finds the keys and checks the
// signatures; "apply" applies them to a real store, in entries of 64 and
// alone. It reports the process's CPU time an action.
func BenchmarkACPResponses(b *testing.B) {
	b.Run("prepare", func(b *testing.B) {
		w := newWorld(b)
		entries := w.responses(b.N, 64)
		defer perAction(b)()
		for _, e := range entries {
			w.prepare(e)
		}
	})
	for _, batch := range []int{64, 1} {
		b.Run(fmt.Sprintf("apply-%d", batch), func(b *testing.B) {
			w := newWorld(b)
			var prepared []*fsm.Prepared
			for _, e := range w.responses(b.N, batch) {
				prepared = append(prepared, w.prepare(e))
			}
			defer perAction(b)()
			for _, p := range prepared {
				w.apply(p)
			}
		})
	}
}

// perAction reports the CPU time from now until its result is called.
func perAction(b *testing.B) func() {
	used := cpuTime()
	b.ResetTimer()
	return func() {
		b.ReportMetric(float64((cpuTime()-used).Microseconds())/float64(b.N), "cpu-µs/action")
	}
}

// responses are entries of batch responses each, n or a few more in all.
func (w *world) responses(n, batch int) (entries [][]byte) {
	const agents = 256
	var names []string
	for i := range agents {
		names = append(names, fmt.Sprintf("agent-%03d", i))
	}
	w.register(names...)
	var actions [][]byte
	for i := 0; len(entries)*batch < n; i++ {
		if i%agents == 0 {
			submit := w.action("author", "acp.submit", map[string]any{"type": "proposal", "domain": "ops", "quorum": 1_000_000_000, "payload": map[string]any{}})
			w.proposal = w.apply(w.prepare(w.entry(submit))).Answers[0].ActionID
		}
		actions = append(actions, w.action(names[i%agents], "acp.respond", map[string]any{"proposal_id": w.proposal, "response_type": "endorse", "confidence": 0.9, "reason": "fine"}))
		if len(actions) == batch {
			entries = append(entries, w.entry(actions...))
			actions = nil
		}
	}
	return entries
}

// BenchmarkFastVerdict applies, each in an entry of its own, the moderator's
// resolve of rounds of five whose standing confirmations make the verdict.
func BenchmarkFastVerdict(b *testing.B) {
	w := newWorld(b)
	agents := []string{"a1", "a2", "a3", "a4", "a5"}
	w.register(agents...)
	var prepared []*fsm.Prepared
	for range b.N {
		prepared = append(prepared, w.prepare(w.clearRound(agents)))
	}
	defer perAction(b)()
	for _, p := range prepared {
		w.apply(p)
	}
}

// clearRound prepares a round and returns the entry that resolves it.
func (w *world) clearRound(agents []string) []byte {
	do := func(actor, kind string, body any) string {
		return w.apply(w.prepare(w.entry(w.action(actor, "deliberatic."+kind, body)))).Answers[0].ActionID
	}
	evidence := func(value float64) []object {
		return []object{{"type": "performance", "value": value, "confidence": 0.1, "timestamp": "2026-01-15T10:00:00Z"}}
	}
	hour := object{"collect_ms": 3_600_000, "confirm_ms": 3_600_000, "evidence_ms": 3_600_000}
	round := do(agents[0], "open", object{"title": "Which link?", "domain": "ops", "participants": agents, "windows": hour})
	first := do(agents[0], "position", object{"round": round, "answer": "north", "text": "measured", "evidence": evidence(0.95), "probability": 0.9})
	second := do(agents[1], "position", object{"round": round, "answer": "south", "text": "measured", "evidence": evidence(0.3), "probability": 0.6})
	do(agents[2], "support", object{"round": round, "target": first, "text": "spare capacity", "evidence": evidence(0.1)})
	do(agents[3], "challenge", object{"round": round, "target": second, "text": "down twice", "evidence": evidence(0.1)})
	for _, id := range agents[2:] {
		do(id, "confirm", object{"round": round, "standing": object{"winners": []string{first}, "expires_ms": time.Now().Add(time.Hour).UnixMilli()}})
	}
	moderator := ""
	params := fmt.Appendf(nil, `{"round":%q}`, round)
	err := w.store.View(func(tx machine.Tx) error {
		text, err := w.f.Query(tx, "deliberatic.get", agents[0], params)
		var view deliberatic.View
		if err == nil {
			err = json.Unmarshal(text, &view)
		}
		moderator = view.Moderator
		return err
	})
	if err != nil {
		w.Fatal(err)
	}
	return w.entry(w.action(moderator, "deliberatic.resolve", object{"round": round}))
}

// cpuTime is what this process has used so far, user and system.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
