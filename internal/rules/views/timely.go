package views

import "github.com/deliberd/deliberd/attest"

// doubts reports whether the head that is due to be signed covers an entry whose timestamp was
// too old when it arrived here. Such a head is signed only after f+1 voters have signed it or a
// later one: one of them is honest, and got the entry in time. So a late voter can catch up.
func (m *Machine) doubts() bool {
	head := m.signer.Due()
	if head <= m.endorsed || m.cfg.Stale == nil {
		return false
	}
	doubted := min(head, m.cfg.Stale(m.View()))
	if doubted > m.endorsed {
		m.endorsed = max(m.endorsed, m.endorsement())
	}
	return doubted > m.endorsed
}

// endorsement is the size up to which an honest voter is known to have signed this node's log.
func (m *Machine) endorsement() uint64 {
	ofThisLog := func(s attest.Statement) uint64 {
		if s.View != m.View() || !m.signer.Contains(s.Head) {
			return 0
		}
		return s.Head.Size
	}
	sizes := make([]uint64, len(m.peers))
	for i := range m.peers {
		if seen := m.signer.SeenBy(i); seen != nil {
			sizes[i] = ofThisLog(seen.Statement)
		}
	}
	size := max(m.signer.Base().Size, m.signer.FinalHead().Size, kthHighest(sizes, m.voters.F()+1))
	if m.signer.OwnSeen() != nil {
		size = max(size, ofThisLog(m.signer.OwnSeen().Statement))
	}
	return size
}

// outlived reports whether this node leads, and its own entries have become too old to be signed,
// as when they have waited for a quorum to return. It then resigns, so that nobody is blamed.
func (m *Machine) outlived() bool {
	return m.grounds.doubted >= m.cfg.Patience/4 && m.voters.Index(m.leader) == m.self
}
