// Package check judges histories. Each checker is a pure function that knows
// nothing of the nodes' code: its model of a protocol is its own.
package check

import (
	"fmt"

	"github.com/deliberd/deliberd/jepsen/history"
)

// Checker tests one property.
type Checker struct {
	Name     string `json:"name"`
	Property string `json:"property"` // what it holds the cluster to, in a sentence
	check    func(*history.History, *Verdict)
}

// Checkers are all there are.
var Checkers = []Checker{
	{"linearizable", "Operations on each proposal and vote fit one order that respects real time.", linearizable},
	{"agreement-per-index", "All nodes hold the same event at each index of the decision log.", agreementPerIndex},
	{"one-resolution", "Nothing is decided twice.", oneResolution},
	{"nothing-lost", "Every acknowledged write is in every node's log, in the entry that its answer named. Only a fork, or a reset before its attestation, revokes an ordered one.", nothingLost},
	{"exactly-once", "An action has one effect and one answer, however often it is sent, and none if no node received it.", exactlyOnce},
	{"queue", "Consumers get the log without loss, duplicate or reordering, and it has items in the order of their production.", queue},
	{"agreement-per-round", "A round has one verdict, which every node tells once any has told it.", agreementPerRound},
	{"certificates", "The evidence of a verdict verifies from the genesis, with the certificate of a contested round.", certificates},
	{"termination", "Every frozen round is decided in the end.", termination},
	{"gap-free", "No entry is missing from the decision log or from the hash chain of a Coalition.", gapFree},
	{"receipts", "What a Coalition's host has given a receipt for is in that place at every node from then on.", receipts},
	{"inclusion", "Each proof leads from its leaf to a root that a quorum has signed.", inclusion},
	{"consistency", "Each signed log extends the shorter ones.", consistency},
	{"equal-roots", "Attested logs of equal size have equal roots, at all correct nodes and all times. So have ordered ones that no reset or fork could revoke.", equalRoots},
	{"one-leader", "No term of a view has two leaders.", oneLeader},
	{"guilt", "Equivocation proofs name only faulty nodes.", guilt},
	{"no-crash", "No member exits, but under a fault that leaves it no choice.", noCrash},
	{"progress", "While the faults last, a new write is attested within each period of the schedule's progress bound, and each admitted action within the liveness bound.", progress},
	{"throughput", "After the progress bound, and while the faults last, writes reach the schedule's share of the fault-free rate.", throughput},
	{"attested-stays", "A response marked attested names the entry and the time that its action has in the end, whatever finality the client asked for.", attestedStays},
	{"no-blame", "No correct node cuts off a correct one. Under a progress bound, no reset stops a correct leader in a timely period.", noBlame},
	{"memory", "The memory of each correct node stays within the schedule's limit.", within("MiB of memory", func(u history.Usage) int { return u.MemoryMiB })},
	{"disk-growth", "The data directory of each correct node grows by no more than the schedule's limit.", within("MiB of disk growth", func(u history.Usage) int { return u.DiskMiB })},
	{"log-volume", "Each correct node logs no more lines in a minute than the schedule's limit.", within("log lines in a minute", func(u history.Usage) int { return u.LogLines })},
	{"bounded-recovery", "After the last fault every member is ready and attests new writes within the bound.", boundedRecovery},
	{"coverage", "Under a strict schedule every fault has an effect, and a contested round is certified while a voter attacks.", coverage},
}

// Verdict is what a checker found.
type Verdict struct {
	Checker    string   `json:"checker"`
	Checked    int      `json:"checked"` // how many things it looked at; 0: the run says nothing about this property
	Violations int      `json:"violations"`
	Examples   []string `json:"examples,omitempty"`  // the first violations
	Undecided  []string `json:"undecided,omitempty"` // the keys on which it gave up: neither passed nor shown to be wrong
	Excused    []string `json:"excused,omitempty"`   // what happened outside the fault model, each with its cause
}

const maxExamples = 5

func (v *Verdict) violate(format string, args ...any) {
	if v.Violations++; v.Violations <= maxExamples {
		v.Examples = append(v.Examples, fmt.Sprintf(format, args...))
	}
}

// All runs every checker.
func All(h *history.History) []Verdict {
	verdicts := make([]Verdict, len(Checkers))
	for i, c := range Checkers {
		verdicts[i].Checker = c.Name
		c.check(h, &verdicts[i])
	}
	return verdicts
}
