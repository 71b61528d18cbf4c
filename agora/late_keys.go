package agora

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// An operator could hold every key that it has installed since a round opened. Such keys therefore
// speak for one voter together. A further one is refused, so that the tally shows only what counts.

// claimParty notes on a voter's seat who stands behind the actor's key. It refuses with late_key
// if that party already speaks for another voter.
func (s *step) claimParty(r *record, seat *voter, choice Choice) error {
	if r.Opening == nil {
		return nil
	}
	party, err := r.Opening.Party(s.World, s.Actor, s.KID)
	if err != nil {
		return err
	}
	if seat.Party = party; party == s.Actor {
		seat.Party = ""
	}
	who, _, err := s.World.Principal(party)
	if err != nil || who.Kind != machine.Operator || r.Proposal.Approvals > 0 && choice != Yes {
		return err
	}
	if err := s.Work.Busy(); err != nil {
		return err
	}
	s.Work.Spend(5 * int(r.Tally.VotersRegistered))
	return machine.EachRecord(s.Tx, keyVoter+r.id()+nul, "", func(id string, other *voter) (bool, error) {
		if id == s.Actor || cmp.Or(other.Party, id) != party {
			return true, nil
		}
		if speaks, err := s.speaks(r, other); err != nil || !speaks {
			return true, err
		}
		return false, approval.LateKey(party)
	})
}

// speaks reports whether a seat adds to what approves the round.
func (s *step) speaks(r *record, v *voter) (bool, error) {
	if r.Proposal.Approvals == 0 {
		return v.Vote != nil || v.Delegate != "", nil
	}
	if v.Vote == nil || v.Vote.Choice != Yes {
		return false, nil
	}
	return approval.Stands(s.World, v.KID)
}
