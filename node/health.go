package node

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// starved is how long a node may lack what a quorum has certified, whatever the
// leader tells it, and still be ready.
const starved = 2 * time.Second

// problems is the one judgement of whether this node can do its duties, most basic cause first.
// It must wait for neither the disk nor the network, and so must everything that it calls.
func (n *Node) problems() []api.Problem {
	return slices.Concat(
		n.servingProblems(),
		n.archiveProblems(),
		n.clockProblems(),
	)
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
func (n *Node) servingProblems() []api.Problem {
	because := func(code, message, fix string) []api.Problem {
		return []api.Problem{{Code: code, Message: message, Fix: fix, Unready: true}}
	}
	raft := n.path.Status()
	leader := n.standings.get(raft.Leader)
	switch free := n.store.Free(); {
	case raft.Fatal != nil:
		return because(raftpath.CodeHalted, "stopped after an error of its own: see its log", "look up the error in docs/operate/recovery.md")
	case store.RoomOf(free) == store.Full: // first: it may be why there is no leader, and only an operator ends it
		return because(store.CodeDiskFull, fmt.Sprintf("writes are refused: its disk is full, with %d MiB free", free>>20), "free some space or grow the disk")
	case raft.Leader == "" && n.host.MetOtherBuild():
		return because(raftpath.CodeNoLeader, "without a leader: peers run another release ("+p2p.CodeWrongBuild+"), and all nodes need the same", "see docs/operate/upgrading.md")
	case raft.Leader == "":
		return because(raftpath.CodeNoLeader, "without a leader", "start the voters that are down, and check the network between them")
	case n.finality.Forked():
		return because("forked", "the voters have signed different logs: see who under diverged", "run `deliberd guilt`, and contact the operators of those voters")
	case !raft.CaughtUp || n.finality.Lacking() > starved:
		return because("catching_up", "catching up", "wait; if it lasts, read the node's log")
	case raft.Cramped || leader.answers && leader.says.DiskFull: // a leader stays so only where nobody has room
		return because(store.CodeDiskFull, "writes are refused: no voter that could lead has room on its disk", "free some space on the voters' disks")
	}
	return nil
}
