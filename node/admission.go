package node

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
	unknown  *catchUps
	now      func() machine.Stamp
}

// wellFormed reads an action in any spelling and gives it its canonical one.
func wellFormed(action []byte) ([]byte, sign.Unverified, error) {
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

// admit judges an action by this node's state, and charges nobody; ok: it was answered before. What
// the state does not know may have come about a moment ago: the node looks again
// after catching up.
func (d *admission) admit(ctx context.Context, u sign.Unverified) (before orderedAnswer, ok bool, err error) {
	if a := u.Action(); a.Cluster != d.cluster {
		return before, false, machine.Refuse(machine.CodeWrongCluster, "sign for this cluster's id; if it was restored from a backup, run `deliberd genesis accept` with its new genesis file", "the action is for cluster %.12s…, this is %.12s…", a.Cluster, d.cluster)
	}
	before, ok, err = d.check(u)
	refusal, refused := machine.IsRefusal(err)
	if refused && refusal.Code == fsm.CodeVersion { // this node is about to stop; the others go on
		return before, false, machine.Refuse(raftpath.CodeNotReady, "use another node until this one runs a later build", "%s", refusal.Message)
	}
	if refused || ok && before.Refusal != nil && before.Refusal.Code == machine.CodeIDTooOld { // cluster time may have been set back
		return d.checkAgain(ctx, u)
	}
	return before, ok, err
}

// checkAgain repeats a check that has refused, after catching up. Unless ctx asks for
// [api.Ordered], a refusal stands only once the state that it rests on is attested.
func (d *admission) checkAgain(ctx context.Context, u sign.Unverified) (orderedAnswer, bool, error) {
	if err := d.unknown.wait(ctx); err != nil {
		return orderedAnswer{}, false, err
	}
	for {
		before, ok, err := d.check(u)
		if _, refused := machine.IsRefusal(err); !refused || !d.wantsAttested(ctx) {
			return before, ok, err
		}
		attested, late := d.awaitEntry(ctx, before.end)
		if late != nil {
			return before, false, explainWait(late, errReadNotAttested)
		}
		if attested {
			return before, false, err
		}
	}
}

// charge refuses with over_quota what apply would refuse so.
func (d *admission) charge(u sign.Unverified) error {
	var accounts []fsm.Account
	now := d.now()
	err := d.store.ViewOrdered(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		now = max(now, head.Stamp)
		accounts, err = d.fsm.Accounts(tx, u.Action().Actor)
		return err
	})
	if err != nil {
		return err
	}
	return d.meter.admit(accounts, u.Size(), now)
}

// check finds the actor's key, verifies the signature under it, and asks what
// the state machine says without deciding. With a refusal, before.end names the
// state that refuses.
func (d *admission) check(u sign.Unverified) (before orderedAnswer, ok bool, err error) {
	err = d.store.ViewOrdered(func(tx machine.Tx) (err error) {
		before.Answer, ok, err = d.checkIn(tx, u)
		if _, refused := machine.IsRefusal(err); ok || refused {
			var failed error
			if before.end, failed = entryEnd(tx, before.Seq); failed != nil {
				return failed
			}
		}
		return err
	})
	return before, ok, err
}

func (d *admission) checkIn(tx machine.Tx, u sign.Unverified) (before fsm.Answer, ok bool, err error) {
	a := u.Action()
	var v machine.Verified
	err = d.fsm.Authenticate(tx, a.Actor, a.KID, func(key sign.PublicKey) (err error) {
		v, err = d.verifier.verify(u, key)
		return err
	})
	if err != nil {
		return before, false, err
	}
	if before, ok, err = d.fsm.Answered(tx, v); ok || err != nil {
		return before, ok, err
	}
	if err := d.fsm.Check(tx, a); err != nil {
		return before, false, err
	}
	return before, false, d.fsm.CheckStranger(tx, u)
}

// judge is what a leader asks about an action that another node forwards.
func (d *admission) judge(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) {
	u, err := sign.Read(action)
	if err != nil {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "", "not a signed action: %v", err)
	}
	before, ok, err := d.admit(api.WithFinality(ctx, api.Ordered), u)
	if err != nil {
		return nil, 0, err
	}
	if !ok {
		return nil, 0, d.charge(u)
	}
	answer, err = before.encode(nil)
	return answer, before.Seq, err
}
