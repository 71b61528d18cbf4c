package fsm

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/clock"
	"github.com/deliberd/deliberd/machine"
)

// advance sets the entry's time from the leader's timestamp. An earlier one counts only if the
// voters have agreed on it.
func (r *run) advance(stamp machine.Stamp) error {
	at, has := r.f.byName[clock.Name]
	if r.version >= feature.ClockReports && r.head.Forgotten == 0 {
		r.head.Forgotten = r.forgottenBefore()
	}
	if stamp >= r.head.Stamp || r.version < feature.ClockReports || !has {
		r.head.Stamp = max(stamp, r.head.Stamp)
		return nil
	}
	agreed, err := clock.Agreed(r.f.scope(r.top, at), r.head.Stamp)
	if to := min(max(stamp, agreed), agreed+reportAge); err == nil && to < r.head.Stamp && to > r.head.Forgotten {
		return r.setBack(at, to)
	}
	return err
}

// reportAge is how far after the agreed time a leader can place the set-back.
const reportAge = 5000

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
	r.head.Stamp, r.head.Outdated, r.settled = to, min(to-1, max(r.head.Outdated, b.From-r.f.window-1)), true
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
	if err := r.publish(r.top, ctx, at, []machine.Event{{Type: clock.SetBackEvent, Subject: clock.Name, Data: b}}); err != nil {
		return err
	}
	return r.chargeTime()
}

// setBacks are those from a time that is still to come. Once it has come, the timestamps before
// a set-back count again: it may have been the later clock that was wrong.
func (w world) setBacks(now machine.Stamp) (clock.History, error) {
	at, has := w.f.byName[clock.Name]
	if !has {
		return nil, nil
	}
	all, err := clock.ReadHistory(w.f.scope(w.tx, at))
	return slices.DeleteFunc(all, func(b clock.SetBack) bool { return b.From <= now }), err
}
