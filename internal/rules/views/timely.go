package views

import "github.com/deliberd/deliberd/attest"

// doubts reports whether the head that is due to be signed covers an entry whose timestamp was
// too old when it arrived here. Such a head is signed only after f+1 voters have signed it or a
// later one: one of them is honest, and got the entry in time. So a late voter can catch up.
func (m *Machine) doubts() bool {
	var head uint64
	for _, s := range m.due.Sign {
		if s.Kind == attest.Seen {
			head = s.Head.Size
		}
	}
	if head <= m.endorsed || m.cfg.Stale == nil {
		return false
	}
	doubted := min(head, m.cfg.Stale(m.view))
	if doubted > m.endorsed {
		m.endorsed = max(m.endorsed, m.endorsement())
	}
	return doubted > m.endorsed
}

// endorsement is the size up to which an honest voter is known to have signed this node's log.
func (m *Machine) endorsement() uint64 {
	ofThisLog := func(s attest.Statement) uint64 {
		if s.View != m.view || !m.contains(s.Head) {
			return 0
		}
		return s.Head.Size
	}
	sizes := make([]uint64, len(m.peers))
	for i := range m.peers {
		if seen := m.peers[i].held[0]; seen != nil {
			sizes[i] = ofThisLog(seen.Statement)
		}
	}
	size := max(m.base.Size, m.finalHead().Size, kthHighest(sizes, m.epoch.Voters.F()+1))
	if m.journal.Seen != nil {
		size = max(size, ofThisLog(m.journal.Seen.Statement))
	}
	return size
}

// outlived reports whether this node leads, and its own entries have become too old to be signed,
// as when they have waited for a quorum to return. It then resigns, so that nobody is blamed.
func (m *Machine) outlived() bool {
	return m.grounds.doubted >= m.cfg.Patience/4 && m.epoch.Voters.Index(m.leader) == m.epoch.Self
}
