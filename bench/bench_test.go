// The benchmarks of this package set a whole cluster beside what its libraries
// do as they come (bareRaft) and beside a bare exchange of signed votes
// (exchange): all nodes in one process, on one disk, single operations
// alternated in the order floor, subject, subject, floor. An iteration is one
// restart of everything, and the order of creation is swapped with each; take
// an odd number of them:
//
//	go test ./bench -run '^$' -bench . -benchtime 5x
//
// takes three to four minutes on two cores and prints medians over the
// restarts, and of ratios the lowest and the highest. Times are those of one
// machine at one time; ratios hold. With TMPDIR on a file system in memory the
// disk costs nothing and what remains is the work of all four nodes on the
// cores of one machine.

package bench

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
)

// fixture is a subject whose errors fail a benchmark.
type fixture struct {
	*subject
	b *testing.B
}

// newFixture starts four nodes with doors at the address http; "": without any.
func newFixture(b *testing.B, http string, tune func(i int, c *node.Config)) fixture {
	return startFixture(b, embedded.Config{Nodes: Nodes, HTTP: http, Tune: tune}, 5*time.Minute)
}

func startFixture(b *testing.B, cfg embedded.Config, limit time.Duration) fixture {
	ctx, cancel := context.WithTimeout(b.Context(), limit)
	b.Cleanup(cancel)
	cfg.Dir = b.TempDir()
	s, err := startSubject(ctx, cfg, limit)
	if err != nil {
		b.Fatal(err)
	}
	return fixture{s, b}
}

func (s fixture) stop() {
	if err := errors.Join(s.err(), s.Close()); err != nil {
		s.b.Fatal(err)
	}
}

// rigs are the subject and the floor of one restart.
type rigs struct {
	fixture
	floor *bareRaft
}

func (r rigs) bare(entry []byte) { r.failed(r.floor.apply(entry)) }

// restart starts both in this process; floorFirst swaps who comes first.
func restart(b *testing.B, floorFirst bool) (r rigs) {
	if !floorFirst {
		r.fixture = newFixture(b, "", nil)
	}
	var err error
	if r.floor, err = startBareRaft(b.Context(), b.TempDir(), nil); err != nil {
		b.Fatal(err)
	}
	if floorFirst {
		r.fixture = newFixture(b, "", nil)
	}
	return r
}

// restarts runs a measurement once an iteration, on fresh clusters; a restart
// in which leadership moved counts for nothing.
func restarts(b *testing.B, measure func(rigs, ratios)) {
	all, floorFirst := ratios{}, false
	for b.Loop() {
		for {
			r, one := restart(b, floorFirst), ratios{}
			measure(r, one)
			steady := r.Steady()
			r.failed(r.floor.Close())
			r.stop()
			if steady {
				for unit, v := range one {
					all[unit] = append(all[unit], v...)
				}
				break
			}
		}
		floorFirst = !floorFirst
	}
	all.report(b)
}

// alternate runs n quads of single operations.
func alternate(n int, floor, subject func()) {
	for range n {
		for _, isFloor := range quad {
			if isFloor {
				floor()
			} else {
				subject()
			}
		}
	}
}

const warmup = 64 // operations before anything is counted

// BenchmarkRespondSerial is one client that submits ACP responses at the
// leader, in process, one after the other, beside bare Apply.
func BenchmarkRespondSerial(b *testing.B) {
	const quads = 300
	restarts(b, func(r rigs, out ratios) {
		r.register(256)
		var actions [][]byte
		for _, id := range r.proposals((warmup+2*quads)/256 + 1) {
			actions = append(actions, r.responses(id)...)
		}
		entry := actions[0]
		respond := func() {
			r.submit(actions[0])
			actions = actions[1:]
		}
		for range warmup {
			r.bare(entry)
			respond()
		}
		var floors, subjects series
		alternate(quads, func() { floors.time(func() { r.bare(entry) }) }, func() { subjects.time(respond) })
		out.micros("bare-µs", floors)
		out.micros("respond-µs", subjects)
		out.against("respond/bare", subjects, floors)
	})
}

// BenchmarkFastVerdict is the moderator's resolve of a round whose standing
// confirmations make the verdict in that very apply: until the leader answers,
// and until the subscribers of all four nodes have the verdict.
func BenchmarkFastVerdict(b *testing.B) {
	const quads = 60
	restarts(b, func(r rigs, out ratios) {
		r.register(100)
		rounds := r.clearRounds(warmup/4 + 2*quads)
		entry := rounds[0].action
		verdicts := r.watch()
		var floors, leader, all series
		decide := func() {
			start := time.Now()
			answer := r.submit(rounds[0].action)
			leader = append(leader, time.Since(start))
			if !decided(answer) {
				b.Fatalf("the resolve made no verdict: %s, %v", answer.Result, r.err())
			}
			all = append(all, r.everywhere(verdicts, rounds[0].id).Sub(start))
			rounds = rounds[1:]
		}
		for range warmup / 4 {
			r.bare(entry)
			decide()
		}
		leader, all = nil, nil
		alternate(quads, func() { floors.time(func() { r.bare(entry) }) }, decide)
		out.micros("bare-µs", floors)
		out.micros("leader-µs", leader)
		out.micros("all-µs", all)
		out.against("leader/bare", leader, floors)
		out.against("all/bare", all, floors)
	})
}

// BenchmarkConflictVerdict is a contested round from the action that freezes
// it until the subscribers of all four nodes have the certified verdict,
// beside bare Apply and beside the signed exchange of four nodes.
func BenchmarkConflictVerdict(b *testing.B) {
	const quads = 60
	restarts(b, func(r rigs, out ratios) {
		r.register(100)
		rounds := r.closeRounds(warmup/4 + 2*quads)
		entry := rounds[0].action
		ring := newExchange(b, r.floor.hosts)
		defer ring.stop()
		verdicts := r.watch()
		var floors, exchanges, leader, all series
		decide := func() {
			start := time.Now()
			r.submit(rounds[0].action)
			leader = append(leader, time.Since(start))
			all = append(all, r.everywhere(verdicts, rounds[0].id).Sub(start))
			rounds = rounds[1:]
		}
		bare := func() {
			floors.time(func() { r.bare(entry) })
			exchanges.time(ring.decide)
		}
		for range warmup / 4 {
			bare()
			decide()
		}
		floors, exchanges, leader, all = nil, nil, nil, nil
		alternate(quads, bare, decide)
		out.micros("bare-µs", floors)
		out.micros("exchange-µs", exchanges)
		out.micros("freeze-µs", leader)
		out.micros("all-µs", all)
		out.against("all/bare", all, floors)
		out.against("all/exchange", all, exchanges)
		// The path is two entries with an exchange between them.
		out.add("all/(2bare+exchange)", all.percentile(50)/(2*floors.percentile(50)+exchanges.percentile(50)))
	})
}
