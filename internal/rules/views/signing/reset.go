package signing

// A reset is safe whenever it happens. A report names the highest certificate that the voter knows, and ends its
// signing in earlier views. A node then continues only from the base of a valid start.

// MayPromise reports whether this node may sign a report for a generation.
func (m *Machine) MayPromise(generation uint64) bool {
	return m.HasKey() && m.vouched() && generation > m.Promised() && generation != Closed && !m.certifiedSince(generation)
}

// certifiedSince reports whether this node holds a certificate of a generation or of a later one, as it can
// after missing a start. Its report would be invalid, because a report must name a certificate of an earlier view.
func (m *Machine) certifiedSince(generation uint64) bool {
	return m.top != nil && m.top.View.Generation >= generation
}

// Promise signs the report for a generation, if this node may.
func (m *Machine) Promise(generation uint64) {
	if m.MayPromise(generation) {
		m.record(Journal{Report: NewReport(m.epoch, generation, m.top)})
	}
}

// sendReport sends the stored report to its coordinator, until the start comes.
func (m *Machine) sendReport() {
	r := m.journal.Report
	if !m.HasKey() || !m.stored(Journal{Report: r}) || r.View.Generation <= m.view.Generation {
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

// coordinate starts a generation once q voters have reported for it. The coordinator
// adopts its own start, so it signs no second one.
func (m *Machine) coordinate(generation uint64) {
	if !m.HasKey() || !m.vouched() || generation <= m.view.Generation || generation < max(m.Promised(), m.floor) {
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
	m.cfg.Pacemaker.Adopting(s)
	m.record(Journal{Start: s})
	m.top = higher(m.top, s.Certificate)
	m.open(s)
	if m.lostTo(m.attested) {
		m.abandon(m.attested)
	}
}
