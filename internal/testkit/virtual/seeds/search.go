package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// search runs random plans, keeps those that reach a new state or a longer wait, and varies them.
type search struct {
	*runner
	program string

	mu     sync.Mutex
	dice   *rand.Rand
	seen   map[string]int // how many runs have reached each feature
	corpus []outcome
	climbs climbs
	runs   int
	spent  time.Duration
	ended  bool
}

// waits are the longest of each kind in a run.
func (o outcome) waits() map[string]time.Duration {
	return map[string]time.Duration{"write": o.Wait, "timestamp": o.Age, "read": o.Read, "deadline": o.Overdue}
}

// features are what makes a run worth varying, if no other has had it.
func (o outcome) features() (all []string) {
	for _, state := range o.States {
		all = append(all, fmt.Sprint(o.Voters, " ", state))
	}
	for name, wait := range o.waits() {
		for seconds := range int(wait.Seconds()) {
			all = append(all, fmt.Sprint(o.Voters, " ", name, seconds))
		}
	}
	return all
}

// explore shows f each outcome, one at a time, until it returns false or the budget is spent.
func (r *runner) explore(program string, seed uint64, f func(outcome) (more bool)) *search {
	s := &search{runner: r, program: program, dice: rand.New(rand.NewPCG(seed, 0)), seen: map[string]int{}, climbs: climbs{}}
	var all sync.WaitGroup
	for range max(1, r.parallel) {
		all.Go(func() {
			for more := true; more; {
				a := s.next()
				more = s.record(a, s.try(a), f)
			}
		})
	}
	all.Wait()
	return s
}

// attempt is a new plan, a variation of a kept one, or a step of a climb.
type attempt struct {
	seed   uint64
	flag   string
	parent json.RawMessage
	climb  *climb
}

// next gives half of the turns to new plans.
func (s *search) next() attempt {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := attempt{seed: s.dice.Uint64N(1 << 32), flag: "-explore"}
	switch s.dice.IntN(4) {
	case 0:
		a.parent = s.rarePlan()
	case 1:
		if a.climb = s.climbs.choose(s.dice); a.climb != nil {
			a.parent, a.flag = a.climb.plan, fmt.Sprint("-refine=", a.climb.episode)
		}
	}
	return a
}

// rarePlan chooses plans with rare features most often. It returns nil while none is kept.
func (s *search) rarePlan() (parent json.RawMessage) {
	total := 0.0
	for _, o := range s.corpus {
		weight := s.rarity(o) / max(o.cpu.Seconds(), 1)
		if total += weight; s.dice.Float64()*total < weight {
			parent = o.Plan
		}
	}
	return parent
}

func (s *search) rarity(o outcome) (sum float64) {
	for _, feature := range o.features() {
		sum += 1 / float64(s.seen[feature])
	}
	return sum
}

func (s *search) try(a attempt) outcome {
	if a.parent == nil {
		return s.one(s.program, a.seed, a.flag)
	}
	file := filepath.Join(s.scratch, fmt.Sprint(a.seed, ".json"))
	if err := os.WriteFile(file, a.parent, 0o600); err != nil {
		return outcome{seed: a.seed, failed: true, output: []byte(err.Error())}
	}
	return s.one(s.program, a.seed, a.flag, "-plan="+file)
}

func (s *search) record(a attempt, o outcome, f func(outcome) bool) (more bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs++
	s.spent += o.cpu
	s.ended = !f(o) || s.ended || s.spent >= s.budget || o.cpu == 0 // without CPU time, the test has not even started
	if o.failed {                                                   // its variations would only find the same
		return !s.ended
	}
	s.climbs.enter(o, a.climb)
	known := len(s.seen)
	for _, feature := range o.features() {
		s.seen[feature]++
	}
	if len(s.seen) > known {
		o.output = nil
		s.corpus = append(s.corpus, o)
	}
	return !s.ended
}

func (s *search) String() string {
	return fmt.Sprintf("%d plans in %.0f CPU s, %d kept for %d features", s.runs, s.spent.Seconds(), len(s.corpus), len(s.seen))
}

// searchAll searches the unchanged product, in which no plan may fail.
func (r *runner) searchAll(program string, seed uint64) error {
	var all []outcome
	failed, longest := 0, records{}
	s := r.explore(program, seed, func(o outcome) bool {
		if o.failed || r.trace {
			r.show("plan", o)
		}
		if fmt.Println(o); o.failed {
			failed++
		} else {
			longest.enter(o)
		}
		o.output = nil
		all = append(all, o)
		return true
	})
	summarize(all)
	longest.show(r)
	if fmt.Println(s); failed > 0 {
		return fmt.Errorf("%d plans have failed", failed)
	}
	return nil
}
