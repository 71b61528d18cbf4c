// An account that has stored too much is in debt. Others can have caused that, so a debt refuses only new decisions and
// unusually large actions. The quota of actions keeps the rest within the rate. Beyond a total, they draw on their
// sender's reserve, which nobody else can use.

package fsm

import (
	"errors"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/remedy"
	"github.com/deliberd/deliberd/internal/rules/stored"
	"github.com/deliberd/deliberd/machine"
)

func (a *Account) full() bool { return a.stored.Total > 0 && a.stored.Held >= a.stored.Total }

// debt is the refusal for the first account that is in debt, or nil.
func debt(accounts []*Account, now machine.Stamp) *machine.Refusal {
	for _, a := range accounts {
		tab := a.stored.At(now, a.terms)
		if a.full() {
			r := OverQuota(a.ID, openWait).With("stored_bytes", tab.Held).With("total_bytes", tab.Total)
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

// needsReserve reports whether an action draws on its sender's reserve. A large one costs it more than its share.
func needsReserve(accounts []*Account, large bool, now machine.Stamp) bool {
	return slices.ContainsFunc(accounts, (*Account).full) || large && debt(accounts, now) != nil
}

// isRemedy reports whether an action may use the reserve for remedies. An operator's device may not, or a stolen
// one could use up what its revocation needs.
func (w world) isRemedy(it *prepared) (bool, error) {
	a := it.action()
	if !remedy.Is(a.Kind) {
		return false, nil
	}
	registry := w.Registry()
	if registry == nil {
		return true, nil
	}
	keys, err := registry.Keys(a.Actor)
	operator := keys.Key != ""
	return !operator || keys.HoldsKID(a.KID), err
}

// drawnBy is the used part of the reserve that pays for an action.
func drawnBy(a *stored.Account, it *prepared) *int64 {
	if it.remedy {
		return &a.Remedies
	}
	return &a.Drawn
}

// lacksReserve refuses a sender whose reserve is used up.
func (a *Account) lacksReserve(it *prepared, now machine.Stamp) *machine.Refusal {
	tab := a.stored.At(now, a.terms)
	wait := a.terms.ReserveWait(*drawnBy(&tab, it))
	if wait == 0 {
		return nil
	}
	r := OverQuota(a.ID, wait)
	r.Message = a.ID + " has used up its reserve for a debt of stored bytes"
	r.Fix = "send the same action again after data.wait_ms; `deliberd agent quota` shows the debt and can raise the limit"
	return r
}

// affordable refuses a debtor's action by what its machine has made of it, before anything is published.
func (r *run) affordable(it *prepared, result any, events []machine.Event) error {
	if r.version < feature.StoredQuotas {
		return nil
	}
	if err := r.refuseNewReserves(events); err != nil {
		return err
	}
	accounts, err := r.ledger.of(it.action().Actor)
	refusal := debt(accounts, r.head.Stamp)
	if refusal == nil {
		return err
	}
	if slices.ContainsFunc(events, begins) {
		return refusal
	}
	size, err := r.unpublished(result, events)
	if err != nil {
		return err
	}
	_, passed, err := r.split(it, events, size)
	if err != nil {
		return err
	}
	large := size-passed > stored.Share(it.read.Size())
	if large && !remedy.Is(it.action().Kind) {
		return refusal
	}
	if spent := accounts[0].lacksReserve(it, r.head.Stamp); spent != nil && needsReserve(accounts, large, r.head.Stamp) {
		return spent
	}
	return nil
}

// refuseNewReserves refuses a new principal of an operator that has stored its total, whoever has sent the action.
func (r *run) refuseNewReserves(events []machine.Event) error {
	for _, e := range events {
		if !stays(e) {
			continue
		}
		p, known, err := r.acting.Principal(e.Subject)
		_, old, oldErr := r.ledger.w.Principal(e.Subject)
		if err := errors.Join(err, oldErr); err != nil {
			return err
		}
		if !known || old || p.Kind == machine.Node {
			continue
		}
		accounts, err := r.ledger.of(p.Operator)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(accounts, (*Account).full) {
			return debt(accounts, r.head.Stamp)
		}
	}
	return nil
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
