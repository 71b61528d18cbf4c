package check

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// warmUp is how long the clients work before their throughput counts.
const warmUp = time.Second

// Progress is how a cluster served writes while all faults of a run lasted.
type Progress struct {
	Outage time.Duration `json:"outage_ns"` // the longest time without a newly attested write
	// Attested writes a second by the workload "writes": before the first fault, and
	// from the progress bound until the faults end. Before is 0 if either was not measured.
	Before float64 `json:"before"`
	After  float64 `json:"after"`
}

// injected lists the faults that make a node faulty, or the others.
func injected(h *history.History, faulty bool) []history.Fault {
	return slices.DeleteFunc(slices.Clone(h.Faults), func(f history.Fault) bool { return f.Skipped != "" || f.Faulty != faulty })
}

// Measure returns nil for a run that demands no progress, or had no fault. In a run with a
// faulty node the time of other faults does not count: together they may leave no quorum.
func Measure(h *history.History) *Progress {
	measured, excusing := injected(h, true), injected(h, false)
	if len(measured) == 0 {
		measured, excusing = excusing, nil
	}
	if h.Demands.Progress == 0 || len(measured) == 0 || h.Recovery == nil {
		return nil
	}
	from, to := periodOf(measured)
	writes := attestedWrites(h, from)
	p := &Progress{Outage: longestOutage(writes, from, to, excusing)}
	if recovered := from + h.Demands.Progress; len(writes) > 0 && writes[0].Return+warmUp < from && recovered < to {
		p.Before, p.After = rate(writes, writes[0].Return+warmUp, from), rate(writes, recovered, to)
	}
	return p
}

// periodOf lasts from the start of the first fault until one ends.
func periodOf(faults []history.Fault) (from, to time.Duration) {
	from, to = faults[0].Start, faults[0].End // the first to end
	for _, f := range faults {
		from = min(from, f.Start)
	}
	return from, to
}

// attestedWrites are those that were acknowledged before the faults began, or by correct
// nodes, in the order of their return.
func attestedWrites(h *history.History, from time.Duration) (writes []*history.Op) {
	excused := faulty(h)
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Outcome == history.Acknowledged && op.Seq != 0 && !op.Revocable && (op.Return < from || !excused[op.Node]) {
			writes = append(writes, op)
		}
	}
	return writes
}

func longestOutage(writes []*history.Op, from, to time.Duration, excusing []history.Fault) (longest time.Duration) {
	var seq uint64
	for _, op := range writes {
		if op.Seq <= seq || op.Return > to {
			continue // a repeated response shows no progress
		}
		if seq = op.Seq; op.Return > from {
			longest, from = max(longest, unexcused(from, op.Return, excusing)), op.Return
		}
	}
	return max(longest, unexcused(from, to, excusing))
}

// unexcused is for how much of a period none of the faults lasted.
func unexcused(from, to time.Duration, faults []history.Fault) time.Duration {
	for i, f := range faults {
		if f.Start < to && from < f.End {
			return unexcused(from, f.Start, faults[i+1:]) + unexcused(f.End, to, faults[i+1:])
		}
	}
	return max(to-from, 0)
}

func rate(writes []*history.Op, from, to time.Duration) float64 {
	count := 0
	for _, op := range writes {
		if op.Workload == "writes" && from <= op.Return && op.Return < to {
			count++
		}
	}
	return float64(count) / (to - from).Seconds()
}

func progress(h *history.History, v *Verdict) {
	if p := Measure(h); p != nil {
		if v.Checked++; p.Outage > h.Demands.Progress {
			v.violate("no new write was attested for %v, the bound is %v", p.Outage.Round(time.Millisecond), h.Demands.Progress)
		}
		boundedWaits(h, v)
	}
}

func throughput(h *history.History, v *Verdict) {
	p := Measure(h)
	if p == nil || h.Demands.Throughput == 0 {
		return
	}
	if v.Checked++; p.Before == 0 {
		v.violate("throughput was not measured: that takes the workload writes, %v before the first fault, and faults that outlast the progress bound", 2*warmUp)
	} else if p.After < h.Demands.Throughput*p.Before {
		v.violate("%.0f writes a second under the faults, %.0f before: less than %g of it", p.After, p.Before, h.Demands.Throughput)
	}
}
