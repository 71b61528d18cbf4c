package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// starved is how long a node may lack what a quorum has certified, whatever the
// leader tells it, and still be ready.
const starved = 2 * time.Second

// problems is the one judgement of whether this node can do its duties, most basic cause first.
// What it calls may read the state, but must not write or wait for the network.
func (n *Node) problems() []api.Problem {
	n.idle.CatchUp() // a sleeping node probes its disks for as long as somebody watches it
	found, stalled := unlessStalled(n, func() []api.Problem {
		return slices.Concat(
			n.spaceProblems(), // it may be why there is no leader, and only an operator ends it
			n.servingProblems(),
			n.incidentProblems(),
			n.archiveDiskProblems(),
			n.archiveProblems(),
			n.clockProblems(),
		)
	})
	return slices.Concat(stalled, found, n.machineProblems(), n.voterProblems(), n.linkProblems(), n.attestationProblems())
}

// warnings are what deserves attention, but keeps nobody from a duty. Some last for good, so they are not among the problems.
func (n *Node) warnings() []api.Problem {
	found, _ := unlessStalled(n, n.machineWarnings)
	return slices.Concat(found, n.linkWarnings())
}

// incidentProblems are damage to the Raft log, and what members have done wrong.
func (n *Node) incidentProblems() []api.Problem {
	st, _ := n.incidents() // servingProblems reports a damaged state
	st.Guilty = slices.DeleteFunc(st.Guilty, func(id string) bool { return !slices.Contains(n.voterIDs(), id) })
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

const missingBaseHelp = "`deliberd help recovery#entries-that-no-node-has`"

// missingBase is the size of a base whose entries no node has sent for five election timeouts,
// which is longer than a reset takes; 0 if there is none.
func (n *Node) missingBase() uint64 {
	size, missing := n.path.MissingBase()
	if missing < 5*n.cfg.election() {
		return 0
	}
	return size
}

// servingProblems is the first reason, if any, why this node cannot serve clients.
func (n *Node) servingProblems() []api.Problem {
	const wait = "wait; if it lasts, read the node's log"
	because := func(code, message, fix string) []api.Problem {
		return []api.Problem{{Code: code, Message: message, Fix: fix, Unready: true}}
	}
	raft := n.path.Status()
	leader := n.standings.get(raft.Leader)
	missing := n.missingBase()
	switch {
	case n.damageStatus() != "":
		return because(CodeCorrupt, n.damageStatus(), "check the disk, and see `deliberd help recovery`")
	case n.peers.Load().epoch == 0:
		return because("joining", "joining: it has no state yet", wait)
	case n.peers.Load().self == "":
		return because("joining", "joining: its state has not come to that yet", wait)
	case raft.Fatal != nil:
		return because(raftpath.CodeHalted, "stopped after an error of its own: see its log", "look up the error in `deliberd help recovery`")
	case missing > 0:
		return because("base_missing", fmt.Sprintf("the log must continue from %d leaves, and no node has sent the entries up to there", missing),
			"start the nodes that are down; if none has the entries, see "+missingBaseHelp)
	case raft.Leader == "" && n.host.MetOtherBuild():
		return because(raftpath.CodeNoLeader, "without a leader: peers run another release ("+p2p.CodeWrongBuild+"), and all nodes need the same", "see `deliberd help upgrading`")
	case raft.Leader == "":
		return because(raftpath.CodeNoLeader, "without a leader", "start the voters that are down, and check the network between them")
	case n.finality.Forked():
		return because("forked", "the voters have signed different logs: see who under diverged", "run `deliberd guilt`, and contact the operators of those voters")
	case !raft.CaughtUp || n.finality.Lacking() > starved || n.finality.Overtaken():
		return because("catching_up", "catching up", wait)
	case raft.Cramped || leader.answers && leader.says.DiskFull: // a leader stays so only where nobody has room
		return because(store.CodeDiskFull, "writes are refused: no voter that could lead has room on its disk", "free some space on the voters' disks")
	}
	return nil
}
