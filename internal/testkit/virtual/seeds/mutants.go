package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// mutant is the product with one repair taken out.
type mutant struct {
	name   string
	breaks string   // the promise, as package virtual names it
	also   string   // another promise that the same fault can break first
	seeds  []uint64 // that have found it. A run does not repeat exactly, so there are several. None: it has a plan.
	edits  []edit
}

// plan is the file of a plan that finds the mutant. The unchanged product must pass it.
func (m mutant) plan(root string) string {
	return filepath.Join(root, "internal/testkit/virtual/testdata", m.name+".json")
}

// edit replaces text that occurs once in a file.
type edit struct{ file, old, new string }

// apply returns the edited files, by their paths in the module.
func (m mutant) apply(root string) (map[string]string, error) {
	files := map[string]string{}
	for _, e := range m.edits {
		if files[e.file] == "" {
			text, err := os.ReadFile(filepath.Join(root, e.file))
			if err != nil {
				return nil, fmt.Errorf("mutant %s: %w", m.name, err)
			}
			files[e.file] = string(text)
		}
		if n := strings.Count(files[e.file], e.old); n != 1 {
			return nil, fmt.Errorf("mutant %s: %s has %q %d times; adapt the mutant to the code", m.name, e.file, e.old, n)
		}
		files[e.file] = strings.Replace(files[e.file], e.old, e.new, 1)
	}
	return files, nil
}

var mutants = []mutant{
	{
		// A leader's offer empties a follower's log although that has signed entries which are not final.
		name: "offer-deletes-signed", breaks: "durability", seeds: []uint64{20, 87, 52},
		edits: []edit{
			{"raftpath/offer.go", "p.keeper.Allows(p.keeper.LastSigned())", "p.keeper.Allows(0)"},
			{"raftpath/internal/raftlog/deletions.go", "k.drop(k.Tasks.Ctx, k.LastSigned(), func() error {", "k.drop(k.Tasks.Ctx, k.State.Final(), func() error {"},
		},
	},
	{
		// The voters' timers run eight times slower while one of them says that it is busy.
		name: "busy-slows-timers", breaks: "timeliness", seeds: []uint64{27, 37, 62},
		edits: []edit{{"internal/rules/views/reset.go", "m.grounds.pass(elapsed, m.progress())", `counted := elapsed
		for i := range m.peers {
			if s := m.heard(i); s != nil && s.Busy {
				counted = elapsed / 8
			}
		}
		m.grounds.pass(counted, m.progress())`}},
	},
	{
		// Each copy of an action that an entry refuses as busy is charged.
		name: "copies-are-charged", breaks: "once", seeds: []uint64{21, 12, 27},
		edits: []edit{
			{"fsm/apply.go", "if r.version >= feature.ChargeOnce &&", "if false &&"},
			{"fsm/apply.go", "&& r.version >= feature.ChargeOnce:", "&& false:"},
			{"fsm/apply.go", "r.version < feature.ChargeOnce {", "true {"},
			{"fsm/paid.go", "s.version < feature.ChargeOnce {", "s.version < feature.ChargeOnce || true {"},
		},
	},
	{
		// Voters sign an entry however old its timestamp is.
		name: "old-timestamps-are-signed", breaks: "timestamps", seeds: []uint64{47, 73, 92},
		edits: []edit{{"internal/rules/views/timely.go", "m.cfg.Stale == nil {", "m.cfg.Stale == nil || true {"}},
	},
	{
		// A removed voter's signature under a false snapshot counts against the next epoch's f.
		name: "accusers-outlast-their-epoch", breaks: "state",
		edits: []edit{{"node/finality/service.go", "d.others = nil", "_ = d"}},
	},
	{
		// The voters of an epoch that has ended can still sign any log.
		name: "ended-epochs-count", breaks: "proofs",
		edits: []edit{
			{"proof/epochs.go", "case ended && end.excludes(s.Head):", "case ended && end.excludes(s.Head) && false:"},
			{"proof/epochs.go", "case epoch < t.since && !closes():", "case closes() && false:"},
		},
	},
	{
		// A node does not conclude from its own log that an epoch has ended.
		name: "nodes-trust-ended-epochs", breaks: "state", also: "agreement",
		edits: []edit{{"node/finality/succession.go", "if epoch <= d.storedEpoch {", "if true {"},
			{"node/finality/succession.go", "	s.trust.Since(epoch)\n", ""},
			{"proof/epochs.go", "case ended && end.excludes(s.Head):", "case ended && end.excludes(s.Head) && false:"}},
	},
	{
		// The wait for a start is timed while q voters stop, which they can withdraw.
		name: "stops-time-a-start", breaks: "generations",
		edits: []edit{{"internal/rules/views/reset.go", "kthHighest(t.promises, v.Q())", "kthHighest(t.stops, v.Q())"}},
	},
	{
		// A read waits for the leader however long that takes.
		name: "reads-need-the-leader", breaks: "reads",
		edits: []edit{{"node/internal/core/catchup.go", "time.AfterFunc(min(n.cfg.patience(), leaderWait),", "time.AfterFunc(time.Hour,"}},
	},
	{
		// Any entry ends the wait of an overdue deadline.
		name: "any-entry-meets-a-deadline", breaks: "deadlines",
		edits: []edit{{"raftpath/internal/apply/apply.go", "if outcomes[i].Settled {", "if true {"}},
	},
}
