package check

import (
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
	r, voters := s.LastReset, votersOf(t.h, s.Epoch)
	f := (len(voters) - 1) / 3
	period := t.deadline + time.Duration(min(t.skipped(s), f))*t.deadline/2 + resetTime
	overlaps := func(from, to time.Duration) bool { return from <= r.At && r.At <= to+period }
	missing := t.byzantine(voters, r.At)
	for _, a := range t.absences {
		switch {
		case !overlaps(a.from, a.to):
		case a.node == r.Leader:
			return a.String()
		case voters[a.node] && missing[a.node] == "":
			missing[a.node] = a.String()
		}
	}
	if len(missing) > f {
		return strings.Join(slices.Sorted(maps.Values(missing)), ", and ")
	}
	for _, fault := range injected(t.h, false) {
		if !isRestart(fault) && overlaps(fault.Start, fault.End) { // the history does not say whom else it has affected
			return fmt.Sprintf("%s lasted from %.1fs to %.1fs", fault.Nemesis, fault.Start.Seconds(), fault.End.Seconds())
		}
	}
	return ""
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
