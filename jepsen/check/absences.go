package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// absence is a period in which a correct node could not do a voter's work.
type absence struct {
	node     string
	from, to time.Duration
	cause    string
}

func (a absence) String() string {
	return fmt.Sprintf("%s was %s from %.1fs to %.1fs", a.node, a.cause, a.from.Seconds(), a.to.Seconds())
}

// correctSamples leaves out what faulty nodes say, which must excuse nothing.
func correctSamples(h *history.History) []history.Sample {
	excused := faulty(h)
	return slices.DeleteFunc(slices.Clone(h.Samples), func(s history.Sample) bool { return excused[s.Node] })
}

// outages last from the start of a fault until its node has caught up. The fault itself ends when
// the process is launched, which on a busy machine is seconds earlier. A node gets the progress
// bound for that, so that a bug which keeps it behind does not excuse the rest of the run.
func outages(h *history.History, samples []history.Sample) (found []absence) {
	for _, f := range injected(h, false) {
		cause := "down or catching up"
		if !isRestart(f) {
			cause = "affected by " + f.Nemesis
		}
		for _, node := range f.Nodes {
			back := caughtUp(samples, node, f.End, f.End+h.Demands.Progress)
			found = append(found, absence{node, f.Start, back, cause})
		}
	}
	return found
}

// levelWithin is how far a node may trail the others and be level, since they are sampled at different times.
const levelWithin = time.Second

// caughtUp is when, in a period, a node first responded with an attested log that was level; else the period's end.
func caughtUp(samples []history.Sample, node string, from, to time.Duration) time.Duration {
	var level uint64
	earlier := samples
	for _, s := range samples {
		for ; earlier[0].At < s.At-levelWithin; earlier = earlier[1:] {
			level = max(level, earlier[0].Attested.Size)
		}
		if s.Node == node && s.At >= from && s.Attested.Size >= level {
			return min(s.At, to)
		}
	}
	return to
}

// starvations are the periods in which a node attested nothing for longer than a limit, and mostly
// waited for a processor. Neither is enough alone: a bug stops attestation too, and nodes that
// share processors often wait and keep up.
func starvations(samples []history.Sample, limit time.Duration) (found []absence) {
	for _, s := range standstills(samples) {
		took, waited := s.last.At-s.first.At, s.last.Starved-s.first.Starved
		if took > limit && waited > took/2 {
			cause := fmt.Sprintf("without a processor for %.1fs", waited.Seconds())
			found = append(found, absence{s.first.Node, s.first.At, s.last.At, cause})
		}
	}
	return found
}

// standstill lasts from a node's first sample with an attested head to its first with another, or to its last.
type standstill struct{ first, last *history.Sample }

func standstills(samples []history.Sample) (all []*standstill) {
	open := map[string]*standstill{}
	for i := range samples {
		s := &samples[i]
		current := open[s.Node]
		if current != nil {
			current.last = s
		}
		if current == nil || current.first.Attested != s.Attested {
			open[s.Node] = &standstill{s, s}
			all = append(all, open[s.Node])
		}
	}
	return all
}
