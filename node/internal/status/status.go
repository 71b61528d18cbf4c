// The status and the list of peers join what the state says with the monitor's judgement.

package status

import (
	"context"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// Status implements api.Backend. While the disk hangs, only its problems and readiness are current.
func (mon *Monitor) Status(context.Context) (api.Status, error) {
	type result struct {
		api.Status
		err error
	}
	r, stalled := UnlessStalled(mon, func() (r result) {
		r.Status, r.err = mon.readStatus()
		return r
	})
	if last := mon.described.Load(); stalled != nil && last != nil {
		r.Status = *last
	}
	st := r.Status
	st.NodeID, st.ClusterID, st.Problems = mon.self, mon.cluster, mon.Problems()
	st.Unready, st.MayFail = unready(st.Problems), new(mon.MayFail(st.Problems))
	st.Ready, st.Unconfirmed = st.Unready == "", mon.core.Members().Unconfirmed()
	st.Warnings, st.BrokenLinks = mon.Warnings(), mon.links.Load().Faults()
	if st.Ready { // otherwise its problems come first
		due, _ := UnlessStalled(mon, mon.upgradeWarnings)
		st.Warnings = append(st.Warnings, due...)
	}
	if mon.parts.Repair.DamageStatus() != "" { // the problems explain the error
		return st, nil
	}
	return st, r.err
}

// readStatus is the status without the judgement of [Monitor.Problems].
func (mon *Monitor) readStatus() (api.Status, error) {
	raft := mon.parts.Path.Status()
	st, err := mon.incidents()
	st.Role, st.Leader, st.Term, st.Generation, st.AppliedIndex = string(raft.Role), raft.Leader, raft.Term, raft.Generation, raft.Index
	st.Version, st.ClockAheadMS = buildinfo.Read().Version, mon.parts.Standings.ClockAhead().Milliseconds()
	st.DiskFree, st.DiskFull = peers.BytesOf(mon.parts.Store.Free()), mon.parts.Store.Room() != store.Enough
	if err == nil {
		err = mon.parts.Store.ViewOrdered(func(tx machine.Tx) error { return mon.Describe(tx, &st) })
	}
	mon.described.Store(&st)
	return st, err
}

// incidents is the part of the status that [health.Reported] reads.
func (mon *Monitor) incidents() (st api.Status, err error) {
	st.NodeID, st.Copied = mon.self, copies(mon.parts.Host.Copied())
	for _, c := range mon.parts.Host.CutOffs() {
		st.CutOff = append(st.CutOff, api.CutOff{NodeID: c.ID, Reason: c.Reason, UntilMS: c.Until.UnixMilli()})
	}
	if why := mon.parts.Path.LogDamage(); why != "" {
		st.Damaged = why + "; this node stays out of Raft until the next reset or change of the voters (`deliberd help recovery`)"
	}
	_, st.Diverged = mon.parts.Finality.Standing(0)
	st.Guilty, err = mon.guilty()
	return st, err
}

// Describe adds what the state says.
func (mon *Monitor) Describe(tx machine.Tx, st *api.Status) error {
	head, err := fsm.ReadHead(tx)
	if errors.Is(err, fsm.ErrNoGenesis) {
		st.Role = string(membership.RoleJoining)
		return nil
	}
	if err != nil {
		return err
	}
	st.DecisionLog = api.DecisionLog{Size: head.Size, Root: head.Root}
	own, _, err := mon.parts.FSM.View(tx, membership.Name)
	if err != nil {
		return err
	}
	st.Attested, _ = mon.parts.Finality.Standing(head.Size)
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
func (mon *Monitor) guilty() ([]string, error) {
	proofs, err := mon.core.Guilt(context.Background())
	ids := make([]string, len(proofs))
	for i, g := range proofs {
		ids[i] = g.NodeID
	}
	slices.Sort(ids)
	return slices.Compact(ids), err
}

// Peers implements api.Backend.
func (mon *Monitor) Peers(context.Context) (peers []api.Peer, err error) {
	raft, problems := mon.parts.Path.Status(), mon.Problems()
	connected := map[string]bool{}
	for _, id := range mon.parts.Host.Connected() {
		connected[id] = true
	}
	err = mon.parts.Store.ViewOrdered(func(tx machine.Tx) error {
		own, _, err := mon.parts.FSM.View(tx, membership.Name)
		if err != nil {
			return err
		}
		members, err := membership.Members(own)
		if err == nil {
			members, err = membership.Attributed(own, members)
		}
		for _, m := range members {
			self := m.Node == mon.self
			p := api.Peer{NodeID: m.Node, Operator: m.Operator, Role: string(m.Role), Leader: m.Node == raft.Leader,
				Self: self, Connected: self || connected[m.Node], Addresses: m.Addrs, UnconfirmedFor: m.UnconfirmedFor}
			mon.stand(&p)
			p.Problems = slices.DeleteFunc(slices.Clone(problems), func(of api.Problem) bool { return of.Node != m.Node })
			peers = append(peers, p)
		}
		return err
	})
	return peers, err
}

// stand completes what the state says of a member by how it stands.
func (mon *Monitor) stand(p *api.Peer) {
	if p.Self {
		p.Answers, p.Says = true, mon.parts.Standings.Own()
		return
	}
	a := mon.parts.Standings.Get(p.NodeID)
	p.Answers, p.Says = a.Answers, a.Says
	p.Via, _ = mon.parts.Host.Relayed(p.NodeID)
	if heard := mon.parts.Host.Heard(p.NodeID); !heard.IsZero() {
		p.LastContactMS = heard.UnixMilli()
	}
}

func copies(of []p2p.Copy) (out []api.Copy) {
	for _, c := range of {
		out = append(out, api.Copy{NodeID: c.ID, SinceMS: c.Since.UnixMilli(), LastMS: c.Last.UnixMilli()})
	}
	return out
}

// Trouble implements api.Backend.
func (mon *Monitor) Trouble() *machine.Refusal {
	if why := mon.parts.Repair.DamageStatus(); why != "" {
		return machine.Refuse(datadir.CodeCorrupt, "see `deliberd help recovery`", "%s", why)
	}
	if free := mon.parts.Store.Free(); store.RoomOf(free) != store.Enough {
		return store.DiskFull(free)
	}
	if mon.parts.Path.Fatal() != nil {
		return machine.Refuse(raftpath.CodeHalted, "see the node's log", "this node has stopped after an error of its own")
	}
	return nil
}
