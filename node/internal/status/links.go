// The members' reports of whom they reach show which pairs have no link.

package status

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/node/internal/links"
)

// judgeLinks combines the reports of the last poll.
func (mon *Monitor) judgeLinks() {
	c, responding := mon.core.Members(), mon.parts.Standings.Responding()
	if c.Self == "" {
		return
	}
	members := make([]links.Member, len(c.Members))
	for i, m := range c.Members {
		members[i] = links.Member{ID: m.Node, Voter: slices.Contains(c.Voters, m.Node)}
		if m.Node == mon.self {
			members[i].Responds, members[i].Report = true, mon.parts.Standings.OwnLinks()
		} else if slices.Contains(responding, m.Node) {
			members[i].Responds, members[i].Report = true, mon.parts.Standings.Get(m.Node).Links
		}
	}
	mon.links.Store(links.New(members, mon.links.Load()))
}

const brokenLinkFix = "check the network and the firewalls between them; they need a direct link, or a member that reaches both"

// linkProblems names the voters that run but do not reach each other.
func (mon *Monitor) linkProblems() []api.Problem {
	return mon.describeLinks(health.CodeLinkBroken, "has no link, direct or relayed, to", brokenLinkFix,
		func(l api.Link) bool { return l.Via == "" && mon.joinsVoters(l) })
}

// linkWarnings names the pairs that work through a relay, and the broken links that no quorum needs.
func (mon *Monitor) linkWarnings() []api.Problem {
	const relayedFix = "nothing, if both are behind NAT; otherwise check the network and the firewalls between them"
	return slices.Concat(
		mon.describeLinks(health.CodeLinkRelayed, "has no direct link to", relayedFix,
			func(l api.Link) bool { return l.Via != "" }),
		mon.describeLinks(health.CodeLinkBroken, "has no link, direct or relayed, to", brokenLinkFix,
			func(l api.Link) bool { return l.Via == "" && !mon.joinsVoters(l) }),
	)
}

func (mon *Monitor) joinsVoters(l api.Link) bool {
	return slices.Contains(mon.core.Members().Voters, l.A) && slices.Contains(mon.core.Members().Voters, l.B)
}

// describeLinks gives the wanted links of one node a single entry, because the pairs can be many.
func (mon *Monitor) describeLinks(code, lacks, fix string, wanted func(api.Link) bool) (out []api.Problem) {
	faults := slices.DeleteFunc(mon.links.Load().Faults(), func(l api.Link) bool { return !wanted(l) })
	var ends []string
	for i, l := range faults {
		end := health.Short(l.B)
		if l.Via != "" {
			end += " (relayed by " + health.Short(l.Via) + ")"
		}
		ends = append(ends, end)
		if i+1 == len(faults) || faults[i+1].A != l.A {
			out = append(out, api.Problem{
				Code: code, Message: "node " + health.Short(l.A) + " " + lacks + " " + strings.Join(ends, ", "), Fix: fix,
			})
			ends = nil
		}
	}
	return out
}
