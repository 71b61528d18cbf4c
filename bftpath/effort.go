package bftpath

import (
	"github.com/deliberd/deliberd/internal/sys/peerwork"
	"github.com/deliberd/deliberd/pbft"
)

const (
	// forgeryChecks is the cost of a bad signature, which makes its whole batch be verified again.
	forgeryChecks = maxWork
	signatureSize = 64
)

// checksOf is how many signatures a frame can hold, those in its votes' proofs included.
func checksOf(f *pbft.Frame) int {
	checks := 1
	for _, v := range f.Votes() {
		checks += len(v.Proof) / signatureSize
	}
	return checks
}

// spend counts signature checks against a peer, and reports whether it had any left.
// Otherwise the message is dropped; an honest peer sends it again.
func (l *loop) spend(peer string, checks int) bool {
	if !l.budgets.Spend(peerwork.VoteChecks, peer, checks, l.ticked) {
		l.d.count(func(s *Stats) { s.Dropped++ })
		return false
	}
	return true
}

// refuse counts and logs something wrong that a peer sent.
func (l *loop) refuse(what, peer string, err error, more ...any) {
	l.d.count(func(s *Stats) { s.Refused++ })
	l.d.log.Warn(what, append([]any{"peer", peer, "err", err}, more...)...)
}
