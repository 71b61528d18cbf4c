package check

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/jepsen/history"
)

// faulty are the nodes that a nemesis has made hostile, or whose data it has changed.
func faulty(h *history.History) map[string]bool {
	nodes := map[string]bool{}
	for _, f := range h.Faults {
		for _, node := range f.Nodes {
			nodes[node] = nodes[node] || f.Faulty
		}
	}
	return nodes
}

func equalRoots(h *history.History, v *Verdict) {
	type sighting struct{ node, root string }
	seen, excused, revoked := map[uint64]sighting{}, faulty(h), newRevocations(h)
	for _, s := range h.Samples {
		if excused[s.Node] {
			continue
		}
		if revoked.mayRevoke(s.Node, s.At, s.At) {
			s.Log = history.Head{}
		}
		if revoked.happened() { // a sample does not say when the other log was signed
			s.Diverged = nil
		}
		for _, head := range []history.Head{s.Log, s.Attested} {
			if first, ok := seen[head.Size]; !ok {
				seen[head.Size] = sighting{s.Node, head.Root}
			} else if head.Size > 0 {
				if v.Checked++; first.root != head.Root {
					v.violate("at %d leaves %s has root %.12s, %s has %.12s", head.Size, first.node, first.root, s.Node, head.Root)
				}
			}
		}
		for _, other := range s.Diverged {
			if !excused[other] {
				v.violate("%s says that %s has signed another log", s.Node, other)
			}
		}
	}
}

func oneLeader(h *history.History, v *Verdict) {
	type term struct{ epoch, generation, number uint64 }
	leaders, excused := map[term]string{}, faulty(h)
	// A node reads its role and its term one after the other, so only a claim made twice counts.
	claims := map[string]term{}
	for _, s := range h.Samples {
		if s.Role != "leader" || s.Closing || excused[s.Node] {
			continue
		}
		t := term{s.Epoch, s.Generation, s.Term}
		if claims[s.Node] == t {
			if v.Checked++; leaders[t] != "" && leaders[t] != s.Node {
				v.violate("%s and %s both lead in term %d of epoch %d, generation %d", leaders[t], s.Node, s.Term, s.Epoch, s.Generation)
			}
			leaders[t] = s.Node
		}
		claims[s.Node] = t
	}
}

func guilt(h *history.History, v *Verdict) {
	guilty := faulty(h)
	for _, s := range h.Samples {
		v.Checked++
		for _, accused := range s.Guilty {
			if !guilty[accused] {
				v.violate("%s holds proof against %s, which no nemesis has made faulty", s.Node, accused)
			}
		}
	}
}

// exitGrace is how long after a fatal fault its node may still be shutting down.
const exitGrace = 15 * time.Second

func noCrash(h *history.History, v *Verdict) {
	v.Checked = len(h.IDs)
	for _, e := range h.Exits {
		bug := e.Hung || strings.Contains(e.Reason, "runtime error") // which only damaged data excuse
		if !slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
			return f.Fatal && (f.Faulty || !bug) && slices.Contains(f.Nodes, e.Node) && f.Start <= e.At && e.At <= f.End+exitGrace
		}) {
			v.violate("%s exited at %v: %s", e.Node, e.At.Round(time.Millisecond), e.Reason)
		}
	}
}

func boundedRecovery(h *history.History, v *Verdict) {
	r := h.Recovery
	if r == nil {
		return
	}
	v.Checked++
	for _, problem := range r.Problems {
		v.violate("%s", problem)
	}
	for _, node := range r.Members {
		if len(r.Problems) == 0 && len(h.Logs[node]) == 0 {
			v.violate("the log of %s was not read", node)
		}
	}
	if took := r.Converged - r.Healed; took > r.Bound {
		v.violate("converged %v after the last fault, the bound is %v", took, r.Bound)
	}
}
