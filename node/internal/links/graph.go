package links

import (
	"cmp"
	"slices"
	"sync/atomic"

	"github.com/deliberd/deliberd/api"
)

// Member is what one poll has shown of a node. The polling node is a member too, and responds.
type Member struct {
	ID       string
	Voter    bool
	Responds bool
	Report   Report // nil unless it responds
}

// pair has the lower ID first.
type pair [2]string

func pairOf(a, b string) pair { return pair{min(a, b), max(a, b)} }

// Graph is the state of the links after one poll. It is safe for concurrent use, and a nil Graph has only direct links.
type Graph struct {
	faults   []api.Link
	indirect map[pair]bool // the faults, and the pairs that the next poll has to confirm
	relays   []string      // the members that can relay and be relayed
	last     atomic.Pointer[computed]
}

// New judges each link of a voter by the worse of its two ends' reports, so no member can hide a fault
// that the other end sees, or invent one between two others. A member that no voter reaches is down, and has no links.
//
// The reports of one poll disagree while a node starts or stops. A link therefore counts as broken only
// if the poll before has not found it direct either.
func New(members []Member, before *Graph) *Graph {
	g := &Graph{indirect: map[pair]bool{}}
	names := map[fingerprint]string{}
	var running []end
	for _, m := range members {
		e := end{m, fingerprintOf(m.ID)}
		names[e.print] = m.ID
		if m.Responds || slices.ContainsFunc(members, func(other Member) bool { return other.Voter && other.Report[e.print] != 0 }) {
			running = append(running, e)
		}
		if m.Report != nil {
			g.relays = append(g.relays, m.ID)
		}
	}
	slices.SortFunc(running, func(a, b end) int { return cmp.Compare(a.ID, b.ID) })
	for i, a := range running {
		for _, b := range running[i+1:] {
			there, back := a.hopTo(b, names), b.hopTo(a, names)
			if there == b.ID && back == a.ID || !a.Voter && !b.Voter {
				continue
			}
			link := api.Link{A: a.ID, B: b.ID}
			switch {
			case there == "" || back == "":
			case there != b.ID:
				link.Via = there
			default:
				link.Via = back
			}
			g.indirect[pair{a.ID, b.ID}] = true
			if link.Via != "" || before != nil && before.indirect[pair{a.ID, b.ID}] {
				g.faults = append(g.faults, link)
			}
		}
	}
	return g
}

type end struct {
	Member
	print fingerprint
}

// hopTo is the first hop to another member, or empty if there is none. Without a report nothing speaks against a direct link.
func (e end) hopTo(other end, names map[fingerprint]string) string {
	if e.Report == nil {
		return other.ID
	}
	if hop := e.Report[other.print]; hop != e.print {
		return names[hop]
	}
	return ""
}

// Faults lists the pairs without a direct link, in order of their IDs.
func (g *Graph) Faults() []api.Link {
	if g == nil {
		return nil
	}
	return slices.Clone(g.faults)
}
