package views

import (
	"slices"
	"time"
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
	return !m.cfg.Passive && m.hasKey() && m.epoch.Voters.F() > 0 && !m.grounds.seen.Pinned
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
	t := tally{f: m.epoch.Voters.F(), stops: make([]uint64, len(m.peers)), promises: make([]uint64, len(m.peers))}
	ahead := 0
	for i := range m.peers {
		s := m.heard(i)
		if s == nil {
			continue
		}
		t.heard++
		if s.View.Generation > m.view.Generation {
			ahead++
		}
		t.stops[i], t.promises[i] = max(s.Stop, s.Promised), s.Promised
		if t.stops[i] > m.view.Generation {
			t.grounds[s.Ground]++
		}
	}
	t.late = ahead > t.f || m.floor > m.view.Generation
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
	t, v := m.tally(), m.epoch.Voters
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
	if promised == m.view.Generation {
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
		if seen := m.peers[i].held[0]; seen != nil && seen.View == m.view {
			sizes[i] = seen.Head.Size
		}
	}
	return progress{
		known:    max(m.last.Head.Size, kthHighest(sizes, m.epoch.Voters.F()+1)),
		attested: m.finalHead().Size,
		begun:    m.attested != nil && m.attested.View == m.view,
	}
}

// giveUp notes how the promised generation has gone, as this node leaves it for a later one.
// Voters' timers differ a little, so a leader that was nearly late here has missed the deadline.
// The first one that attests nothing beyond a base has not: its predecessor may have kept
// expensive entries from it, and could otherwise lengthen the deadline alone. Nor has one that
// resigns before its base is attested.
func (m *Machine) giveUp(cause Ground) {
	g, v, promised := &m.grounds, m.epoch.Voters, m.Promised()
	if g.deadline.steady = 0; m.stop > promised && (m.ground == SlowLeader || m.ground == WrongClock) {
		g.haste = append(g.haste, m.now)
	}
	late := g.base > 0 && cause != Resigned && !m.resigned() || g.oldest() >= g.deadline.limit*3/4
	if promised > m.view.Generation || late && !(m.inherited && m.finalHead().Size <= m.base.Size) {
		g.deadline.miss(v.Node(Coordinator(v, promised)), v.F())
	}
}

// wanted is the generation that this node has a reason to ask for now; 0: none.
func (m *Machine) wanted(t *tally) (uint64, Ground) {
	v, promised, limit := m.epoch.Voters, m.Promised(), m.grounds.deadline.limit
	if m.joining >= limit {
		if joined := kthHighest(t.stops, v.F()+1); joined > promised {
			return joined, t.ground()
		}
	}
	if promised > m.view.Generation {
		wait, coordinator := limit/2, Coordinator(v, promised)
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
	case m.left, // it cannot judge the leader any more
		ground == Stall && m.diverged > 0,
		m.diverged > v.F() && m.grounds.stalled >= limit/4: // an honest voter has another log
		return m.successor(promised), Fork
	case ground == NoGround:
		return 0, NoGround
	default:
		return m.successor(promised), ground
	}
}

// decide announces or withdraws this node's stop, and reports once q voters have stopped,
// or f+1 have promised: one of those is honest, and has seen q stops.
func (m *Machine) decide() {
	if !m.resets() {
		m.stop, m.ground = 0, NoGround
		return
	}
	t, v := m.tally(), m.epoch.Voters
	if stop, ground := m.wanted(&t); stop > m.stop {
		m.stop, m.ground, m.stopUntil = stop, ground, m.now+2*m.interval()
		m.announce()
		t = m.tally()
	} else if stop < m.stop && m.now >= m.stopUntil {
		m.stop, m.ground = stop, ground
	}
	generation := max(kthHighest(t.stops, v.Q()), kthHighest(t.promises, v.F()+1))
	if generation <= m.Promised() || generation == Closed || !m.vouched() {
		return
	}
	if m.cause == NoGround {
		m.cause = t.ground()
	}
	m.giveUp(m.cause)
	m.record(Journal{Report: NewReport(m.epoch, generation, m.top)})
	m.joining, m.awaiting = 0, 0
	m.announce()
}

// sendReport sends the stored report to its coordinator, until the start comes.
func (m *Machine) sendReport() {
	r := m.journal.Report
	if !m.hasKey() || !m.stored(Journal{Report: r}) || r.View.Generation <= m.view.Generation {
		return
	}
	if to := Coordinator(m.epoch.Voters, r.View.Generation); to != m.epoch.Self {
		m.send(m.epoch.Voters.Node(to), Message{Report: r})
		return
	}
	m.peers[m.epoch.Self].offered = r
	m.coordinate(r.View.Generation)
}

