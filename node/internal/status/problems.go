// Problems keep a node from a duty, and warnings do not. This file collects both.

package status

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// starved is how long a node may lack what a quorum has certified, whatever the
// leader tells it, and still be ready.
const starved = 2 * time.Second

// Problems is the one judgement of whether this node can do its duties, most basic cause first.
// What it calls may read the state, but must not write or wait for the network.
func (mon *Monitor) Problems() []api.Problem {
	mon.parts.Idle.CatchUp() // a sleeping node probes its disks for as long as somebody watches it
	found, stalled := UnlessStalled(mon, func() []api.Problem {
		return slices.Concat(
			mon.spaceProblems(), // it may be why there is no leader, and only an operator ends it
			mon.servingProblems(),
			mon.core.SwitchProblem(),
			mon.incidentProblems(),
			mon.archiveDiskProblems(),
			mon.core.Problems(),
		)
	})
	return slices.Concat(stalled, found, mon.machineProblems(), mon.voterProblems(), mon.linkProblems(),
		mon.attestationProblems())
}

// Warnings are what deserves attention, but keeps nobody from a duty. Some last for good, so they are not among the problems.
func (mon *Monitor) Warnings() []api.Problem {
	found, _ := UnlessStalled(mon, mon.machineWarnings)
	return slices.Concat(found, mon.linkWarnings())
}

// incidentProblems are damage to the Raft log, and what members have done wrong.
func (mon *Monitor) incidentProblems() []api.Problem {
	st, _ := mon.incidents() // servingProblems reports a damaged state
	st.Guilty = slices.DeleteFunc(st.Guilty, func(id string) bool { return !slices.Contains(mon.core.Members().Voters, id) })
	return health.Reported(st)
}

// unready says why clients should use another node; "" if they need not.
func unready(problems []api.Problem) string {
	for _, p := range problems {
		if p.Unready {
			return p.Message
		}
	}
	return ""
}

// servingProblems is the first reason, if any, why this node cannot serve clients.
func (mon *Monitor) servingProblems() []api.Problem {
	const wait = "wait; if it lasts, read the node's log"
	because := func(code, message, fix string) []api.Problem {
		return []api.Problem{{Code: code, Message: message, Fix: fix, Unready: true}}
	}
	raft := mon.parts.Path.Status()
	leader := mon.parts.Standings.Get(raft.Leader)
	missing := mon.core.MissingBase()
	switch {
	case mon.parts.Repair.DamageStatus() != "":
		return because(datadir.CodeCorrupt, mon.parts.Repair.DamageStatus(),
			"check the disk, and see `deliberd help recovery`")
	case mon.core.Members().Epoch == 0:
		return because("joining", "joining: it has no state yet", wait)
	case mon.core.Members().Self == "":
		return because("joining", "joining: its state has not come to that yet", wait)
	case raft.Fatal != nil:
		return because(raftpath.CodeHalted, "stopped after an error of its own: see its log", "look up the error in `deliberd help recovery`")
	case missing > 0:
		return because("base_missing", fmt.Sprintf("the log must continue from %d leaves, and no node has sent the entries up to there", missing),
			"start the nodes that are down; if none has the entries, see "+core.MissingBaseHelp)
	case raft.Leader == "" && mon.parts.Host.MetOtherBuild():
		return because(raftpath.CodeNoLeader, "without a leader: peers run another release ("+p2p.CodeWrongBuild+"), and all nodes need the same", "see `deliberd help upgrading`")
	case raft.Leader == "":
		return because(raftpath.CodeNoLeader, "without a leader", "start the voters that are down, and check the network between them")
	case mon.parts.Finality.Forked():
		return because("forked", "the voters have signed different logs: see who under diverged", "run `deliberd guilt`, and contact the operators of those voters")
	case !raft.CaughtUp || mon.parts.Finality.Lacking() > starved || mon.parts.Finality.Overtaken():
		return because("catching_up", "catching up", wait)
	case raft.Cramped || leader.Answers && leader.Says.DiskFull: // a leader stays so only where nobody has room
		return because(store.CodeDiskFull, "writes are refused: too few voters have room on their disks", health.SpaceFix)
	}
	return nil
}
