package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/canon"
	"github.com/deliberd/deliberd/internal/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

var _ api.Backend = (*Node)(nil)

// Submit implements api.Backend: it refuses at the door what apply would refuse
// for its signature, its sender or its shape, then orders the action and waits
// until this node has applied it.
func (n *Node) Submit(ctx context.Context, action []byte) (api.Answer, error) {
	text, u, err := wellFormed(action)
	if err != nil {
		return api.Answer{}, err
	}
	before, ok, err := n.admit(ctx, u)
	if err != nil {
		return api.Answer{}, err
	}
	if ok {
		answer, err := answerOf(before)
		answer.Repeated = true
		return answer, err
	}
	if err := n.checkSigners(ctx, u.Action()); err != nil {
		return api.Answer{}, err
	}
	return n.order(ctx, text)
}

// judge is what a leader asks about an action that another node forwards.
func (n *Node) judge(ctx context.Context, action []byte) (answer []byte, seq uint64, err error) {
	u, err := sign.Read(action)
	if err != nil {
		return nil, 0, machine.Refuse(machine.CodeMalformed, "", "not a signed action: %v", err)
	}
	before, ok, err := n.admit(ctx, u)
	if err != nil || !ok {
		return nil, 0, err
	}
	answer, err = encodeAnswer(before)
	return answer, before.Seq, err
}

// order submits canonical text and decodes the answer.
func (n *Node) order(ctx context.Context, text []byte) (api.Answer, error) {
	began := time.Now()
	raw, _, err := n.path.Submit(ctx, text)
	if err != nil {
		return api.Answer{}, err
	}
	n.metrics.Committed(time.Since(began))
	var answer fsm.Answer
	if err := canon.Unmarshal(raw, &answer); err != nil {
		return api.Answer{}, fmt.Errorf("answer: %w", err)
	}
	return answerOf(answer)
}

func answerOf(a fsm.Answer) (api.Answer, error) {
	if a.Refusal != nil {
		return api.Answer{}, a.Refusal
	}
	return api.Answer{Seq: a.Seq, StampMS: a.Stamp, ActionID: a.ActionID, Result: a.Result, Finality: api.Ordered}, nil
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

// admit judges an action by this node's state; ok: it was answered before. What
// the state does not know may have come about a moment ago: the node looks again
// after catching up.
func (n *Node) admit(ctx context.Context, u sign.Unverified) (before fsm.Answer, ok bool, err error) {
	if a := u.Action(); a.Cluster != n.cluster {
		return before, false, machine.Refuse(machine.CodeWrongCluster, "sign for this cluster's id", "the action is for cluster %.12s…, this is %.12s…", a.Cluster, n.cluster)
	}
	before, ok, err = n.check(u)
	refusal, refused := machine.IsRefusal(err)
	if refused && refusal.Code == fsm.CodeVersion { // this node is about to stop; the others go on
		return before, false, machine.Refuse(raftpath.CodeNotReady, "use another node until this one runs a later build", "%s", refusal.Message)
	}
	if refused {
		if err := n.unknown.wait(ctx); err != nil {
			return before, false, err
		}
		before, ok, err = n.check(u)
	}
	if ok || err != nil {
		return before, ok, err
	}
	return before, false, n.charge(u)
}

// charge refuses with over_quota what apply would refuse so.
func (n *Node) charge(u sign.Unverified) error {
	var accounts []fsm.Account
	now := n.cfg.now()
	err := n.store.View(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		now = max(now, head.Stamp)
		accounts, err = n.fsm.Accounts(tx, u.Action().Actor)
		return err
	})
	if err != nil {
		return err
	}
	return n.meter.admit(accounts, u.Size(), now)
}

// check finds the actor's key, verifies the signature under it, and asks what
// the state machine says without deciding.
func (n *Node) check(u sign.Unverified) (before fsm.Answer, ok bool, err error) {
	a := u.Action()
	err = n.store.View(func(tx machine.Tx) error {
		var v machine.Verified
		err := n.fsm.Authenticate(tx, a.Actor, a.KID, func(key sign.PublicKey) (err error) {
			v, err = n.verifier.verify(u, key)
			return err
		})
		if err != nil {
			return err
		}
		if before, ok, err = n.fsm.Answered(tx, v); ok || err != nil {
			return err
		}
		if err := n.fsm.Check(tx, a); err != nil {
			return err
		}
		return n.fsm.CheckStranger(tx, u)
	})
	return before, ok, err
}

// Authenticate implements api.Backend.
func (n *Node) Authenticate(_ context.Context, actor, kid string, verify func(sign.PublicKey) error) error {
	return n.store.View(func(tx machine.Tx) error { return n.fsm.Authenticate(tx, actor, kid, verify) })
}

