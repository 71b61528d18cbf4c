package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// The terms of a timely period, from docs/internals/audit.md.
const (
	spreadTime  = 500 * time.Millisecond // s
	resetTime   = 2 * time.Second        // R
	minDeadline = 4 * time.Second        // D, with the default timing
)

// timeliness decides whether the fault model promised anything to a leader.
type timeliness struct {
	h        *history.History
	correct  []history.Sample
	deadline time.Duration
	absences []absence
}

func newTimeliness(h *history.History, correct []history.Sample) timeliness {
	deadline := max(h.Demands.Turn-spreadTime, minDeadline)
	return timeliness{h, correct, deadline, append(outages(h, correct), starvations(correct, deadline/2)...)}
}

// breach says why the period before a sample's last reset was not timely, and is empty if it was. In that
// period the voters time an item for D, wait up to D/2 for each of at most f coordinators that send no start,
// and reset within R.
func (t timeliness) breach(s history.Sample) string {
	voters := votersOf(t.h, s.Epoch)
	skipped := min(t.skipped(s), tolerated(voters))
	p := period{
		leader: s.LastReset.Leader, voters: voters,
		end: s.LastReset.At, length: t.deadline + time.Duration(skipped)*t.deadline/2 + resetTime,
	}
	return cmp.Or(t.breachIn(p, nil), t.breachIn(p, t.promised(s, voters)))
}

// period is the time in which the voters have come to stop a leader.
type period struct {
	leader      string
	voters      map[string]bool
	end, length time.Duration
}

func (p period) overlaps(from, to time.Duration) bool { return from <= p.end && p.end <= to+p.length }

// tolerated is f.
func tolerated(voters map[string]bool) int { return (len(voters) - 1) / 3 }

// breachIn says why a period was not timely, and is empty if it was. notSigning describes
// the voters that were running, but could not sign.
func (t timeliness) breachIn(p period, notSigning map[string]string) string {
	missing := t.byzantine(p.voters, p.end)
	for _, a := range t.absences {
		switch {
		case !p.overlaps(a.from, a.to):
		case a.node == p.leader:
			return a.String()
		case p.voters[a.node] && missing[a.node] == "":
			missing[a.node] = a.String()
		}
	}
	for node, cause := range notSigning {
		missing[node] = cmp.Or(missing[node], cause)
	}
	if len(missing) > tolerated(p.voters) {
		return strings.Join(slices.Sorted(maps.Values(missing)), ", and ")
	}
	for _, fault := range injected(t.h, false) {
		if !isRestart(fault) && p.overlaps(fault.Start, fault.End) { // the history does not say whom else it has affected
			return fmt.Sprintf("%s lasted from %.1fs to %.1fs", fault.Nemesis, fault.Start.Seconds(), fault.End.Seconds())
		}
	}
	return ""
}

// promised describes the correct voters that could not sign in the view that a sample's last reset has ended,
// because they had promised a later one. Every reset begins with promises, so a promise counts only if the
// period before it was not timely. That period is judged for the same leader even if it did not lead yet, because
// voters skip a generation only if its coordinator fails them.
func (t timeliness) promised(s history.Sample, voters map[string]bool) map[string]string {
	found, byzantine, ended := map[string]string{}, faulty(t.h), t.endedGeneration(s)
	for _, promise := range t.h.Promises {
		binding := promise.Epoch == s.Epoch && promise.Generation > ended && promise.At <= s.LastReset.At
		if !binding || byzantine[promise.Node] || found[promise.Node] != "" {
			continue
		}
		before := period{leader: s.LastReset.Leader, voters: voters, end: promise.At, length: t.deadline + resetTime}
		if cause := t.breachIn(before, nil); cause != "" {
			found[promise.Node] = fmt.Sprintf("%s signed nothing after its promise at %.1fs (%s)",
				promise.Node, promise.At.Seconds(), cause)
		}
	}
	return found
}

// endedGeneration is the one that a sample's last reset has ended. The node may not have begun it, so the samples
// of other nodes count too, unless they are so recent that they may show the next generation already.
func (t timeliness) endedGeneration(s history.Sample) (generation uint64) {
	for _, other := range t.correct {
		earlier := other.At < s.LastReset.At-resetTime || other.Node == s.Node && other.At < s.At
		if earlier && other.Epoch == s.Epoch && !other.Closing {
			generation = max(generation, other.Generation)
		}
	}
	return generation
}

// skipped counts the generations that a sample's last reset has passed over. A node lists a reset before it
// begins the new generation, so only its later samples may have that.
func (t timeliness) skipped(s history.Sample) int {
	var before, after uint64
	for _, other := range t.correct {
		if other.Epoch == s.Epoch && sameReset(other.LastReset, s.LastReset) {
			after = max(after, other.Generation)
		}
	}
	for _, other := range t.correct {
		if other.Epoch == s.Epoch && other.Generation < after {
			before = max(before, other.Generation)
		}
	}
	return max(int(after-before)-1, 0)
}

func isRestart(f history.Fault) bool { return f.Nemesis == "kill" || f.Nemesis == "stop" }

// byzantine describes each voter that has been faulty by a time. It counts after its attack too,
// because the others may distrust it for minutes.
func (t timeliness) byzantine(voters map[string]bool, at time.Duration) map[string]string {
	found := map[string]string{}
	for _, f := range injected(t.h, true) {
		for _, node := range f.Nodes {
			if voters[node] && f.Start <= at {
				found[node] = node + " was Byzantine"
			}
		}
	}
	return found
}

// votersOf are the nodes that were seen to run Raft in an epoch. A twin has no id, and so is no second voter.
func votersOf(h *history.History, epoch uint64) map[string]bool {
	voters := map[string]bool{}
	named := slices.Collect(maps.Values(h.IDs))
	for _, s := range h.Samples {
		runsRaft := s.Role == "leader" || s.Role == "follower" || s.Role == "candidate"
		if runsRaft && s.Epoch == epoch && !s.Closing && slices.Contains(named, s.Node) {
			voters[s.Node] = true
		}
	}
	return voters
}