// stepReport takes a report for a generation that this node coordinates.
func (m *Machine) stepReport(r *Report) error {
	generation := r.View.Generation
	if generation <= m.view.Generation || generation == Closed || Coordinator(m.epoch.Voters, generation) != m.epoch.Self {
		return nil
	}
	if err := r.Check(m.epoch.Voters, m.epoch.Opening); err != nil {
		return err
	}
	m.holdReport(r)
	if p := &m.peers[r.Voter]; p.offered == nil || generation > p.offered.View.Generation {
		p.offered = r
	}
	m.coordinate(generation)
	return nil
}

// holdReport remembers a verified report, to show it to its signer.
func (m *Machine) holdReport(r *Report) {
	if r.Voter == m.epoch.Self && m.journal.lacksReport(r) {
		m.mute()
	}
	if p := &m.peers[r.Voter]; p.report == nil || r.View.Generation > p.report.View.Generation {
		p.report = r
	}
}

// coordinate starts a generation once q voters have reported for it. The coordinator
// adopts its own start, so it signs no second one.
func (m *Machine) coordinate(generation uint64) {
	if !m.hasKey() || !m.vouched() || generation <= m.view.Generation || generation < max(m.Promised(), m.floor) {
		return
	}
	var reports []Report
	for _, p := range m.peers {
		if p.offered != nil && p.offered.View.Generation == generation {
			reports = append(reports, *p.offered)
		}
	}
	if v := m.epoch.Voters; len(reports) >= v.Q() {
		m.adopt(NewStart(v, reports[:v.Q()], m.epoch.Sign))
	}
}

// stepStart adopts a valid start of a later generation, unless a still later one is known
// to have attested something.
func (m *Machine) stepStart(s *Start) error {
	if s.View.Generation <= m.view.Generation || s.View.Generation < m.floor {
		return nil
	}
	if err := s.Check(m.epoch.Voters, m.epoch.Opening); err != nil {
		return err
	}
	if Coordinator(m.epoch.Voters, s.View.Generation) == m.epoch.Self {
		m.mute() // this key signed it, and the journal does not know
	}
	for i := range s.Reports {
		m.holdReport(&s.Reports[i])
	}
	m.adopt(s)
	return nil
}

// adopt moves to the view of a start. The group begins once the start is stored.
func (m *Machine) adopt(s *Start) {
	v, cause, promised := m.epoch.Voters, m.cause, m.Promised()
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
	m.ready.Reset = &Reset{View: s.View, Base: s.Base.Head, Ground: cause, Leader: m.leader, Deadline: m.grounds.deadline.limit}
	if cause == NoGround {
		m.ready.Reset.Leader = "" // it may have heard of the next one already
	}
	m.record(Journal{Start: s})
	m.top = higher(m.top, s.Certificate)
	if m.grounds.seen.Alive || m.grounds.seen.Leadership == Fixed || cause == Fork {
		m.shun(m.leader)
	} else if m.leader != "" && !slices.Contains(m.shunned, m.leader) {
		m.shunned = append([]string{m.leader}, m.shunned...) // it may only have been unseated: it displaces nobody
		m.shun("")
	}
	m.grounds.restart()
	stopped := m.leader
	m.leader, m.inherited = "", s.Base.Head != m.base
	m.open(s)
	if at := slices.Index(m.unbegun.Holders, stopped); at >= 0 { // it is asked last
		m.unbegun.Holders = slices.Concat(m.unbegun.Holders[at+1:], m.unbegun.Holders[:at+1])
	}
	m.unbegun.First, m.unbegun.Shunned = m.candidate(Coordinator(v, s.View.Generation)), slices.Clone(m.shunned)
	if m.lostTo(m.attested) {
		m.abandon(m.attested)
	}
}

// stoppedLeader is the one that most voters name, if more than f do; else the one that this
// node knows. Voters that shun different leaders would split the next election.
func (m *Machine) stoppedLeader() string {
	v, named := m.epoch.Voters, make([]int, len(m.peers)+1)
	for i := range m.peers {
		if s := m.heard(i); s != nil && s.View == m.view && int(s.Leader) < len(named) {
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
	m.shunned = m.shunned[max(0, len(m.shunned)-m.epoch.Voters.F()):]
}

// candidate is the first voter from a place on that is not shunned, and not known to be away.
func (m *Machine) candidate(from int) string {
	v := m.epoch.Voters
	for i := range v.N() {
		at := (from + i) % v.N()
		if away := m.peers[at].status != nil && m.now-m.peers[at].heardAt > m.hearing(); !away && !slices.Contains(m.shunned, v.Node(at)) {
			return v.Node(at)
		}
	}
	return ""
}
