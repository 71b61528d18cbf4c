package policycache

import (
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
)

// lineage names the changes of the voters that lead from the genesis to those who signed a proof.
// Replaced voters keep their keys. A quorum of them, such as the only founder, can sign any event
// and any successors, so a proof counts only in comparison with the others.
type lineage []string

// continues reports whether a lineage is another one, or that one with further changes.
func (l lineage) continues(other lineage) bool {
	return len(l) >= len(other) && slices.Equal(l[:len(other)], other)
}

func (l lineage) contradicts(other lineage) bool { return !l.continues(other) && !other.continues(l) }

// choose returns the latest version that the latest voters have signed. There is one from each
// node, and at least one. Where their lineages part, the known version, which may be nil, decides,
// and then the number of nodes.
func choose(found []*version, known *version) (*version, error) {
	found = slices.DeleteFunc(slices.Clone(found), func(v *version) bool {
		return known != nil && v.lineage.contradicts(known.lineage)
	})
	support := func(v *version) (nodes int) {
		for _, other := range found {
			if !v.lineage.contradicts(other.lineage) {
				nodes++
			}
		}
		return nodes
	}
	var latest *version
	for _, v := range found {
		opposed := slices.ContainsFunc(found, func(other *version) bool {
			return v.lineage.contradicts(other.lineage) && support(other) >= support(v)
		})
		switch {
		case opposed:
		case latest == nil, len(v.lineage) > len(latest.lineage), len(v.lineage) == len(latest.lineage) && v.after(latest):
			latest = v
		}
	}
	// Voters from before a disputed change have been replaced, whichever side is right.
	if latest == nil || slices.ContainsFunc(found, func(v *version) bool {
		return len(v.lineage) > len(latest.lineage) && v.lineage.continues(latest.lineage)
	}) {
		return nil, machine.Refuse(attest.CodeContradicted,
			"tell the cluster's operators, and leave the node that lies out of --node; "+
				"if it has filled the cache, delete that and the clients' memory (`deliberd help reference/trust`)",
			"the nodes prove other changes of the voters than each other, or than the cache")
	}
	return latest, nil
}
