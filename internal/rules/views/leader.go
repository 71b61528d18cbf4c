package views

import (
	"time"

	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// Leadership is how a node's Raft group gets its leader.
type Leadership uint8

// The kinds of leadership.
const (
	NoRaft  Leadership = iota // this node runs no Raft, and follows the attested log
	Elected                   // Raft elects it
	Fixed                     // the view's coordinator leads, and only a reset replaces it
)

// Planned reports whether a reset on this ground blames nobody.
func (g Ground) Planned() bool { return g == Resigned || g == Elections }

// modern reports whether all members run state-machine version 3. Earlier builds refuse
// a status with a ground after [SlowLeader], or with Cramped or Elects.
func (m *Machine) modern() bool {
	return m.grounds.seen.Upgraded || m.grounds.seen.Leadership == Fixed
}

// stateLeadership adds to this node's status what only a modern cluster understands.
func (m *Machine) stateLeadership(s *Status) {
	o := m.grounds.seen
	if !m.modern() {
		if s.Ground > SlowLeader {
			s.Ground = Stall
		}
		return
	}
	s.Cramped, s.Elects = o.Cramped, o.Leadership == Elected
	// A reset that is under way keeps its ground. A promise that the others have not joined must not keep a leader in office.
	underWay := m.Promised() != m.View().Generation && !m.sidelined(m.self)
	if (o.Resigned || m.outlived()) && !underWay { // also without a key, which asks for nothing else
		s.Stop, s.Ground = max(s.Stop, m.View().Generation+1), Resigned
	}
}

// statusIn is the recent status of a voter in this view, whether or not it can sign; else nil.
func (m *Machine) statusIn(voter int) *Status {
	if voter == m.self {
		return m.status()
	}
	if p := &m.peers[voter]; p.status != nil && p.status.View == m.View() && m.now-p.heardAt <= m.hearing() {
		return p.status
	}
	return nil
}

// resigned reports whether the leader has asked to be replaced.
func (m *Machine) resigned() bool {
	leader := m.voters.Index(m.leader)
	if leader < 0 || !m.modern() {
		return false
	}
	s := m.statusIn(leader)
	return s != nil && s.Ground == Resigned && s.Stop > m.View().Generation
}

// leaderGone reports whether the leader's statuses have ended, or have not begun in time.
func (m *Machine) leaderGone() bool {
	leader := m.voters.Index(m.leader)
	if leader < 0 || leader == m.self {
		return false
	}
	if p := &m.peers[leader]; p.status != nil {
		return m.now-p.heardAt > max(m.grounds.silence, m.interval()*3/2)
	}
	return m.grounds.silent >= m.cfg.Patience/2
}

// namedLeader is the leader that a reset on this ground is about; empty: not known. If Raft has elected
// a second leader in the view, stops and ages may date from the first, so only the ground can tell which.
func (m *Machine) namedLeader(cause Ground) string {
	coordinator := m.voters.Node(signing.Coordinator(m.voters, m.View().Generation))
	alwaysElected := !m.wasFixed && m.grounds.seen.Leadership == Elected
	switch {
	case cause == NoGround: // this node may have heard of the next leader already
		return ""
	case alwaysElected: // a Byzantine voter may give any ground
		return m.leader
	case cause == Silent && m.modern(): // only a fixed leader is timed for that, and that is the coordinator
		return coordinator
	case cause.Planned(): // this blames nobody, so it names the leader that was stopped
		return m.leader
	case !m.wasFixed, m.leader == coordinator:
		return m.leader
	}
	return ""
}

// successor is the generation to ask for when one has failed: the next whose coordinator is
// heard and has disk space, or else is heard. Only a coordinator's own conduct makes a voter
// skip it, so Byzantine voters get no more turns than honest ones.
func (m *Machine) successor(failed uint64) uint64 {
	v, cramped := m.voters, uint64(0)
	for generation := failed + 1; m.modern() && generation < failed+uint64(v.N()); generation++ {
		switch s := m.heard(signing.Coordinator(v, generation)); {
		case s == nil:
		case !s.Cramped:
			return generation
		case cramped == 0:
			cramped = generation
		}
	}
	return max(failed+1, cramped)
}

// watchMajority times for how long Raft's majority has been heard without the quorum that a reset needs.
func (m *Machine) watchMajority(elapsed time.Duration) {
	v, present, signers := m.voters, 0, 0
	for i := range m.peers {
		if s := m.statusIn(i); s != nil {
			present++
		}
		if m.heard(i) != nil {
			signers++
		}
	}
	if m.stranded += elapsed; signers >= v.Q() || 2*present <= v.N() {
		m.stranded = 0
	}
}

// NeedsElections reports whether this node must let Raft elect a leader for the rest of a view
// that began with a fixed one. That is so when the leader is gone and too few voters remain
// for a reset, or when more than f voters elect. So entries are ordered whenever Raft has a
// majority, and f Byzantine voters alone never cause an election.
func (m *Machine) NeedsElections() bool {
	if m.grounds.seen.Leadership != Fixed {
		return false
	}
	electing := 0
	for i := range m.peers {
		if s := m.statusIn(i); s != nil && s.Elects {
			electing++
		}
	}
	return electing > m.voters.F() || m.stranded >= m.cfg.Patience/2 && m.grounds.seen.Unheard >= max(m.cfg.Patience, 2*m.grounds.silence)
}

// MustResign reports whether this node was elected in a view that a reset would give a fixed
// leader. If it does not resign, the voters reset on the ground [Elections].
func (m *Machine) MustResign() bool {
	v := m.voters
	return v != nil && v.F() > 0 && m.self >= 0 && m.grounds.seen.outdated() && m.grounds.seen.Leader == v.Node(m.self) &&
		!m.grounds.seen.Pinned && m.tally().heard >= v.Q()
}
