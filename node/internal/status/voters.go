// The voters that have failed determine how many more may fail.

package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/links"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/store"
)

// attestPatience is how long entries may wait for a checkpoint. A reset takes up to this long.
const attestPatience = 10 * time.Second

// Codes of the problems of other voters.
const (
	codeVoterDown   = "voter_down"
	codeVoterBehind = "voter_behind"
)

// voterProblems names each voter that is down, stays behind, does not sign or has no free space.
func (mon *Monitor) voterProblems() (out []api.Problem) {
	c, responding := mon.core.Members(), mon.parts.Standings.Responding()
	notSigning, _ := mon.parts.Finality.Signing()
	awaitingReset := mon.parts.Finality.AwaitingReset()
	for _, m := range c.Members {
		if c.Self == "" || !slices.Contains(c.Voters, m.Node) {
			continue
		}
		add := func(code, what, fix string) {
			out = append(out, api.Problem{
				Code: code, Node: m.Node, Message: "voter " + health.Short(m.Node) + " " + what, Fix: fix,
			})
		}
		self, a := m.Node == mon.self, mon.parts.Standings.Get(m.Node)
		switch {
		case !self && !slices.Contains(responding, m.Node):
			add(codeVoterDown, "does not respond", "start it, or check the network; if it is lost, replace it (`deliberd help recovery`)")
		case self && mon.parts.BFT == nil:
			add(health.CodeNotSigning, "signs no votes in contested rounds: "+datadir.BFTFile+" is lost",
				"replace the node (`deliberd help recovery`)")
		case self && mon.parts.BFT.Err() != nil:
			add(health.CodeNotSigning, "signs no votes in contested rounds: "+mon.parts.BFT.Err().Error(),
				"check the disk, and restart the node")
		case a.Answers && a.Says.DiskFree != nil && store.RoomOf(*a.Says.DiskFree) == store.Full:
			add(store.CodeDiskFull, "has a full disk", "ask its operator to free some space")
		case slices.Contains(awaitingReset, m.Node):
			add(health.CodeNotSigning, "signs no checkpoints until a reset",
				"have the leader's operator run `deliberd peers resign` once; if the problem stays, see `deliberd help recovery#signing-again`")
		case slices.Contains(notSigning, m.Node):
			add(health.CodeNotSigning, "signs no checkpoints",
				fmt.Sprintf("if its data was restored or its journal lost, run `deliberd renew %s --as %s` "+
					"(`deliberd help recovery#signing-again`); otherwise see its status and log",
					health.Short(m.Node), cmp.Or(m.UnconfirmedFor, m.Operator)))
		case a.Stuck >= peers.StuckAfter:
			add(codeVoterBehind, "runs, but shows no progress in the log",
				"see its status, and check that large packets pass between it and the leader")
		case a.Answers && a.Says.DiskFull: // it still follows and signs, so it has not failed
			out = append(out, api.Problem{
				Code:    store.CodeDiskFull,
				Message: "voter " + health.Short(m.Node) + " has too little free space to lead",
				Fix:     "ask its operator to free some space",
			})
		}
	}
	return out
}

// MayFail is how many more voters may fail, besides those that the problems name.
func (mon *Monitor) MayFail(problems []api.Problem) int {
	v := links.Voters{All: mon.core.Members().Voters}
	v.Quorum = membership.Quorum(len(v.All))
	if mon.cfg.Unsigned || mon.parts.Finality.Unsigned() { // Raft's majority is enough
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
	return mon.links.Load().MayFail(v)
}

// CanReplaceLeader reports whether a quorum would work under another leader. A voter may be behind
// because of this leader, and one that awaits a reset signs again after it, so neither counts as failed.
func (mon *Monitor) CanReplaceLeader() bool {
	awaitingReset := mon.parts.Finality.AwaitingReset()
	return mon.MayFail(slices.DeleteFunc(mon.Problems(), func(p api.Problem) bool {
		return p.Code == codeVoterBehind || p.Code == health.CodeNotSigning && slices.Contains(awaitingReset, p.Node)
	})) >= 0
}

// attestationProblems reports that the log gets no checkpoints.
func (mon *Monitor) attestationProblems() []api.Problem {
	p := api.Problem{Code: "attestation_stalled", Fix: "bring back the voters that are down or do not sign; if too many are lost, see `deliberd help recovery`"}
	switch _, waited := mon.parts.Finality.Signing(); {
	case mon.parts.Finality.Unsigned():
		p.Message, p.Fix = "the log continues without signatures since `remove --unsigned`", "restore a backup to get a signed log again"
	case waited > attestPatience:
		p.Message = fmt.Sprintf("for %v no quorum has signed the log's new entries", waited.Round(time.Second))
	default:
		return nil
	}
	return []api.Problem{p}
}
