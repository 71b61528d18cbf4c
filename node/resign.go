// An operator can ask its node to give up the lead. The request is signed, but it is not ordered.

package node

import (
	"context"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/node/internal/status"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
)

const (
	codeNoSuccessor  = "no_successor"
	codeStaleRequest = "stale_request"

	resignWindow   = time.Minute     // how far a request's time may be from this node's clock
	resignPatience = 3 * time.Second // writes wait meanwhile, so it is below the time after which the voters blame a leader
)

// resignCore is what a resignation needs of the core.
type resignCore interface {
	Members() *peers.Set
	Authenticate(ctx context.Context, actor, kid string, verify func(sign.PublicKey) error) error
}

// resignPath is what a resignation needs of Raft.
type resignPath interface {
	Status() raftpath.Status
	StepDown(context.Context) error
}

// resignations serves one request at a time, and each only once: after a failure the same term continues.
type resignations struct {
	mount
	core    resignCore
	monitor *status.Monitor
	path    resignPath
	view    func(func(machine.Tx) error) error // of the ordered state
	readers registry.Reader

	mu     waitlock.Mutex
	lastID string
}

// resign gives up the lead at the request of this node's operator.
func (r *resignations) resign(ctx context.Context, action []byte) (resign.Result, error) {
	a, body, err := r.readResignation(ctx, action)
	if err != nil {
		return resign.Result{}, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	raft := r.path.Status()
	if raft.Leader != r.self {
		return resign.Result{NodeID: r.self, Leader: r.raftLeader()}, nil
	}
	present := resign.Body{NodeID: r.self, Epoch: r.core.Members().Epoch, Generation: raft.Generation, Term: raft.Term}
	if body != present || a.ID <= r.lastID {
		return resign.Result{}, machine.Refuse(codeStaleRequest, "sign a new request", "the request has been used, or is for another term")
	}
	r.lastID = a.ID
	r.log.Info("the operator asks this node to give up the lead", "operator", a.Actor)
	leader, err := r.stepDown()
	return resign.Result{NodeID: r.self, Resigned: err == nil, Leader: leader}, err
}

// readResignation checks that this node's operator has just signed a request for this node.
func (r *resignations) readResignation(ctx context.Context, action []byte) (a sign.Action, body resign.Body, err error) {
	_, u, err := core.WellFormed(action)
	if err != nil {
		return a, body, err
	}
	a = u.Action()
	id, err := ulid.ParseStrict(a.ID)
	switch {
	case err != nil || a.Kind != resign.Method || canon.Decode(a.Body, &body) != nil:
		return a, body, machine.Refuse(machine.CodeMalformed, "rpc.discover describes the action", "the action is not a request to resign")
	case a.Cluster != r.cluster || body.NodeID != r.self:
		return a, body, machine.Refuse(machine.CodeNotAuthorized, "send it to the node's own address, and not to a load balancer",
			"the request is for another node than %s", health.Short(r.self))
	case time.Since(id.Timestamp()).Abs() > resignWindow:
		return a, body, machine.Refuse(codeStaleRequest, "sign a new request; if that fails too, compare your clock with the node's",
			"the request's time is more than a minute from this node's clock")
	}
	return a, body, r.checkOwnOperator(ctx, u)
}

// checkOwnOperator accepts only the signature of this node's operator, and not that of its devices or its spare key.
func (r *resignations) checkOwnOperator(ctx context.Context, u sign.Unverified) error {
	a := u.Action()
	err := r.core.Authenticate(ctx, a.Actor, a.KID, func(key sign.PublicKey) error {
		_, err := u.Verify(key)
		return err
	})
	if err != nil {
		return err
	}
	owns := func(m membership.Node) bool { return m.Node == r.self && m.Operator == a.Actor }
	if !slices.ContainsFunc(r.core.Members().Members, owns) {
		return machine.Refuse(machine.CodeNotAuthorized, "ask its operator, whom `deliberd peers` names",
			"%s is not the operator of node %s", a.Actor, health.Short(r.self))
	}
	primary, err := core.ReadIn(r.fsm, r.view, registry.Name, func(tx machine.Tx) (bool, error) {
		_, status, err := r.readers.Key(tx, a.Actor, a.KID)
		return status == registry.KeyActive, err
	})
	if err == nil && !primary {
		return machine.Refuse(registry.CodeOutOfScope, "use the operator's identity file", "only the operator's own key can sign this request")
	}
	return err
}

// stepDown returns the next leader, or "" if this node has not heard of it in time.
func (r *resignations) stepDown() (string, error) {
	if len(r.core.Members().Voters) == 1 {
		return "", machine.Refuse(codeNoSuccessor, "add voters first (`deliberd help grow`)", "this node is the only voter")
	}
	const fix = "bring back the voters that `deliberd status` names, and try again"
	if !r.monitor.CanReplaceLeader() {
		return "", machine.Refuse(codeNoSuccessor, fix, "too few voters work to replace this node, so it continues to lead")
	}
	ctx, cancel := context.WithTimeout(r.life.Context(), resignPatience)
	defer cancel()
	err := r.path.StepDown(ctx)
	leader := r.raftLeader()
	for err == nil && (leader == "" || leader == r.self) {
		err = sleep.For(ctx, 10*time.Millisecond)
		leader = r.raftLeader()
	}
	if leader == r.self {
		r.log.Info("no other voter took over as leader", "err", err)
		return "", machine.Refuse(codeNoSuccessor, fix, "no other voter has taken over in time; this node leads for now, but may still be replaced")
	}
	return leader, nil
}

// raftLeader is empty while a voter is between two Raft groups, when its status may name an earlier leader.
func (r *resignations) raftLeader() string {
	before, now := r.path.Status(), r.path.Status() // a status reads the leader first, and the role afterwards
	if slices.Contains(r.core.Members().Voters, r.self) &&
		(before.Role == raftpath.Observer || now.Role == raftpath.Observer) {
		return ""
	}
	return now.Leader
}
