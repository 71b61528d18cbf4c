package node

import (
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/node/internal/links"
)

// responding are the members that this node reaches now.
func (n *Node) responding() []string {
	c := n.peers.Load()
	return slices.DeleteFunc(n.host.Connected(), func(id string) bool {
		return !c.admit[id] || !n.standings.get(id).answers && time.Since(n.host.Heard(id)) >= askEvery
	})
}

// ownLinks is what this node tells the members that poll it.
func (n *Node) ownLinks() links.Report {
	report := links.Report{}
	for _, id := range n.responding() {
		via, _ := n.host.Relayed(id)
		report.Add(id, via)
	}
	return report
}

// judgeLinks combines the reports of the last poll.
func (n *Node) judgeLinks() {
	c, responding := n.peers.Load(), n.responding()
	if c.self == "" {
		return
	}
	members := make([]links.Member, len(c.members))
	for i, m := range c.members {
		members[i] = links.Member{ID: m.Node, Voter: slices.Contains(c.voters, m.Node)}
		if m.Node == n.ID() {
			members[i].Responds, members[i].Report = true, n.ownLinks()
		} else if slices.Contains(responding, m.Node) {
			members[i].Responds, members[i].Report = true, n.standings.get(m.Node).links
		}
	}
	n.links.Store(links.New(members, n.links.Load()))
}

const brokenLinkFix = "check the network and the firewalls between them; they need a direct link, or a member that reaches both, " +
	"and nodes of release 0.4.0 take no part in relaying"

// linkProblems names the voters that run but do not reach each other.
func (n *Node) linkProblems() []api.Problem {
	return n.describeLinks(health.CodeLinkBroken, "has no link, direct or relayed, to", brokenLinkFix,
		func(l api.Link) bool { return l.Via == "" && n.joinsVoters(l) })
}

// linkWarnings names the pairs that work through a relay, and the broken links that no quorum needs.
func (n *Node) linkWarnings() []api.Problem {
	const relayedFix = "nothing, if both are behind NAT; otherwise check the network and the firewalls between them"
	return slices.Concat(
		n.describeLinks(health.CodeLinkRelayed, "has no direct link to", relayedFix, func(l api.Link) bool { return l.Via != "" }),
		n.describeLinks(health.CodeLinkBroken, "has no link, direct or relayed, to", brokenLinkFix,
			func(l api.Link) bool { return l.Via == "" && !n.joinsVoters(l) }),
	)
}

func (n *Node) joinsVoters(l api.Link) bool {
	return slices.Contains(n.voterIDs(), l.A) && slices.Contains(n.voterIDs(), l.B)
}

// describeLinks gives the wanted links of one node a single entry, because the pairs can be many.
func (n *Node) describeLinks(code, lacks, fix string, wanted func(api.Link) bool) (out []api.Problem) {
	faults := slices.DeleteFunc(n.links.Load().Faults(), func(l api.Link) bool { return !wanted(l) })
	var ends []string
	for i, l := range faults {
		end := short(l.B)
		if l.Via != "" {
			end += " (relayed by " + short(l.Via) + ")"
		}
		ends = append(ends, end)
		if i+1 == len(faults) || faults[i+1].A != l.A {
			out = append(out, api.Problem{Code: code, Message: "node " + short(l.A) + " " + lacks + " " + strings.Join(ends, ", "), Fix: fix})
			ends = nil
		}
	}
	return out
}
