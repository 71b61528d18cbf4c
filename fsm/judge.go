package fsm

import (
	"bytes"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// judge implements [scratch.Judge]. It runs an action's checks and handler on a scratch state, and drops the writes.
// No other machine reacts, because a reaction cannot refuse an action.
type judge struct {
	state      *scratchState
	checks     screen
	actor, kid string
}

// IsTrial implements [scratch.JudgingWorld].
func (w world) IsTrial() bool { return w.f.isTrial }

// Judge implements [scratch.JudgingWorld].
func (w world) Judge(actor, kid string) (scratch.Judge, error) {
	if kid != "" {
		key, _, err := w.key(actor, kid)
		if err != nil {
			return nil, err
		}
		if key.IsZero() {
			return nil, machine.Refuse(machine.CodeNotFound, "give a kid that registry.keys lists", "%s has no such key", actor)
		}
	}
	state, err := w.newScratch()
	if err != nil {
		return nil, err
	}
	state.f.isTrial = true
	checks, err := state.f.screenOf(w.tx, 0, 0)
	return &judge{state, checks, actor, kid}, err
}

func (j *judge) Try(kind string, body any) (scratch.Effect, error) {
	j.state.turn.Lock()
	defer j.state.turn.Unlock()
	it, err := j.state.prepare(scratch.Action{Actor: j.actor, KID: j.kid, Kind: kind, Body: body}, j.checks.head)
	if err != nil {
		return scratch.Effect{}, err
	}
	h, err := j.checks.admitUnsigned(it)
	if err != nil {
		return scratch.Effect{}, err
	}
	decoded, err := h.kind.DecodeAt(j.checks.version, it.action().Body)
	if err != nil {
		return scratch.Effect{}, err
	}
	return j.decide(h, machine.Call{Verified: it.verified, Body: decoded})
}

func (j *judge) decide(h handler, call machine.Call) (effect scratch.Effect, _ error) {
	r := j.checks.trial(j.checks.late)
	ctx, err := r.ctx(r.tx)
	if err != nil {
		return effect, err
	}
	ctx.Work, ctx.Cause, ctx.History = machine.NewWork(actionWork), &call.Verified, r
	_, events, err := r.f.machines[h.machine].Apply(r.f.scope(r.tx, h.machine), ctx, call)
	effect.Work = actionWork - ctx.Work.Left()
	if err != nil {
		return effect, err
	}
	effect.Ends = slices.ContainsFunc(events, func(e machine.Event) bool { return e.Ends != "" })
	effect.Changes, err = r.tx.differs()
	return effect, err
}

// differs reports whether the pending writes would change the base.
func (o *overlay) differs() (bool, error) {
	for _, k := range o.keys(nil, nil) {
		before, err := o.base.Get([]byte(k))
		if after := o.writes[k]; err != nil || !bytes.Equal(before, after) || (before == nil) != (after == nil) {
			return true, err
		}
	}
	return false, nil
}
