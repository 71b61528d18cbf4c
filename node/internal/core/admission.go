// An action is checked before it is ordered, so that the log holds little that nobody pays for.

package core

import (
	"context"
	"errors"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// admission refuses, before it is ordered, an action that could never be applied.
type admission struct {
	*attestation
	cluster  string
	verifier *verifier
	meter    meter
	trials   trials
	unknown  *catchUps
	now      func() machine.Stamp
}

// verdict is what the state says of an action, as [fsm.Admitted].
type verdict struct {
	answered bool
	before   orderedAnswer // with a refusal, its end names the state that refuses
	payers   []fsm.Account
	stamp    machine.Stamp // of the state
}

// sender names who takes turns with others while a leader holds actions back. Actions that no
// account will pay for share one operator's turn.
func (v verdict) sender(u sign.Unverified) raftpath.Sender {
	s := raftpath.Sender{Actor: u.Action().Actor}
	if len(v.payers) > 0 {
		s.Operator = v.payers[len(v.payers)-1].ID
	}
	return s
}

// WellFormed reads an action in any spelling and gives it its canonical one.
func WellFormed(action []byte) ([]byte, sign.Unverified, error) {
	text, err := canon.Canonicalize(action)
	if err == nil {
		var u sign.Unverified
		if u, err = sign.Read(text); err == nil {
			return text, u, nil
		}
	}
	code := machine.CodeMalformed
	var bad *canon.Error
	if errors.As(err, &bad) {
		code = string(bad.Code)
	}
	return nil, sign.Unverified{}, machine.Refuse(code, "send the action as it was signed: {actor, body, cluster, id, kid, kind, sig, v}", "not a signed action: %v", err)
}

// admit judges an action by this node's state, and charges nobody. What the state does not know may
// have come about a moment ago: the node looks again after catching up.
func (d *admission) admit(ctx context.Context, u sign.Unverified) (verdict, error) {
	if a := u.Action(); a.Cluster != d.cluster {
		return verdict{}, machine.Refuse(machine.CodeWrongCluster, "sign for this cluster's id; if it was restored from a backup, run `deliberd genesis accept` with its new genesis file", "the action is for cluster %.12s…, this is %.12s…", a.Cluster, d.cluster)
	}
	v, err := d.checkNow(u)
	refusal, refused := machine.IsRefusal(err)
	switch {
	case refused && refusal.Code == fsm.CodeVersion: // this node is about to stop; the others go on
		return verdict{}, machine.Refuse(raftpath.CodeNotReady, "use another node until this one runs a later build", "%s", refusal.Message)
	case refused && refusal.Passes(): // the sender tries again anyway, and a flood must stay cheap
		return v, err
	case refused, v.before.Refusal != nil && v.before.Refusal.Code == machine.CodeIDTooOld: // time may have been set back
		return d.checkAgain(ctx, u)
	}
	return v, err
}

// checkAgain repeats a check that has refused, after catching up. Unless ctx asks for
// [api.Ordered], a refusal stands only once the state that it rests on is attested.
func (d *admission) checkAgain(ctx context.Context, u sign.Unverified) (verdict, error) {
	if err := d.unknown.wait(ctx); err != nil {
		return verdict{}, err
	}
	for {
		v, err := d.checkNow(u)
		if _, refused := machine.IsRefusal(err); !refused || !d.wantsAttested(ctx) {
			return v, err
		}
		attested, late := d.awaitEntry(ctx, v.before.end)
		if late != nil {
			return verdict{}, explainWait(late, errReadNotAttested)
		}
		if attested {
			return v, err
		}
	}
}

// charge counts an admitted action in the meter. It refuses with over_quota what apply would refuse
// so, once all that is under way has been applied.
func (d *admission) charge(u sign.Unverified, v verdict) error {
	return d.meter.admit(u.Hash(), v.payers, u.Size(), max(d.now(), v.stamp))
}

// checkNow is check for a request, and for a leader. It admits all that [admission.rule] does at a voter
// with the same state, unless the action's [trials] are spent. Only cluster time lets anything
// expire, because this node's clock may be wrong.
func (d *admission) checkNow(u sign.Unverified) (verdict, error) {
	ration := func(accounts []fsm.Account, trial func(begun func()) error) error {
		return d.trials.run(u.Hash(), accounts, trial)
	}
	return d.check(u, fsm.Admission{Early: d.now(), Ration: ration})
}

// check asks the state machine whether an action should be ordered, at the times in at.
func (d *admission) check(u sign.Unverified, at fsm.Admission) (v verdict, err error) {
	at.Verify = d.verifier.verify
	err = d.store.ViewOrdered(func(tx machine.Tx) error {
		a, err := d.fsm.Admit(tx, u, at)
		v = verdict{answered: a.Answered, before: orderedAnswer{Answer: a.Answer}, payers: a.Payers, stamp: a.Stamp}
		if _, refused := machine.IsRefusal(err); a.Answered || refused {
			var failed error
			if v.before.end, failed = entryEnd(tx, a.Answer.Seq); failed != nil {
				return failed
			}
		}
		return err
	})
	return v, err
}

// judge is what a leader asks about an action that another node forwards.
func (d *admission) judge(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) {
	u, err := sign.Read(action)
	if err != nil {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "", "not a signed action: %v", err)
	}
	v, err := d.admit(api.WithFinality(ctx, api.Ordered), u)
	switch {
	case err != nil:
		return nil, 0, err
	case !v.answered:
		return nil, 0, d.charge(u, v)
	}
	answer, err = v.before.encode(nil)
	return answer, v.before.Seq, err
}
