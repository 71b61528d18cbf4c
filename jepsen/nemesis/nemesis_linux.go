package nemesis

import (
	"slices"

	"github.com/deliberd/deliberd/jepsen/cluster"
)

// Nemesis is one kind of fault.
type Nemesis struct {
	Name    string          `json:"name"`
	Summary string          `json:"summary"`
	Group   string          `json:"group"`
	Needs   cluster.Feature `json:"needs,omitempty"`
	traits  trait
	// inject brings the fault about, waits, and heals it. The effect is empty if none was seen.
	inject func(*injection) (effect string, err error)
}

type trait uint

const (
	everyNode trait = 1 << iota // it has no target
	fatal                       // see history.Fault
	faulty

	// What a fault needs for itself. Another that needs the same meanwhile is skipped.
	usesFolder
	usesSyncs
	usesClock
	usesLimits
	usesVoters // of the whole cluster: they change one at a time, and only while none is faulty; at most f are

	nodeResources = usesFolder | usesSyncs | usesClock | usesLimits
)

// Nemeses are all from which faults are drawn. [Find] also knows those of the generated adversary.
var Nemeses = slices.Concat(
	group("process", processFaults), group("partition", partitions), group("packets", packetFaults), group("clock", clockFaults),
	group("disk", diskFaults), group("starvation", starvation), group("membership", membershipFaults), group("damage", damage), group("hostile", hostileVoters),
)

func group(name string, list []Nemesis) []Nemesis {
	for i := range list {
		list[i].Group = name
	}
	return list
}

// Find looks a nemesis up by its name.
func Find(name string) (Nemesis, bool) {
	all := slices.Concat(Nemeses, adversaries)
	i := slices.IndexFunc(all, func(n Nemesis) bool { return n.Name == name })
	if i < 0 {
		return Nemesis{}, false
	}
	return all[i], true
}

// Targeted reports whether the nemesis is aimed at one node.
func (n Nemesis) Targeted() bool { return n.traits&everyNode == 0 }
