package fsm

import (
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
)

// advance sets the entry's time from the leader's timestamp. An earlier one counts only if the
// voters have agreed on it.
func (r *run) advance(stamp machine.Stamp) error {
	at, has := r.f.byName[clock.Name]
	if r.version >= clock.Since && r.head.Forgotten == 0 {
		r.head.Forgotten = r.forgottenBefore()
	}
	if stamp >= r.head.Stamp || r.version < clock.Since || !has {
		r.head.Stamp = max(stamp, r.head.Stamp)
		return nil
	}
	agreed, err := clock.Agreed(r.f.scope(r.top, at), r.head.Stamp)
	if to := max(stamp, agreed); err == nil && to < r.head.Stamp && to > r.head.Forgotten {
		return r.setBack(at, to)
	}
	return err
}

// nothingForgotten is [Head.Forgotten] while every response of this genesis is kept.
const nothingForgotten = 1

// forgottenBefore is [Head.Forgotten] for the first entry that tracks it.
func (r *run) forgottenBefore() machine.Stamp {
	if r.head.Seq == r.f.restored+1 { // the first of its genesis
		return nothingForgotten
	}
	return max(r.head.Stamp-r.f.window, nothingForgotten)
}

// setBack moves cluster time back, unless something is still due at the old time: that would
// no longer be. at is the clock machine.
func (r *run) setBack(at int, to machine.Stamp) error {
	for i := range r.f.machines {
		if i == at || r.f.since[i] > r.version {
			continue
		}
		if next, ok, err := r.next(i); err != nil || ok && next <= r.head.Stamp {
			return err
		}
	}
	b := clock.SetBack{From: r.head.Stamp, To: to, Leaf: r.head.Size}
	// A sender that was told id_too_old may have sent its action again under a new id.
	r.head.Forgotten = max(r.head.Forgotten, min(to, b.From-r.f.window)-1)
	r.head.Stamp, r.settled = to, true
	ctx, err := r.ctx(r.top)
	if err != nil {
		return err
	}
	if err := clock.Record(r.f.scope(r.top, at), b); err != nil {
		return err
	}
	if err := setAccountsBack(r.top, b.From-b.To); err != nil {
		return err
	}
	ctx.Work = machine.NewWork(actionWork)
	return r.publish(r.top, ctx, at, []machine.Event{{Type: clock.SetBackEvent, Subject: clock.Name, Data: b}})
}

// setBacks are the times that cluster time was set back.
func (w world) setBacks() (clock.History, error) {
	at, has := w.f.byName[clock.Name]
	if !has {
		return nil, nil
	}
	return clock.ReadHistory(w.f.scope(w.tx, at))
}
