package node

import (
	"context"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/store"
)

// Status implements api.Backend. While the disk hangs, only its problems and readiness are current.
func (n *Node) Status(context.Context) (api.Status, error) {
	n = n.current()
	type result struct {
		api.Status
		err error
	}
	r, stalled := unlessStalled(n, func() (r result) {
		r.Status, r.err = n.readStatus()
		return r
	})
	if last := n.described.Load(); stalled != nil && last != nil {
		r.Status = *last
	}
	st := r.Status
	st.NodeID, st.ClusterID, st.Problems = n.ID(), n.cluster, n.problems()
	st.Unready, st.MayFail = unready(st.Problems), new(n.mayFail(st.Problems))
	st.Ready, st.Unconfirmed = st.Unready == "", n.peers.Load().unconfirmed()
	st.Warnings, st.BrokenLinks = n.warnings(), n.links.Load().Faults()
	if n.damageStatus() != "" { // the problems explain the error
		return st, nil
	}
	return st, r.err
}

// readStatus is the status without the judgement of [Node.problems].
func (n *Node) readStatus() (api.Status, error) {
	raft := n.path.Status()
	st, err := n.incidents()
	st.Role, st.Leader, st.Term, st.Generation, st.AppliedIndex = string(raft.Role), raft.Leader, raft.Term, raft.Generation, raft.Index
	st.Version, st.ClockAheadMS = buildinfo.Read().Version, n.standings.clockAhead().Milliseconds()
	st.DiskFree, st.DiskFull = bytesOf(n.store.Free()), n.store.Room() != store.Enough
	if err == nil {
		err = n.store.ViewOrdered(func(tx machine.Tx) error { return n.describe(tx, &st) })
	}
	n.described.Store(&st)
	return st, err
}

// incidents is the part of the status that [health.Reported] reads.
func (n *Node) incidents() (st api.Status, err error) {
	st.NodeID, st.Copied = n.ID(), copies(n.host.Copied())
	for _, c := range n.host.CutOffs() {
		st.CutOff = append(st.CutOff, api.CutOff{NodeID: c.ID, Reason: c.Reason, UntilMS: c.Until.UnixMilli()})
	}
	if why := n.path.LogDamage(); why != "" {
		st.Damaged = why + "; this node stays out of Raft until the next reset or change of the voters (`deliberd help recovery`)"
	}
	_, st.Diverged = n.finality.Standing(0)
	st.Guilty, err = n.guilty()
	return st, err
}

// describe adds what the state says.
func (n *Node) describe(tx machine.Tx, st *api.Status) error {
	head, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		st.Role = string(membership.RoleJoining)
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
	st.Attested, _ = n.finality.Standing(head.Size)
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
		st.Role = string(membership.RoleJoining)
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
	n = n.current()
	out := n.finality.Guilt()
	if n.bft == nil {
		return out, nil
	}
	proofs := slices.DeleteFunc(n.bft.Guilt(), func(g pbft.Guilt) bool { return g.Instance.Genesis != n.cluster })
	if len(proofs) == 0 {
		return out, nil
	}
	err := n.store.ViewOrdered(func(tx machine.Tx) error {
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
	n = n.current()
	raft, problems := n.path.Status(), n.problems()
	connected := map[string]bool{}
	for _, id := range n.host.Connected() {
		connected[id] = true
	}
	err = n.store.ViewOrdered(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err != nil {
			return err
		}
		members, err := membership.Members(own)
		if err == nil {
			members, err = membership.Attributed(own, members)
		}
		for _, m := range members {
			self := m.Node == n.keys.ID()
			p := api.Peer{NodeID: m.Node, Operator: m.Operator, Role: string(m.Role), Leader: m.Node == raft.Leader,
				Self: self, Connected: self || connected[m.Node], Addresses: m.Addrs, UnconfirmedFor: m.UnconfirmedFor}
			n.stand(&p)
			p.Problems = slices.DeleteFunc(slices.Clone(problems), func(of api.Problem) bool { return of.Node != m.Node })
			peers = append(peers, p)
		}
		return err
	})
	return peers, err
}