// Operator implements api.Backend.
func (n *Node) Operator(_ context.Context, principal string) (operator string, err error) {
	err = n.store.View(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		p, _, err := ctx.World.Principal(principal)
		operator = p.Operator
		return err
	})
	return operator, err
}

// Query implements api.Backend.
func (n *Node) Query(ctx context.Context, name, principal string, params json.RawMessage, stale bool) (out json.RawMessage, err error) {
	err = n.read(ctx, principal, stale, func(tx machine.Tx) error {
		out, err = n.fsm.Query(tx, name, principal, params)
		return err
	})
	if err == nil && name == string(deliberatic.QueryExport) {
		return n.finality.Evidence(ctx, out, func(f func(machine.Tx) error) error { return n.read(ctx, principal, true, f) })
	}
	return out, err
}

// Asks implements api.Backend.
func (n *Node) Asks(ctx context.Context, principal string, stale bool) (asks []machine.Ask, err error) {
	err = n.read(ctx, principal, stale, func(tx machine.Tx) error {
		asks, err = n.fsm.Asks(tx, principal)
		return err
	})
	return asks, err
}

// read runs f on committed state, after a linearizable barrier unless stale.
// It waits for its turn among the principals' reads and ends with ctx, when
// whoever asked is gone, or with its time.
func (n *Node) read(ctx context.Context, principal string, stale bool, f func(machine.Tx) error) error {
	if !stale {
		if err := n.catchUp(ctx); err != nil {
			return err
		}
	}
	if err := n.turns.take(ctx, principal); err != nil {
		return err
	}
	defer n.turns.give()
	limited, cancel := context.WithTimeoutCause(ctx, readTime, errReadTime)
	defer cancel()
	err := n.store.View(func(tx machine.Tx) error { return f(&endingTx{tx, limited}) })
	if err != nil && errors.Is(context.Cause(limited), errReadTime) {
		return errReadTime
	}
	return err
}

// catchUp waits until this node has applied what is committed now. One whose
// disk is full may never come to that, and says so.
func (n *Node) catchUp(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fresh := make(chan error, 1)
	go func() { fresh <- n.finality.Fresh(ctx) }() // the leader's word is not enough: it may starve this node
	err := n.path.ReadIndex(ctx)
	if err == nil {
		err = <-fresh
	}
	if free := n.store.Free(); err != nil && store.RoomOf(free) == store.Full {
		return store.DiskFull(free)
	}
	return err
}

// endingTx is a Tx for one caller: it errs once the caller's context has ended,
// so that machines stay free of contexts and no query outlives its reader.
type endingTx struct {
	machine.Tx
	ctx context.Context
}

func (t *endingTx) Get(k []byte) ([]byte, error) {
	if err := t.ctx.Err(); err != nil {
		return nil, err
	}
	return t.Tx.Get(k)
}

func (t *endingTx) Range(from, to []byte, f func(k, v []byte) (bool, error)) error {
	return t.Tx.Range(from, to, func(k, v []byte) (bool, error) {
		if err := t.ctx.Err(); err != nil {
			return false, err
		}
		return f(k, v)
	})
}

// Kinds implements api.Backend.
func (n *Node) Kinds() []machine.Kind { return n.fsm.Kinds() }

// Queries implements api.Backend.
func (n *Node) Queries() []machine.Query { return n.fsm.Queries() }

