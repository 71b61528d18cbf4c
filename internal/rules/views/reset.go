package views

import (
	"slices"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// resetState is this node's part in ending the view.
type resetState struct {
	stop      uint64 // the generation that this node asks for; 0: none
	ground    Ground
	stopUntil time.Duration // a stop is not withdrawn earlier, so that all voters see the same stops
	cause     Ground        // of the reset under way
	isolated  time.Duration // for how long no quorum has been heard
	joining   time.Duration // for how long f+1 voters have asked for a reset, with nothing attested
	awaiting  time.Duration // for how long q voters have promised the generation whose start is missing
}

// resets reports whether this node takes part in resets. With f = 0 one stop would
// outvote nobody's fault.
func (m *Machine) resets() bool {
	return !m.cfg.Passive && m.signer.HasKey() && m.voters.F() > 0 && !m.grounds.seen.Pinned
}

// tally is what the voters that are heard say.
type tally struct {
	f               int
	heard           int
	late            bool     // the others have reset the log without this node
	stops, promises []uint64 // of each voter; a promise is a stop that never expires
	grounds         [groundCount]int
}

func (m *Machine) tally() tally {
	t := tally{f: m.voters.F(), stops: make([]uint64, len(m.peers)), promises: make([]uint64, len(m.peers))}
	ahead := 0
	for i := range m.peers {
		s := m.heard(i)
		if s == nil {
			continue
		}
		t.heard++
		if s.View.Generation > m.View().Generation {
			ahead++
		}
		t.stops[i], t.promises[i] = max(s.Stop, s.Promised), s.Promised
		if t.stops[i] > m.View().Generation {
			t.grounds[s.Ground]++
		}
	}
	t.late = ahead > t.f || m.signer.Overtaken()
	return t
}

// ground is the one that most voters give. Byzantine voters alone make no reset a planned one.
func (t *tally) ground() (most Ground) {
	if t.late { // what this node sees now is the result of that reset, not its cause
		return NoGround
	}
	t.grounds[NoGround] = 0
	for g, count := range t.grounds {
		if count > 0 && count >= t.grounds[most] && (count > t.f || !Ground(g).Planned()) {
			most = Ground(g)
		}
	}
	return most
}

// watch runs the timers. The honest voters are a quorum, so nothing that f voters say stops or slows them.
// Without a quorum no leader is to blame, and they pause. They begin anew only after a whole deadline
// without one: a relay can cause a shorter silence again and again without being replaced.
func (m *Machine) watch(elapsed time.Duration) {
	defer func() { m.grounds.deadline.pass(elapsed, max(m.grounds.oldest(), m.awaiting)) }()
	if !m.resets() {
		m.grounds.timers = timers{}
		return
	}
	t, v := m.tally(), m.voters
	if t.heard < v.Q() {
		if m.isolated += elapsed; m.isolated >= m.grounds.deadline.limit {
			m.grounds.timers, m.joining, m.awaiting = timers{}, 0, 0
		}
		return
	}
	m.isolated = 0
	promised := m.Promised()
	if m.joining += elapsed; kthHighest(t.stops, v.F()+1) <= promised {
		m.joining = 0
	}
	if promised == m.View().Generation {
		m.grounds.pass(elapsed, m.progress())
		if m.grounds.doubted += elapsed; !m.doubts() {
			m.grounds.doubted = 0
		}
	} else if kthHighest(t.promises, v.Q()) >= promised { // f+1 of them are honest, and cannot withdraw
		m.awaiting += elapsed
	}
}

// progress counts the entries that f+1 others have seen too. A leader that starves f voters is
// needed for every quorum, and could otherwise sign as late as it likes.
func (m *Machine) progress() progress {
	sizes := make([]uint64, len(m.peers))
	for i := range m.peers {
		if seen := m.signer.SeenBy(i); seen != nil && seen.View == m.View() {
			sizes[i] = seen.Head.Size
		}
	}
	return progress{
		known:    max(m.signer.LastHead().Size, kthHighest(sizes, m.voters.F()+1)),
		attested: m.signer.FinalHead().Size,
		begun:    m.signer.BaseAttested(),
	}
}

// giveUp notes how the promised generation has gone, as this node leaves it for a later one.
// Voters' timers differ a little, so a leader that was nearly late here has missed the deadline.
// The first one that attests nothing beyond a base has not: its predecessor may have kept
// expensive entries from it, and could otherwise lengthen the deadline alone. Nor has one that
// resigns before its base is attested.
func (m *Machine) giveUp(cause Ground) {
	g, v, promised := &m.grounds, m.voters, m.Promised()
	if g.deadline.steady = 0; m.stop > promised && (m.ground == SlowLeader || m.ground == WrongClock) {
		g.haste = append(g.haste, m.now)
	}
	late := g.base > 0 && cause != Resigned && !m.resigned() || g.oldest() >= g.deadline.limit*3/4
	if promised > m.View().Generation || late && !(m.inherited && m.signer.FinalHead().Size <= m.signer.Base().Size) {
		g.deadline.miss(v.Node(signing.Coordinator(v, promised)), v.F())
	}
}

// wanted is the generation that this node has a reason to ask for now; 0: none.
func (m *Machine) wanted(t *tally) (uint64, Ground) {
	v, promised, limit := m.voters, m.Promised(), m.grounds.deadline.limit
	if m.joining >= limit {
		if joined := kthHighest(t.stops, v.F()+1); joined > promised {
			return joined, t.ground()
		}
	}
	if promised > m.View().Generation {
		wait, coordinator := limit/2, signing.Coordinator(v, promised)
		if m.heard(coordinator) == nil || v.Node(coordinator) == m.leader {
			wait /= 2
		}
		if m.awaiting >= wait {
			return m.successor(promised), m.cause
		}
		return 0, NoGround
	}
	switch ground := m.grounds.ground(m.leaderGone(), m.grounds.haste.allows(m.now, v.F())); {
	case m.resigned():
		return m.successor(promised), Resigned
	case m.signer.Left(), // it cannot judge the leader any more
		ground == Stall && m.signer.Diverged() > 0,
		m.signer.Diverged() > v.F() && m.grounds.stalled >= limit/4: // an honest voter has another log
		return m.successor(promised), Fork
	case ground == NoGround:
		return 0, NoGround
	default:
		return m.successor(promised), ground
	}
}

// decide announces or withdraws this node's stop, and reports once q voters have stopped,
// or f+1 have promised: one of those is honest, and has seen q stops. If it holds a certificate
// of that generation already, it waits for the start instead.
func (m *Machine) decide() {
	if !m.resets() {
		m.stop, m.ground = 0, NoGround
		return
	}
	t, v := m.tally(), m.voters
	if stop, ground := m.wanted(&t); stop > m.stop {
		m.stop, m.ground, m.stopUntil = stop, ground, m.now+2*m.interval()
		m.announce()
		t = m.tally()
	} else if stop < m.stop && m.now >= m.stopUntil {
		m.stop, m.ground = stop, ground
	}
	generation := max(kthHighest(t.stops, v.Q()), kthHighest(t.promises, v.F()+1))
	if !m.signer.MayPromise(generation) {
		return
	}
	if m.cause == NoGround {
		m.cause = t.ground()
	}
	m.giveUp(m.cause)
	m.signer.Promise(generation)
	m.joining, m.awaiting = 0, 0
	m.announce()
}

// endView judges the leader of the view that a start ends, and restarts the timers for the next.
func (m *Machine) endView(s *Start) {
	v, cause, promised := m.voters, m.cause, m.Promised()
	if t := m.tally(); cause == NoGround {
		cause = t.ground()
	}
	if s.View.Generation > promised {
		m.giveUp(cause)
	}
	if s.View.Generation >= promised {
		m.resetState = resetState{}
	}
	m.leader = m.stoppedLeader()
	m.reset = &Reset{View: s.View, Base: s.Base.Head, Ground: cause, Leader: m.namedLeader(cause), Deadline: m.grounds.deadline.limit}
	if m.grounds.seen.Alive || m.grounds.seen.Leadership == Fixed || cause == Fork {
		m.shun(m.leader)
	} else if m.leader != "" && !slices.Contains(m.shunned, m.leader) {
		m.shunned = append([]string{m.leader}, m.shunned...) // it may only have been unseated: it displaces nobody
		m.shun("")
	}
	m.grounds.restart()
	first := m.candidate(signing.Coordinator(v, s.View.Generation))
	m.viewState = viewState{advice: advice{stopped: m.leader, first: first, shunned: slices.Clone(m.shunned)}}
	m.leader, m.inherited = "", s.Base.Head != m.signer.Base()
}

// noteCheckpoint restarts the timers that any progress ends.
func (m *Machine) noteCheckpoint(c *attest.Certificate) {
	m.countMissed(c)
	m.grounds.stalled, m.joining = 0, 0
}

// kthHighest sorts the numbers, and returns the highest that k of them reach.
func kthHighest(numbers []uint64, k int) uint64 {
	slices.Sort(numbers)
	return numbers[len(numbers)-k]
}
