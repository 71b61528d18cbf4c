package jepsen

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/nemesis"
)

// Mix says from what faults are drawn.
type Mix struct {
	Nemeses []string // names of nemeses or of their groups; none: all
	Targets []string // none: all that the workloads give rise to
	Overlap int      // how many faults there may be at a time, 0 to 5
}

// Chosen lists the nemeses that the mix names. It refuses with [CodeBadSchedule].
func (m Mix) Chosen() (chosen []nemesis.Nemesis, err error) {
	if len(m.Nemeses) == 0 {
		return slices.Clone(nemesis.Nemeses), nil
	}
	for _, name := range m.Nemeses {
		named := slices.DeleteFunc(slices.Clone(nemesis.Nemeses), func(n nemesis.Nemesis) bool { return n.Name != name && n.Group != name })
		if chosen = append(chosen, named...); len(named) == 0 {
			return nil, unknown("nemesis", name)
		}
	}
	return chosen, nil
}

// targets lists those to draw from, the likelier ones several times.
func (m Mix) targets(s Schedule) []string {
	if len(m.Targets) > 0 {
		return m.Targets
	}
	targets := append(slices.Repeat([]string{"random", "leader"}, 8), "catching-up")
	if slices.Contains(s.Workloads, "deliberatic") {
		targets = append(targets, "primary", "primary", "next-primary", "leader-primary")
	}
	return targets
}

// Generate fills a schedule's duration with faults that its seed fixes. No nemesis
// comes twice before each has come once. It refuses with [CodeBadSchedule].
func Generate(s Schedule, m Mix) (Schedule, error) {
	chosen, err := m.Chosen()
	for _, target := range m.Targets {
		err = cmp.Or(err, checkTarget(target))
	}
	if err = cmp.Or(err, s.Check(), within("overlap", m.Overlap, 0, maxOverlap)); err != nil {
		return s, err
	}
	random, targets := rand.New(rand.NewPCG(s.Seed, 1<<32)), m.targets(s)
	// Times are drawn in election timeouts, since those decide what a fault sets off.
	elections := func(from, to int) time.Duration {
		return (s.Election * time.Duration(10*from+random.IntN(10*(to-from))) / 10).Round(time.Millisecond)
	}
	s.Faults = nil
	for range m.Overlap {
		for at := elections(1, 6) % s.Duration; at < s.Duration; {
			if len(s.Faults)%len(chosen) == 0 {
				random.Shuffle(len(chosen), func(a, b int) { chosen[a], chosen[b] = chosen[b], chosen[a] })
			}
			n := chosen[len(s.Faults)%len(chosen)]
			f := nemesis.Fault{At: at, For: elections(1, 8), Nemesis: n.Name, Seed: random.Uint64N(1e6)}
			if n.Targeted() {
				f.Target = targets[random.IntN(len(targets))]
			}
			s.Faults, at = append(s.Faults, f), at+f.For+elections(1, 6+2*m.Overlap)
		}
	}
	slices.SortStableFunc(s.Faults, func(a, b nemesis.Fault) int { return cmp.Compare(a.At, b.At) })
	return s, nil
}
