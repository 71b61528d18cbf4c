package takeover

import (
	"cmp"
	"slices"
)

const (
	maxStanding = 256 // offers and standing approvals of one gate
	evictSince  = 4   // the state-machine version from which an old record makes room for a new offer
)

// noteUseful records that a record has just been offered, given or used.
func (s *step) noteUseful(r *standingRecord) {
	if s.Version >= evictSince {
		r.Useful = s.Seq
	}
}

// makeRoom reports whether a gate with these records can have another. At the limit, it removes the
// one that was useful longest ago.
func (s *step) makeRoom(all []*standingRecord) (bool, error) {
	if len(all) < maxStanding || s.Version < evictSince {
		return len(all) < maxStanding, nil
	}
	r := slices.MinFunc(all, func(a, b *standingRecord) int {
		return cmp.Or(cmp.Compare(a.Useful, b.Useful), cmp.Compare(a.Uses, b.Uses), cmp.Compare(a.Expires, b.Expires))
	})
	if r.By != nil && s.Now < r.Expires {
		s.tell(r, revokedEvent, map[string]string{"gate": r.Gate, "by": r.Gate, "reason": "limit"})
	}
	return true, s.removeStanding(r)
}
