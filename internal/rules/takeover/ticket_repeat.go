package takeover

// One push can have several tickets. A no is about the push, so it reaches all of them.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/handover"
	"github.com/deliberd/deliberd/machine"
)

const maxDuplicates = 16 // that a ticket remembers for each target

func (t *ticket) earlier(to handover.Target) []string {
	if at := slices.Index(t.Targets, to); at >= 0 && at < len(t.Earlier) {
		return t.Earlier[at]
	}
	return nil
}

// isFinal reports whether an approver had withdrawn a yes to the push before this round was opened. A round ends with
// its last needed yes, so one member could otherwise stop a push for ever, by answering first and withdrawing each time.
func (t *ticket) isFinal(approver string) bool {
	return slices.ContainsFunc(t.Targets, func(to handover.Target) bool {
		no, said := t.FirstNo[to.SHA256][approver]
		return said && no < t.Opened
	})
}

// noteNo keeps an approver's earliest no to a push, if that is one of the ticket's. It reports a change.
func (t *ticket) noteNo(to handover.Target, approver string, entry uint64) bool {
	if first, said := t.FirstNo[to.SHA256][approver]; said && first <= entry || !slices.Contains(t.Targets, to) {
		return false
	}
	if t.FirstNo == nil {
		t.FirstNo = map[string]map[string]uint64{}
	}
	if t.FirstNo[to.SHA256] == nil {
		t.FirstNo[to.SHA256] = map[string]uint64{}
	}
	t.FirstNo[to.SHA256][approver] = entry
	return true
}

// inheritNoes also withdraws the yes of those who have said no while this ticket's round was open.
func (t *ticket) inheritNoes(previous *ticket, to handover.Target) {
	noes := previous.FirstNo[to.SHA256]
	for _, approver := range slices.Sorted(maps.Keys(noes)) {
		t.noteNo(to, approver, noes[approver])
		if noes[approver] >= t.Opened && slices.Contains(t.remaining(t.deciders()), approver) {
			t.Withdrawn = append(t.Withdrawn, approver)
		}
	}
}

// makeLatest puts a ticket in the place of the previous one for a push. It is called for each target in turn.
func (s *step) makeLatest(t *ticket, to handover.Target) error {
	subject, err := s.Get(t.pushKey(to))
	if err != nil {
		return err
	}
	previous, err := s.ticket(string(subject))
	if previous != nil && t.Approval.Approved {
		t.inheritNoes(previous, to)
	}
	var earlier []string
	if previous != nil {
		earlier = append([]string{previous.Subject}, previous.earlier(to)...)
	}
	t.Earlier = append(t.Earlier, earlier[:min(len(earlier), maxDuplicates)])
	return cmp.Or(err, s.Put(t.pushKey(to), []byte(t.Subject)))
}

// restoreEarlier gives an expiring ticket's place to the newest earlier one that outlives it.
func (s *step) restoreEarlier(t *ticket, to handover.Target) error {
	for _, subject := range t.earlier(to) {
		s.Work.Spend(recordWork)
		if earlier, err := s.ticket(subject); err != nil {
			return err
		} else if earlier != nil && slices.Contains(earlier.Targets, to) {
			return s.Put(t.pushKey(to), []byte(subject))
		}
	}
	return s.Delete(t.pushKey(to))
}

// redeemLatest passes over tickets that no longer hold, with which one member could otherwise hide an approval. It stops
// at a used one, because the push has been made since the earlier approvals.
func (s *step) redeemLatest(subject string, b RedeemBody) (Redeemed, error) {
	r, first := s.redeemFrom(subject, b)
	if refusal, refused := machine.IsRefusal(first); !refused || refusal.Code == CodeStarted {
		return r, first
	}
	latest, err := s.ticket(subject)
	if latest == nil {
		return Redeemed{}, cmp.Or(err, first)
	}
	var subjects []string
	for _, to := range latest.Targets {
		if to.Serves(s.Actor, b.SHA256) {
			subjects = append(subjects, latest.earlier(to)...)
		}
	}
	for _, earlier := range subjects {
		r, err := s.redeemFrom(earlier, b)
		if refusal, refused := machine.IsRefusal(err); !refused {
			return r, err
		} else if refusal.Code == CodeStarted {
			break
		}
	}
	return Redeemed{}, first
}

// duplicates lists the other tickets for one of a ticket's pushes, as an agent causes when it repeats its call.
func (s *step) duplicates(t *ticket) (found []*ticket, _ error) {
	subjects := slices.Concat(t.Earlier...)
	for _, to := range t.Targets {
		subject, unread := s.Get(t.pushKey(to))
		latest, err := s.ticket(string(subject))
		if err := cmp.Or(unread, err); err != nil {
			return nil, err
		} else if latest != nil {
			subjects = append(append(subjects, latest.Subject), latest.earlier(to)...)
		}
	}
	slices.Sort(subjects)
	shared := func(to handover.Target) bool { return slices.Contains(t.Targets, to) }
	for _, subject := range slices.Compact(subjects) {
		s.Work.Spend(recordWork)
		if other, err := s.ticket(subject); err != nil {
			return nil, err
		} else if other != nil && subject != t.Subject && slices.ContainsFunc(other.Targets, shared) {
			found = append(found, other)
		}
	}
	return found, nil
}

// withdrawAll takes back the actor's part in a ticket and its duplicates. Only the named ticket can refuse that.
func (s *step) withdrawAll(named *ticket) error {
	others, err := s.duplicates(named)
	if err != nil {
		return err
	}
	all := append([]*ticket{named}, others...)
	approved := slices.DeleteFunc(slices.Clone(named.Targets), func(to handover.Target) bool {
		return !slices.ContainsFunc(all, func(t *ticket) bool {
			return slices.Contains(t.Targets, to) && slices.Contains(t.deciders(), s.Actor)
		})
	})
	for _, t := range all {
		noted := false
		for _, to := range approved {
			noted = t.noteNo(to, s.Actor, s.Seq) || noted
		}
		if noted {
			if err := machine.Save(s, t.key(), t); err != nil {
				return err
			}
		}
		err := s.withdraw(t)
		if _, refused := machine.IsRefusal(err); err != nil && (t == named || !refused) {
			return err
		}
	}
	return nil
}
