package node

import (
	"context"
	"slices"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/resign"
	"github.com/deliberd/deliberd/internal/sys/waitlock"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
)

const (
	codeNoSuccessor  = "no_successor"
	codeStaleRequest = "stale_request"

	resignWindow   = time.Minute     // how far a request's time may be from this node's clock
	resignPatience = 3 * time.Second // writes wait meanwhile, so it is below the time after which the voters blame a leader
)

// resignations serves one request at a time, and each only once: after a failure the same term continues.
type resignations struct {
	mu     waitlock.Mutex
	lastID string
}

// Resign gives up the lead at the request of this node's operator.
func (s shedding) Resign(ctx context.Context, action []byte) (resign.Result, error) {
	n := s.current()
	a, body, err := n.readResignation(ctx, action)
	if err != nil {
		return resign.Result{}, err
	}
	n.resignations.mu.Lock()
	defer n.resignations.mu.Unlock()
	raft := n.path.Status()
	if raft.Leader != n.ID() {
		return resign.Result{NodeID: n.ID(), Leader: n.raftLeader()}, nil
	}
	present := resign.Body{NodeID: n.ID(), Epoch: n.peers.Load().epoch, Generation: raft.Generation, Term: raft.Term}
	if body != present || a.ID <= n.resignations.lastID {
		return resign.Result{}, machine.Refuse(codeStaleRequest, "sign a new request", "the request has been used, or is for another term")
	}
	n.resignations.lastID = a.ID
	n.log.Info("the operator asks this node to give up the lead", "operator", a.Actor)
	leader, err := n.stepDown()
	return resign.Result{NodeID: n.ID(), Resigned: err == nil, Leader: leader}, err
}

// readResignation checks that this node's operator has just signed a request for this node.
func (n *Node) readResignation(ctx context.Context, action []byte) (a sign.Action, body resign.Body, err error) {
	_, u, err := wellFormed(action)
	if err != nil {
		return a, body, err
	}
	a = u.Action()
	id, err := ulid.ParseStrict(a.ID)
	switch {
	case err != nil || a.Kind != resign.Method || canon.Decode(a.Body, &body) != nil:
		return a, body, machine.Refuse(machine.CodeMalformed, "rpc.discover describes the action", "the action is not a request to resign")
	case a.Cluster != n.cluster || body.NodeID != n.ID():
		return a, body, machine.Refuse(machine.CodeNotAuthorized, "send it to the node's own address, and not to a load balancer",
			"the request is for another node than %s", short(n.ID()))
	case time.Since(id.Timestamp()).Abs() > resignWindow:
		return a, body, machine.Refuse(codeStaleRequest, "sign a new request; if that fails too, compare your clock with the node's",
			"the request's time is more than a minute from this node's clock")
	}
	return a, body, n.checkOwnOperator(ctx, u)
}

// checkOwnOperator accepts only the signature of this node's operator, and not that of its devices or its spare key.
func (n *Node) checkOwnOperator(ctx context.Context, u sign.Unverified) error {
	a := u.Action()
	err := n.Authenticate(ctx, a.Actor, a.KID, func(key sign.PublicKey) error {
		_, err := u.Verify(key)
		return err
	})
	if err != nil {
		return err
	}
	owns := func(m membership.Node) bool { return m.Node == n.ID() && m.Operator == a.Actor }
	if !slices.ContainsFunc(n.peers.Load().members, owns) {
		return machine.Refuse(machine.CodeNotAuthorized, "ask its operator, whom `deliberd peers` names",
			"%s is not the operator of node %s", a.Actor, short(n.ID()))
	}
	primary, err := readIn(n.fsm, n.store.ViewOrdered, registry.Name, func(tx machine.Tx) (bool, error) {
		_, status, err := n.readers.Key(tx, a.Actor, a.KID)
		return status == registry.KeyActive, err
	})
	if err == nil && !primary {
		return machine.Refuse(registry.CodeOutOfScope, "use the operator's identity file", "only the operator's own key can sign this request")
	}
	return err
}

// stepDown returns the next leader, or "" if this node has not heard of it in time.
func (n *Node) stepDown() (string, error) {
	if len(n.voterIDs()) == 1 {
		return "", machine.Refuse(codeNoSuccessor, "add voters first (`deliberd help grow`)", "this node is the only voter")
	}
	const fix = "bring back the voters that `deliberd status` names, and try again"
	// A voter may be behind because of this leader, which is a reason to resign.
	problems := slices.DeleteFunc(n.problems(), func(p api.Problem) bool { return p.Code == codeVoterBehind })
	if n.mayFail(problems) < 0 {
		return "", machine.Refuse(codeNoSuccessor, fix, "too few voters work to replace this node, so it continues to lead")
	}
	ctx, cancel := context.WithTimeout(n.ctx, resignPatience)
	defer cancel()
	err := n.path.StepDown(ctx)
	leader := n.raftLeader()
	for err == nil && (leader == "" || leader == n.ID()) {
		err = pause(ctx, 10*time.Millisecond)
		leader = n.raftLeader()
	}
	if leader == n.ID() {
		n.log.Info("no other voter took over as leader", "err", err)
		return "", machine.Refuse(codeNoSuccessor, fix, "no other voter has taken over in time; this node leads for now, but may still be replaced")
	}
	return leader, nil
}

// raftLeader is empty while a voter is between two Raft groups, when its status may name an earlier leader.
func (n *Node) raftLeader() string {
	before, now := n.path.Status(), n.path.Status() // a status reads the leader first, and the role afterwards
	if slices.Contains(n.voterIDs(), n.ID()) && (before.Role == raftpath.Observer || now.Role == raftpath.Observer) {
		return ""
	}
	return now.Leader
}
