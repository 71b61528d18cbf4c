package takeover

// Several rounds can approve one ref update, as when an agent repeats its call. A withdrawal is therefore recorded for
// the update, and every check of a permit reads it there. The record stays for good, because a round that was open at
// the time may have no time limit.

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

const byUpdate = "U" // + the rule's domain, NUL, an update's hash: its withdrawals

const updateWork = 20 // µs to look up those of one update

// withdrawals has the entries in which principals have withdrawn from one update. Each applies to the rounds that had
// been opened by then.
type withdrawals struct {
	// First takes a principal's yeses back. No later one does: a round ends with its last needed yes, so one member
	// could otherwise stop a push for ever, by answering first and withdrawing each time.
	First map[string]uint64 `json:"first"`
	// Last ends the requests of a principal, and of those that it owns.
	Last map[string]uint64 `json:"last"`
}

// pushRound is what a withdrawal must know of a round that has approved pushes. It is zero for any other decision.
type pushRound struct {
	Rule      string   `json:"rule"` // its domain
	Updates   []string `json:"updates"`
	Requester string   `json:"requester"`
	Opened    uint64   `json:"opened"`
}

func (r pushRound) key(update string) string { return byUpdate + name(r.Rule, update) }

// roundWithdrawals has the withdrawals from each of a round's updates.
type roundWithdrawals struct {
	round   pushRound
	updates []withdrawals
}

func (s *step) withdrawalsOf(r pushRound) (roundWithdrawals, error) {
	all := roundWithdrawals{r, make([]withdrawals, len(r.Updates))}
	for i, update := range r.Updates {
		w, err := machine.Load[withdrawals](s, r.key(update))
		if err != nil {
			return all, err
		}
		all.updates[i] = *cmp.Or(w, &withdrawals{map[string]uint64{}, map[string]uint64{}})
		s.Work.Spend(updateWork + len(all.updates[i].Last))
	}
	return all, nil
}

// recordWithdrawal takes back the actor's yeses and requests. It also updates all, so that a later check sees that.
func (s *step) recordWithdrawal(all roundWithdrawals) error {
	for i, w := range all.updates {
		s.Work.Spend(updateWork)
		w.First[s.Actor] = cmp.Or(w.First[s.Actor], s.Seq)
		w.Last[s.Actor] = s.Seq
		if err := machine.Save(s, all.round.key(all.round.Updates[i]), &w); err != nil {
			return err
		}
	}
	return s.beginReview()
}

// calledOffBy is the round's requester or its owner, if that one has withdrawn.
func (s *step) calledOffBy(all roundWithdrawals) (string, error) {
	if len(all.updates) == 0 {
		return "", nil
	}
	requester, _, err := s.World.Principal(all.round.Requester)
	for _, id := range []string{requester.ID, requester.Owner} {
		if slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.Last[id] >= all.round.Opened }) {
			return id, err
		}
	}
	return "", err
}

// endsYes reports whether an approver's yes no longer counts for the round.
func (all roundWithdrawals) endsYes(id string) bool {
	return slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.First[id] >= all.round.Opened })
}

// isFinal reports whether an approver had withdrawn from all of the updates before the round was opened.
func (all roundWithdrawals) isFinal(id string) bool {
	return !all.endsYes(id) && !slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.First[id] == 0 })
}

// remaining leaves out the approvers whose yes no longer counts.
func (all roundWithdrawals) remaining(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), all.endsYes)
}

func withdrawnBy(id string) *machine.Refusal {
	return machine.Refuse(CodeRevoked, askAgain,
		"since this push was requested, %s has withdrawn an approval of one of its updates", id)
}
