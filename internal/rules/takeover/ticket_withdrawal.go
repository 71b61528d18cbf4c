package takeover

// Several rounds can approve one ref update, as when an agent repeats its call. A withdrawal is therefore recorded for
// the update, and every check of a ticket reads it there. The record stays for good, because a round that was open at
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

// ticketWithdrawals has the withdrawals from each of a ticket's updates.
type ticketWithdrawals struct {
	ticket  *ticket
	updates []withdrawals
}

func (t *ticket) updateKey(update string) string {
	return byUpdate + name(t.Approval.Rule.Domain, update)
}

func (s *step) withdrawalsOf(t *ticket) (ticketWithdrawals, error) {
	all := ticketWithdrawals{t, make([]withdrawals, len(t.Updates))}
	for i, update := range t.Updates {
		w, err := machine.Load[withdrawals](s, t.updateKey(update))
		if err != nil {
			return all, err
		}
		all.updates[i] = *cmp.Or(w, &withdrawals{map[string]uint64{}, map[string]uint64{}})
		s.Work.Spend(updateWork + len(all.updates[i].Last))
	}
	return all, nil
}

// recordWithdrawal takes back the actor's yeses and requests.
func (s *step) recordWithdrawal(all ticketWithdrawals) error {
	for i, w := range all.updates {
		s.Work.Spend(updateWork)
		w.First[s.Actor] = cmp.Or(w.First[s.Actor], s.Seq)
		w.Last[s.Actor] = s.Seq
		if err := machine.Save(s, all.ticket.updateKey(all.ticket.Updates[i]), &w); err != nil {
			return err
		}
	}
	return nil
}

// endsRequest reports whether the ticket's requester, or its owner, has withdrawn.
func (all ticketWithdrawals) endsRequest(id string) bool {
	return slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.Last[id] >= all.ticket.Opened })
}

// endsYes reports whether an approver's yes no longer counts for the ticket.
func (all ticketWithdrawals) endsYes(id string) bool {
	return slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.First[id] >= all.ticket.Opened })
}

// isFinal reports whether an approver had withdrawn from all of the updates before the ticket's round was opened.
func (all ticketWithdrawals) isFinal(id string) bool {
	return !all.endsYes(id) && !slices.ContainsFunc(all.updates, func(w withdrawals) bool { return w.First[id] == 0 })
}

// withdrawn lists the approvers whose yes no longer counts.
func (all ticketWithdrawals) withdrawn() []string {
	return slices.DeleteFunc(slices.Clone(all.ticket.deciders()), func(id string) bool { return !all.endsYes(id) })
}

// remaining leaves those approvers out.
func (all ticketWithdrawals) remaining(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), all.endsYes)
}
