package takeover

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/activity"
)

const (
	maxStanding = 256 // offers and standing approvals of one gate
	personWork  = 2   // µs to read one principal or acceptance in a record
)

// chargeFor spends the work of reading records, which grow with the number of those who were asked.
func (s *step) chargeFor(all []*standingRecord) {
	for _, r := range all {
		s.Work.Spend(recordWork)
		if s.Version >= feature.StandingChoice {
			s.Work.Spend(personWork * (len(r.Concerned) + len(r.Accepted)))
		}
	}
}

// noteUseful records that a record has just been offered, given or used.
func (s *step) noteUseful(r *standingRecord) {
	if s.Version >= feature.StandingEviction {
		r.Useful = s.Seq
	}
}

// makeRoom reports whether a gate with these records can have another. At the limit, it removes an
// expired record, or else the oldest offer, or else the standing approval that was useful longest ago.
func (s *step) makeRoom(all []*standingRecord) (bool, error) {
	if len(all) < maxStanding || s.Version < feature.StandingEviction {
		return len(all) < maxStanding, nil
	}
	r := slices.MinFunc(all, func(a, b *standingRecord) int {
		return cmp.Or(cmp.Compare(s.worth(a), s.worth(b)), cmp.Compare(a.Useful, b.Useful),
			cmp.Compare(a.Uses, b.Uses), cmp.Compare(a.Expires, b.Expires))
	})
	if r.By != nil && s.Now < r.Expires {
		return true, s.endStanding(r, activity.RevokedEvent, r.Gate, "limit")
	}
	return true, s.removeStanding(r)
}

// worth orders records by what is lost with them.
func (s *step) worth(r *standingRecord) int {
	switch {
	case r.Expires <= s.Now:
		return 0
	case r.By == nil:
		return 1
	}
	return 2
}
