package check

import (
	"slices"
	"sort"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// revocations tells which ordered entries a reset or a fork may have revoked.
type revocations struct {
	samples map[string][]history.Sample // of each correct node, in the order of time
	reset   bool                        // the run had one
	forks   []history.Fault
}

func newRevocations(h *history.History) *revocations {
	r, excused := &revocations{samples: map[string][]history.Sample{}}, faulty(h)
	for _, s := range h.Samples {
		if r.reset = r.reset || s.Generation > 0; !excused[s.Node] {
			r.samples[s.Node] = append(r.samples[s.Node], s)
		}
	}
	for _, f := range h.Faults {
		if mayFork(h, f) {
			r.forks = append(r.forks, f)
		}
	}
	return r
}

// mayFork reports whether a leader may have given voters different entries. The generated adversary
// does so by changing Raft's frames, and causes no reset if it misleads only one voter.
func mayFork(h *history.History, f history.Fault) bool {
	led := func(s history.Sample) bool { return s.Role == "leader" && slices.Contains(f.Nodes, s.Node) }
	return f.Nemesis == "fork" && f.Effect != "" || f.Forged && slices.ContainsFunc(h.Samples, led)
}

// happened reports whether the run had a reset or a fork.
func (r *revocations) happened() bool { return r.reset || len(r.forks) > 0 }

// mayRevoke reports whether what a node showed as ordered, at some time within a period, may have
// been revoked. A misled voter stays on its fork after the fault has ended. A reset cannot have
// revoked what the node has seen attested in the view in which it was ordered.
func (r *revocations) mayRevoke(node string, from, to time.Duration) bool {
	if slices.ContainsFunc(r.forks, func(f history.Fault) bool { return f.Start <= to }) {
		return true
	}
	if !r.reset {
		return false
	}
	// A status is not read at one instant, so each step keeps one sample as a margin.
	samples := r.samples[node]
	before := max(sort.Search(len(samples), func(i int) bool { return samples[i].At >= from })-2, 0)
	for before > 0 && betweenGroups(samples[before]) {
		before--
	}
	after := sort.Search(len(samples), func(i int) bool { return samples[i].At >= to }) + 1
	for i := after; i+1 < len(samples); i++ {
		if samples[i].Attested.Size >= max(samples[after-1].Log.Size, samples[after].Log.Size) {
			first, last := samples[before], samples[i+1]
			return first.Epoch != last.Epoch || first.Generation != last.Generation
		}
	}
	return true // no sample shows it attested
}

// betweenGroups reports whether a node has unattested entries and no Raft group. During a reset it
// shows the next generation before it has dropped those entries, which are of the previous one.
func betweenGroups(s history.Sample) bool {
	return s.Role == "observer" && s.Log.Size > s.Attested.Size
}
