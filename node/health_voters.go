package node

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/store"
)

// attestPatience is how long entries may wait for a checkpoint. A reset takes up to this long.
const attestPatience = 10 * time.Second

const (
	codeVoterDown   = "voter_down"
	codeVoterBehind = "voter_behind"
)

// voterProblems names each voter that is down, stays behind, does not sign or has no free space.
func (n *Node) voterProblems() (out []api.Problem) {
	c, responding := n.peers.Load(), n.responding()
	notSigning, _ := n.finality.Signing()
	for _, m := range c.members {
		if c.self == "" || !slices.Contains(c.voters, m.Node) {
			continue
		}
		add := func(code, what, fix string) {
			out = append(out, api.Problem{Code: code, Node: m.Node, Message: "voter " + short(m.Node) + " " + what, Fix: fix})
		}
		self, a := m.Node == n.ID(), n.standings.get(m.Node)
		switch {
		case !self && !slices.Contains(responding, m.Node):
			add(codeVoterDown, "does not respond", "start it, or check the network; if it is lost, replace it (`deliberd help recovery`)")
		case self && n.bft == nil:
			add(health.CodeNotSigning, "signs no votes in contested rounds: "+bftFile+" is lost", "replace the node (`deliberd help recovery`)")
		case self && n.bft.Err() != nil:
			add(health.CodeNotSigning, "signs no votes in contested rounds: "+n.bft.Err().Error(), "check the disk, and restart the node")
		case a.answers && a.says.DiskFree != nil && store.RoomOf(*a.says.DiskFree) == store.Full:
			add(store.CodeDiskFull, "has a full disk", "ask its operator to free some space")
		case slices.Contains(notSigning, m.Node):
			add(health.CodeNotSigning, "signs no checkpoints",
				fmt.Sprintf("if its data was restored or its journal lost, run `deliberd renew %s --as %s` (`deliberd help recovery#signing-again`); otherwise see its status and log", short(m.Node), cmp.Or(m.UnconfirmedFor, m.Operator)))
		case a.stuck >= stuckAfter:
			add(codeVoterBehind, "runs, but shows no progress in the log",
				"see its status, and check that large packets pass between it and the leader")
		case a.answers && a.says.DiskFull: // it still follows and signs, so it has not failed
			out = append(out, api.Problem{Code: store.CodeDiskFull, Message: "voter " + short(m.Node) + " has too little free space to lead", Fix: "ask its operator to free some space"})
		}
	}
	return out
}

// mayFail is how many more voters may fail, besides those that the problems name.
func (n *Node) mayFail(problems []api.Problem) int {
	v := links.Voters{All: n.peers.Load().voters}
	v.Quorum = membership.Quorum(len(v.All))
	if n.cfg.Unsigned || n.finality.Unsigned() { // Raft's majority is enough
		v.Quorum = len(v.All)/2 + 1
	}
	for _, p := range problems {
		if slices.Contains(v.All, p.Node) && !slices.Contains(v.Failed, p.Node) {
			v.Failed = append(v.Failed, p.Node)
		}
		if p.Code == codeVoterDown {
			v.Down = append(v.Down, p.Node)
		}
	}
	return n.links.Load().MayFail(v)
}

// attestationProblems reports that the log gets no checkpoints.
func (n *Node) attestationProblems() []api.Problem {
	p := api.Problem{Code: "attestation_stalled", Fix: "bring back the voters that are down or do not sign; if too many are lost, see `deliberd help recovery`"}
	switch _, waited := n.finality.Signing(); {
	case n.finality.Unsigned():
		p.Message, p.Fix = "the log continues without signatures since `remove --unsigned`", "restore a backup to get a signed log again"
	case waited > attestPatience:
		p.Message = fmt.Sprintf("for %v no quorum has signed the log's new entries", waited.Round(time.Second))
	default:
		return nil
	}
	return []api.Problem{p}
}
