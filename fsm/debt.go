// An account that has stored too much is in debt. A debt of its own making refuses all but remedies. A debt to which
// others can have added refuses only new decisions and unusually large actions, so nobody can stop another's votes.

package fsm

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

func ownTab(a stored.Account) stored.Tab   { return a.Own }
func wholeTab(a stored.Account) stored.Tab { return a.All }

// debt is the refusal for the first account that is in debt on a tab, or nil.
func debt(accounts []*Account, tabOf func(stored.Account) stored.Tab, now machine.Stamp) *machine.Refusal {
	for _, a := range accounts {
		tab := tabOf(a.stored.At(now, a.terms))
		if total := a.stored.Total; total > 0 && tab.Held >= total {
			r := OverQuota(a.ID, openWait).With("stored_bytes", tab.Held).With("total_bytes", total)
			r.Message = a.ID + " has stored its total"
			r.Fix = "the operators can archive ended decisions with `deliberd retention set`, or raise the total with `deliberd agent quota --total`"
			return r
		}
		if wait := a.terms.Wait(tab); wait > 0 {
			r := OverQuota(a.ID, wait).With("recent_bytes", tab.Recent)
			r.Message = a.ID + " has stored more than its quota allows in an hour"
			return r
		}
	}
	return nil
}

// refuseDebtor refuses an action before it runs. The first account is the sender's. A remedy draws on that one's
// reserve alone, so that no agent can use up its operator's.
func refuseDebtor(accounts []*Account, kind string, now machine.Stamp) *machine.Refusal {
	if !remedy.Is(kind) {
		return debt(accounts, ownTab, now)
	}
	if debt(accounts, ownTab, now) == nil {
		return nil
	}
	sender := accounts[0]
	if wait := sender.terms.RemedyWait(sender.stored.At(now, sender.terms)); wait > 0 {
		return OverQuota(sender.ID, wait)
	}
	return nil
}

// useReserve counts a remedy, if its sender is in debt.
func (l *ledger) useReserve(actor string, bytes int64, now machine.Stamp) error {
	accounts, err := l.of(actor)
	if debt(accounts, ownTab, now) != nil {
		sender := accounts[0]
		sender.stored = sender.stored.At(now, sender.terms)
		sender.stored.Remedies += bytes
	}
	return err
}

// affordable refuses a debtor's action by what its machine has made of it, before anything is published.
func (r *run) affordable(it *prepared, result any, events []machine.Event) error {
	if r.version < feature.StoredQuotas {
		return nil
	}
	accounts, err := r.ledger.of(it.action().Actor)
	refusal := debt(accounts, wholeTab, r.head.Stamp)
	if refusal == nil {
		return err
	}
	if own := refuseDebtor(accounts, it.action().Kind, r.head.Stamp); own != nil { // a receipt has let it come this far
		return own
	}
	if slices.ContainsFunc(events, func(e machine.Event) bool { return e.Begins != "" }) {
		return refusal
	}
	if remedy.Is(it.action().Kind) || slices.ContainsFunc(events, func(e machine.Event) bool { return e.Ends != "" }) {
		return nil
	}
	size, err := r.unpublished(result, events)
	if err == nil && size > stored.Share(it.read.Size()) {
		return refusal
	}
	return err
}

// unpublished is what an action is about to store, without the other machines' reactions.
func (r *run) unpublished(result any, events []machine.Event) (int64, error) {
	size, err := r.tx.growth()
	if err != nil {
		return 0, err
	}
	for _, e := range events {
		data, err := canon.Marshal(e.Data)
		if err != nil {
			return 0, err
		}
		size += leafSize(e, data)
	}
	answer, _ := canon.Marshal(result) // a refusal that leaves a trace need not have a valid one
	return actionOverhead + size + int64(len(answer)), nil
}
