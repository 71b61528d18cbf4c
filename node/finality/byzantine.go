//go:build byzantine

package finality

import (
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/pbft"
)

// KeptKey is a voter's attestation key of one epoch, which signs past the journal.
type KeptKey struct {
	Voters *attest.Voters
	Voter  int
	Sign   func(message []byte) pbft.Signature
}

// KeepKey returns the key of the present epoch, if this node has one.
func (s *Service) KeepKey() (key KeptKey, ok bool) {
	_ = s.call(func(d *driver) error { // a closed service has none
		if ok = d.entered && d.journal != nil; ok {
			key = KeptKey{d.voters, d.voters.Index(d.cfg.Self), d.journal.Sign}
		}
		return nil
	})
	return key, ok
}

// LastReset returns this node's last reset, or nil, and the view that it has begun. The status cannot
// tell that view: it lists a reset at once, but has the view of the last checkpoint.
func (s *Service) LastReset() (*api.Reset, attest.View) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lastReset, s.resetTo
}