// Subscribe implements api.Backend.
func (n *Node) Subscribe(ctx context.Context, reader string, since uint64, wanted api.Finality) (api.Stream, error) {
	s := n.feed.subscribe(reader, since, wanted)
	s.reached = func(ctx context.Context) (bool, error) { return n.reached(ctx, since) }
	if err := s.checkStart(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// Attest implements api.Backend.
func (n *Node) Attest(ctx context.Context, actor string, answer api.Answer) api.Answer {
	p, err := n.proveAnswer(ctx, actor, answer.ActionID, "")
	if err != nil {
		return answer
	}
	answer.Finality, answer.Proof = api.Attested, p
	return answer
}

// Prove implements api.Backend.
func (n *Node) Prove(ctx context.Context, principal string, want api.Wanted) (p *proof.Proof, err error) {
	if want.Leaf != nil {
		if _, err = n.finality.Await(ctx, *want.Leaf+1); err == nil {
			p, err = n.finality.Prove(principal, *want.Leaf, want.Note)
		}
	} else {
		p, err = n.proveAnswer(ctx, principal, want.Action, want.Note)
	}
	if err == nil {
		p.Links, err = n.finality.Links(want.Epoch)
	}
	return p, err
}

// proveAnswer waits until the entry that holds an answer is attested.
func (n *Node) proveAnswer(ctx context.Context, actor, id, note string) (*proof.Proof, error) {
	size, err := n.finality.AnsweredAt(actor, id)
	if err != nil {
		return nil, err
	}
	if _, err := n.finality.Await(ctx, size); err != nil {
		return nil, err
	}
	return n.finality.ProveAnswer(actor, id, note)
}

// Status implements api.Backend.
func (n *Node) Status(context.Context) (api.Status, error) {
	raft := n.path.Status()
	st := api.Status{
		NodeID: n.keys.ID(), ClusterID: n.cluster, Role: string(raft.Role), Leader: raft.Leader, Term: raft.Term,
		Generation: raft.Generation, AppliedIndex: raft.Index, Unready: n.unready(raft), Version: buildinfo.Read().Version,
		Copied: copies(n.host.Copied()), DiskFree: bytesOf(n.store.Free()), DiskFull: n.store.Room() != store.Enough, ClockAheadMS: n.standings.clockAhead().Milliseconds(),
	}
	st.Ready = st.Unready == ""
	if err := n.store.View(func(tx machine.Tx) error { return n.describe(tx, &st) }); err != nil {
		return st, err
	}
	var err error
	st.Guilty, err = n.guilty()
	return st, err
}

// describe adds what the state says.
func (n *Node) describe(tx machine.Tx, st *api.Status) error {
	head, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		st.Role, st.Ready, st.Unready = string(membership.RoleJoining), false, "joining: it has no state yet"
		return nil
	}
	if err != nil {
		return err
	}
	st.DecisionLog = api.DecisionLog{Size: head.Size, Root: head.Root}
	own, _, err := n.fsm.View(tx, membership.Name)
	if err != nil {
		return err
	}
	st.Attested, st.Diverged = n.finality.Standing(head.Size)
	if st.Epoch, err = membership.Epoch(own); err != nil {
		return err
	}
	if st.Voters, err = membership.Voters(own); err != nil {
		return err
	}
	st.ByzantineTolerance = membership.Faults(len(st.Voters))
	m, ok, err := membership.MemberOf(own, st.NodeID)
	if ok && m.Role != membership.RoleVoter {
		st.Role = string(m.Role)
	}
	if !ok {
		st.Role, st.Ready, st.Unready = string(membership.RoleJoining), false, "joining: its state has not come to that yet"
	}
	return err
}

// guilty are the ids of the nodes against which this node holds proof, ascending.
func (n *Node) guilty() ([]string, error) {
	proofs, err := n.Guilt(context.Background())
	ids := make([]string, len(proofs))
	for i, g := range proofs {
		ids[i] = g.NodeID
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

// Guilt implements api.Backend.
func (n *Node) Guilt(context.Context) ([]api.Guilt, error) {
	out := n.finality.Guilt()
	if n.bft == nil {
		return out, nil
	}
	proofs := slices.DeleteFunc(n.bft.Guilt(), func(g pbft.Guilt) bool { return g.Instance.Genesis != n.cluster })
	if len(proofs) == 0 {
		return out, nil
	}
	err := n.store.View(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		for _, g := range proofs {
			c, ok, err := membership.Committee(own, g.Instance.Epoch)
			if err != nil {
				return err
			}
			if !ok {
				continue // a node that lost its state and catches up does not know the epoch yet
			}
			committee, err := pbft.NewCommittee(c)
			if err != nil {
				return err
			}
			if g.Verify(committee) == nil { // whatever the disk says
				out = append(out, api.Guilt{NodeID: committee.Node(g.Signer()), Proof: &g})
			}
		}
		return nil
	})
	if errors.Is(err, fsm.ErrNoGenesis) {
		err = nil
	}
	return out, err
}

// Peers implements api.Backend.
func (n *Node) Peers(context.Context) (peers []api.Peer, err error) {
	raft := n.path.Status()
	connected := map[string]bool{}
	for _, id := range n.host.Connected() {
		connected[id] = true
	}
	err = n.store.View(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		members, err := membership.Members(own)
		for _, m := range members {
			self := m.Node == n.keys.ID()
			p := api.Peer{NodeID: m.Node, Operator: m.Operator, Role: string(m.Role), Leader: m.Node == raft.Leader,
				Self: self, Connected: self || connected[m.Node], Addresses: m.Addrs}
			n.stand(&p)
			peers = append(peers, p)
		}
		return err
	})
	return peers, err
}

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
