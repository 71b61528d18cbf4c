package node

import (
	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// rule judges an action by this node's own state, and charges nobody: one that a leader
// has answered or refused, or that another node says is waiting. It returns the action's
// first answer, a refusal, or neither if a leader has to order it.
func (n *Node) rule(action []byte, refusal error) (answer []byte, seq uint64, err error) {
	u, err := sign.Read(action)
	if err != nil || u.Action().Cluster != n.cluster {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "", "not a signed action of this cluster")
	}
	before, ok, err := n.admission.check(u)
	if ok && err == nil {
		answer, err = before.encode(nil)
		return answer, before.Seq, err
	}
	if r, refused := machine.IsRefusal(refusal); err == nil && refused {
		if r.Code == machine.CodeOverQuota && n.nearQuota(u) {
			err = refusal
		} else if r.Code == machine.CodeIDFromFuture {
			err = n.refuseFarAhead(u)
		}
	}
	return nil, 0, err
}

// refuseFarAhead refuses an action whose id is further ahead of this node's clock than half of what
// apply allows. A leader's id_from_the_future is trusted from there on.
func (n *Node) refuseFarAhead(u sign.Unverified) error {
	id, _ := ulid.ParseStrict(u.Action().ID) // sign.Read has checked it
	now := n.cfg.now()
	if ahead := machine.Stamp(id.Time()) - now; ahead > machine.Stamp(n.genesis.Params.IDFutureMS)/2 {
		return machine.Refuse(machine.CodeIDFromFuture, "make a new id and check the sender's clock", "the id's time is %d ms ahead of this node's", ahead).With("now_ms", now)
	}
	return nil
}

// nearQuota reports whether an action would take its sender or its operator beyond half
// of an hourly quota. The leader also counts what is under way, so its over_quota is
// trusted from there on.
func (n *Node) nearQuota(u sign.Unverified) bool {
	var accounts []fsm.Account
	err := n.store.ViewOrdered(func(tx machine.Tx) (err error) {
		accounts, err = n.fsm.Accounts(tx, u.Action().Actor)
		return err
	})
	now := n.cfg.now()
	for _, a := range accounts {
		if used := a.Of(a.Quota, now); 2*(used.Actions+1) > a.Quota.Actions || 2*(used.Bytes+int64(u.Size())) > a.Quota.Bytes {
			return true
		}
	}
	return err != nil
}
