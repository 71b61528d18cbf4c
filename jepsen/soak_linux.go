package jepsen

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
	"github.com/deliberd/deliberd/jepsen/report"
)

// Rotate varies a schedule and a mix by the schedule's seed, for one run of a soak. It
// keeps some of the workloads and some of the nemeses: a few kinds of fault that meet
// again and again find more than all kinds once each.
func Rotate(s Schedule, m Mix) (Schedule, Mix, error) {
	chosen, err := m.Chosen()
	if err = cmp.Or(err, s.Check()); err != nil {
		return s, m, err
	}
	random := rand.New(rand.NewPCG(s.Seed, 2<<32))
	s.Nodes = []int{3, 4, 4, 4, 4, 5, 5, 6, 7}[random.IntN(9)]
	s.Workloads = some(random, s.Workloads, 2+random.IntN(len(s.Workloads)))
	m.Nemeses, m.Overlap = nil, 1+random.IntN(maxOverlap)
	for _, n := range some(random, chosen, 4+random.IntN(12)) {
		m.Nemeses = append(m.Nemeses, n.Name)
	}
	return s, m, nil
}

func some[T any](random *rand.Rand, from []T, n int) (chosen []T) {
	for _, i := range random.Perm(len(from))[:min(n, len(from))] {
		chosen = append(chosen, from[i])
	}
	return chosen
}

// Totals adds up the runs of a soak.
type Totals struct {
	Runs         int             `json:"runs"`
	Failed       []string        `json:"failed"`   // their folders
	Untested     int             `json:"untested"` // runs whose faults were all skipped
	Operations   int             `json:"operations"`
	Acknowledged int             `json:"acknowledged"`
	Faults       int             `json:"faults"`        // that were injected
	Effects      map[string]int  `json:"effects"`       // how often each nemesis was seen to have one
	Recoveries   []time.Duration `json:"recoveries_ns"` // one a run, ascending
	Outage       time.Duration   `json:"outage_ns"`     // the longest, of the runs that demand progress
	Peak         history.Usage   `json:"peak"`          // of the correct nodes
}

// Add counts the run of a folder.
func (t *Totals) Add(run *report.Run, dir string) {
	if t.Runs++; t.Effects == nil {
		t.Effects = map[string]int{}
	}
	if len(run.Failed()) > 0 {
		t.Failed = append(t.Failed, dir)
	}
	if run.AllSkipped() {
		t.Untested++
	}
	t.Operations, t.Acknowledged, t.Faults = t.Operations+run.Operations, t.Acknowledged+run.Acknowledged, t.Faults+run.Faults
	for _, f := range run.History.Faults {
		if f.Effect != "" {
			t.Effects[f.Nemesis]++
		}
	}
	if t.Peak = t.Peak.Max(run.Peak); run.Progress != nil {
		t.Outage = max(t.Outage, run.Progress.Outage)
	}
	t.Recoveries = append(t.Recoveries, run.Recovery)
	slices.Sort(t.Recoveries)
}
