package bftpath

import (
	"time"

	"github.com/deliberd/deliberd/pbft"
)

// One goroutine verifies what all peers send, so each peer may cause only so many signature
// checks in a second. Its further messages are dropped; an honest peer sends them again.
const (
	maxChecks = 10_000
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
func (l *loop) spend(peer string, checks int) bool {
	if l.checks[peer] >= maxChecks {
		l.d.count(func(s *Stats) { s.Dropped++ })
		return false
	}
	l.checks[peer] += checks
	return true
}

// renewChecks gives all peers a new allowance once a second of ticks has passed.
func (l *loop) renewChecks() {
	if l.checksAge += l.d.cfg.Tick; l.checksAge >= time.Second {
		l.checksAge = 0
		clear(l.checks)
	}
}

// refuse counts and logs something wrong that a peer sent.
func (l *loop) refuse(what, peer string, err error, more ...any) {
	l.d.count(func(s *Stats) { s.Refused++ })
	l.d.log.Warn(what, append([]any{"peer", peer, "err", err}, more...)...)
}
