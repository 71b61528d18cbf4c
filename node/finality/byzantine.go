//go:build byzantine

package finality

import (
	"github.com/deliberd/deliberd/attest"
)

// Falsify changes the hash in a statement and signs it again, past the journal. It returns
// any other statement than this voter's own of the present epoch unchanged.
func (s *Service) Falsify(one attest.Signed) attest.Signed {
	_ = s.call(func(d *driver) error { // a closed service signs nothing
		if d.journal == nil || one.View.Epoch != d.epoch || one.Voter != d.voters.Index(d.cfg.Self) {
			return nil
		}
		if one.Kind == attest.Dump {
			one.State[0]++
		} else {
			one.Head.Root[0]++
		}
		one = d.voters.SignWith(one.Statement, one.Voter, d.journal.Sign).Signed()
		return nil
	})
	return one
}
