package signing

import "github.com/deliberd/deliberd/attest"

// Verifying signatures is most of the cost of a write, so statements that can change nothing are skipped.

// withoutSurplus returns the statements of a voter's message that are worth verifying. Most of the
// others are the certificates with which every voter answers a question.
func (m *Machine) withoutSurplus(from int, statements []attest.Signed) (needed []attest.Signed) {
	var judged attest.Statement
	covered := false
	for _, s := range statements {
		if s.Statement != judged {
			judged, covered = s.Statement, m.covered(s.Statement)
		}
		switch {
		case !covered || s.Voter == m.epoch.Self: // this key's own statements reveal a copy of it
			needed = append(needed, s)
		case s.Voter == from:
			m.hold(s) // its author verifies it before believing it
		}
	}
	return needed
}

// covered reports whether a statement is about this log, and adds nothing to a certificate of its
// kind that is complete here. After a fork every statement counts, as evidence.
func (m *Machine) covered(s attest.Statement) bool {
	if m.engine == nil || m.diverged > 0 || s.View != m.view {
		return false
	}
	for _, c := range []*attest.Certificate{m.engine.Certified(), m.engine.Attested()} {
		if c != nil && c.Kind == s.Kind {
			return s.Head == c.Head || s.Head.Size < c.Head.Size && m.Contains(s.Head)
		}
	}
	return false
}
