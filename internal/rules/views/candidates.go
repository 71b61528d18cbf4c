package views

import "slices"

// After a reset the voters avoid the leaders that they have stopped, as candidates and as sources of entries.

// advice says whom the Raft group of a view should prefer.
type advice struct {
	stopped string // the leader of the view before, which is asked for entries last
	first   string
	shunned []string
}

func (a advice) applyTo(g *Group) {
	if at := slices.Index(g.Holders, a.stopped); at >= 0 {
		g.Holders = slices.Concat(g.Holders[at+1:], g.Holders[:at+1])
	}
	g.First, g.Shunned = a.first, a.shunned
}

// stoppedLeader is the one that most voters name, if more than f do; else the one that this
// node knows. Voters that shun different leaders would split the next election.
func (m *Machine) stoppedLeader() string {
	v, named := m.voters, make([]int, len(m.peers)+1)
	for i := range m.peers {
		if s := m.heard(i); s != nil && s.View == m.View() && int(s.Leader) < len(named) {
			named[s.Leader]++
		}
	}
	if most := slices.Max(named[1:]); most > v.F() {
		return v.Node(slices.Index(named[1:], most))
	}
	return m.leader
}

// shun notes a voter that should not lead. Only the last f are, so that an honest one can.
func (m *Machine) shun(node string) {
	if node != "" {
		m.shunned = append(slices.DeleteFunc(m.shunned, func(s string) bool { return s == node }), node)
	}
	m.shunned = m.shunned[max(0, len(m.shunned)-m.voters.F()):]
}

// candidate is the first voter from a place on that is not shunned, and not known to be away.
func (m *Machine) candidate(from int) string {
	v := m.voters
	for i := range v.N() {
		at := (from + i) % v.N()
		if away := m.peers[at].status != nil && m.now-m.peers[at].heardAt > m.hearing(); !away && !slices.Contains(m.shunned, v.Node(at)) {
			return v.Node(at)
		}
	}
	return ""
}
