package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// blameless are the grounds of a reset that accuse nobody.
var blameless = []string{"resigned", "elections"}

func noBlame(h *history.History, v *Verdict) {
	samples := correctSamples(h)
	v.Checked = len(samples)
	judgeCutOffs(h, samples, v)
	if h.Demands.Progress > 0 {
		judgeResets(h, samples, v)
	}
}

func judgeCutOffs(h *history.History, samples []history.Sample, v *Verdict) {
	excused, reported := faulty(h), map[[2]string]bool{}
	for _, s := range samples {
		for _, peer := range s.CutOff {
			if pair := [2]string{s.Node, peer}; !excused[peer] && !reported[pair] {
				reported[pair] = true
				v.violate("at %v %s has cut off %s, which is correct", s.At.Round(time.Millisecond), s.Node, peer)
			}
		}
	}
}

func judgeResets(h *history.History, samples []history.Sample, v *Verdict) {
	timely := newTimeliness(h, samples)
	for _, s := range accusations(samples, faulty(h)) {
		r := s.LastReset
		stopped := fmt.Sprintf("at %v the correct leader %s was stopped on the ground %s",
			r.At.Round(time.Millisecond), r.Leader, r.Ground)
		switch breach := timely.breach(s); {
		case r.Ground == "flooding": // no delay makes a leader exceed its allowance
			v.violate("%s", stopped)
		case breach == "":
			v.violate("%s, in a timely period", stopped)
		default:
			v.Excused = append(v.Excused, stopped+": "+breach)
		}
	}
}

// accusations are the first sample of each reset that blames a correct leader. Each node has its own time for it.
func accusations(samples []history.Sample, excused map[string]bool) (first []history.Sample) {
	for _, s := range samples {
		r := s.LastReset
		if r.Leader == "" || excused[r.Leader] || slices.Contains(blameless, r.Ground) {
			continue
		}
		known := slices.ContainsFunc(first, func(earlier history.Sample) bool {
			return sameReset(earlier.LastReset, r)
		})
		if !known {
			first = append(first, s)
		}
	}
	return first
}

func sameReset(a, b history.Reset) bool {
	return a.Leader == b.Leader && a.Ground == b.Ground && (a.At-b.At).Abs() <= resetTime
}
