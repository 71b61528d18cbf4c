package node

import (
	"context"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/timeline"
	"github.com/deliberd/deliberd/raftpath"
)

var _ api.Backend = (*Node)(nil)

// prepareRequests sets up what serves requests. The store and the feed must be open.
func (n *Node) prepareRequests() {
	n.attestation = &attestation{store: n.store, fsm: n.fsm, feed: n.feed, unsigned: n.cfg.Unsigned, whole: n.whole, hurry: n.hurry}
	n.admission = &admission{attestation: n.attestation, cluster: n.cluster, verifier: n.verifier, unknown: &n.unknown, now: n.cfg.now}
	n.writes = newWriteLimits(n.cfg.election(), n.fsm.Kinds())
	n.archives = &archives{Dir: archivefile.In(n.cfg.Dir, n.genesis), store: n.store, fsm: n.fsm, log: n.log}
	if n.archives.followVersion() != nil { // a joining node has no state yet
		n.archives.SetVersion(n.genesis.FSMVersion())
	}
	n.timeline = timeline.New(n.fsm)
	n.reads = &reads{attestation: n.attestation, archives: n.archives, turns: newTurns(), catchUp: n.catchUpFor}
}

// Submit implements api.Backend: it refuses at once what apply would refuse
// for its signature, its sender or its shape, then orders the action and waits
// until it is attested, or applied here if ctx asks for [api.Ordered].
func (n *Node) Submit(ctx context.Context, action []byte) (api.Answer, error) {
	n = n.current()
	if err := n.whole(); err != nil {
		return api.Answer{}, err
	}
	text, u, err := wellFormed(action)
	if err != nil {
		return api.Answer{}, err
	}
	leave, submitted := func(bool) {}, false
	defer func() { leave(submitted) }()
	var sender raftpath.Sender
	propose := func() (orderedAnswer, error) { return n.propose(ctx, sender, text) }
	answer, err := n.answer(ctx, u.Action().Actor, propose, func() (orderedAnswer, error) {
		v, err := n.admission.admit(ctx, u)
		if sender = v.sender(u); v.answered || err != nil {
			v.before.Repeated = true
			return v.before, err
		}
		turn, err := n.enterWrite(ctx, u)
		if err != nil {
			return orderedAnswer{}, err
		}
		leave = turn
		if err := n.admission.charge(u, v); err != nil {
			return orderedAnswer{}, err
		}
		if err := n.checkSigners(ctx, u.Action()); err != nil {
			return orderedAnswer{}, err
		}
		submitted = true
		answer, err := propose()
		answer.Repeated = false
		return answer, err
	})
	return answer, n.explainOldID(err)
}

// answer runs submit, which orders an action, and returns its answer as final as ctx wants it.
// again orders it anew after a revocation.
func (n *Node) answer(ctx context.Context, actor string, again, submit func() (orderedAnswer, error)) (api.Answer, error) {
	if n.attestation.wantsAttested(ctx) {
		if n.finality != nil {
			defer n.finality.Expect()()
		}
		return n.attestation.attestedAnswer(ctx, submit, again)
	}
	answer, err := submit()
	if err != nil {
		return api.Answer{}, err
	}
	n.attestation.own.note(actor, answer.end)
	out, err := answerOf(answer.Answer)
	out.Repeated = answer.Repeated
	return out, err
}

// propose submits canonical text and decodes the answer, which is only ordered.
func (n *Node) propose(ctx context.Context, sender raftpath.Sender, text []byte) (orderedAnswer, error) {
	began := time.Now()
	raw, _, err := n.path.SubmitFrom(ctx, sender, text)
	if err != nil {
		return orderedAnswer{}, err
	}
	n.metrics.Committed(time.Since(began))
	return decodeOrderedAnswer(raw)
}

func answerOf(a fsm.Answer) (api.Answer, error) {
	if a.Refusal != nil {
		return api.Answer{}, a.Refusal
	}
	return api.Answer{Seq: a.Seq, StampMS: a.Stamp, ActionID: a.ActionID, Result: a.Result, Finality: api.Ordered}, nil
}

// Authenticate implements api.Backend.
func (n *Node) Authenticate(_ context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
	n = n.current()
	if err := n.whole(); err != nil {
		return err
	}
	return n.store.ViewOrdered(func(tx machine.Tx) error {
		if err := n.fsm.Authenticate(tx, actor, kid, verify); err != nil {
			return err
		}
		return n.checkReader(tx, actor, kid)
	})
}

// Operator implements api.Backend.
func (n *Node) Operator(_ context.Context, principal string) (operator string, err error) {
	n = n.current()
	if err := n.whole(); err != nil {
		return "", err
	}
	err = n.store.ViewOrdered(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		p, _, err := ctx.World.Principal(principal)
		operator = n.payer(p)
		return err
	})
	return operator, err
}

// Query implements api.Backend.
func (n *Node) Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (out json.RawMessage, err error) {
	n = n.current()
	switch name {
	case string(deliberatic.QueryExport):
		return n.export(ctx, principal, params, stale)
	case string(activity.QueryActivity):
		return n.activity(ctx, principal, params, stale)
	case string(activity.QueryAgents):
		return n.reportingAgents(ctx, principal, params, stale)
	}
	err = n.reads.read(ctx, principal, stale, func(tx machine.Tx) error {
		out, err = n.fsm.Query(tx, name, principal, params)
		return err
	})
	return out, err
}

// Kinds implements api.Backend.
func (n *Node) Kinds() []machine.Kind { return n.fsm.Kinds() }

// Queries implements api.Backend.
func (n *Node) Queries() []machine.Query { return n.fsm.Queries() }

// unavailable reports whether an error says that the cluster cannot answer
// now, so that trying again makes sense.
func unavailable(err error) bool {
	r, ok := machine.IsRefusal(err)
	if !ok {
		return err != nil
	}
	switch r.Code {
	case raftpath.CodeNoLeader, raftpath.CodeUnavailable, raftpath.CodeNotLeader, raftpath.CodeNotReady, raftpath.CodeBusy, raftpath.CodeDiskFull:
		return true
	}
	return false
}
