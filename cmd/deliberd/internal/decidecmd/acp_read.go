package decidecmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func (a *app) acpGet() *cobra.Command {
	return cli.Asks(a.App, acp.QueryGet, "get PROPOSAL", "  deliberd acp get 01JD0000000000000000000000 --as ada",
		func(given []string) (acp.GetParams, error) { return acp.GetParams{ProposalID: given[0]}, nil }, a.printProposal)
}

func (a *app) printProposal(v acp.View) {
	expires := ""
	if v.ExpiresAt != nil {
		expires = v.ExpiresAt.String()
	}
	payload := string(v.Payload)
	if v.Withheld {
		payload = "withheld, like reasons and notes: your clearance is too low"
	}
	if v.Withheld && v.MembersOnly {
		payload = "withheld, like reasons and notes: the rule of its domain restricts who reads it"
	}
	pairs := []string{"proposal", v.ProposalID, "type", string(v.Type), "domain", v.Domain, "author", v.Author, "status", string(v.Status),
		"classification", level(v.Classification, v.Level), "quorum", cli.Number(v.Quorum), "expires", expires, "grace", gracePeriod(v.GraceMS), "payload", payload,
		"for", v.Tally.VotesFor, "against", v.Tally.VotesAgainst}
	if r := v.Resolution; r != nil {
		pairs = append(pairs, "outcome", string(r.Outcome), "trigger", string(r.Trigger), "requirement", string(r.Unmet), "decided", r.DecidedAt.String(), "note", v.ResolutionNote)
	}
	if n := len(v.Decisions); n > 0 {
		pairs = append(pairs, "approval", approvalText(v.Decisions[n-1].Approval))
	}
	pairs = append(pairs, "call", a.callResult(v.Payload, v.Author, v.ProposalID))
	if e := v.Escalation; e != nil {
		pairs = append(pairs, "escalated", e.Reason, "policy", e.Policy, "responsible", e.Responsible, "why", e.Note)
	}
	pairs = append(pairs, "derived from", strings.Join(v.DerivedFrom, ", "))
	for _, d := range v.Requires {
		pairs = append(pairs, "requires", dependency(d))
	}
	cli.Facts(a.Out, append(pairs, a.waitingFacts(v.Waiting)...)...)
	var rows [][]string
	for _, r := range v.Responses {
		reason := ""
		if r.Reason != nil {
			reason = *r.Reason
		}
		rows = append(rows, []string{r.ParticipantID, string(r.ResponseType), r.DomainAuthority.String(), r.Confidence.String(), r.TrustScore.String(), r.Weight.String(), cli.Line(reason, 40)})
	}
	cli.Table(a.Out, "no responses", []string{"WHO", "RESPONSE", "AUTHORITY", "CONFIDENCE", "TRUST", "WEIGHT", "REASON"}, rows)
}

// level is a classification with its name, and nothing for what is public.
func level(n uint64, name string) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10) + cli.Yes(name != "", ", "+name)
}

func (a *app) acpList() *cobra.Command {
	var p acp.ListParams
	cmd := cli.Asks(a.App, acp.QueryList, "list", "  deliberd acp list --status pending --domain risk.credit --as ada",
		func([]string) (acp.ListParams, error) { return p, nil },
		func(page acp.Page) {
			var rows [][]string
			for _, p := range page.Proposals {
				rows = append(rows, []string{p.ProposalID, string(p.Type), p.Domain, p.Author, string(p.Status), counted(string(p.Outcome), p.Approval), cli.Number(p.Responses) + "/" + cli.Number(p.Quorum)})
			}
			cli.Table(a.Out, "no proposals", []string{"PROPOSAL", "TYPE", "DOMAIN", "AUTHOR", "STATUS", "OUTCOME", "RESPONSES"}, rows)
			cli.More(a.Out, page.Next)
		})
	cmd.Flags().StringVar((*string)(&p.Status), "status", "", "filter by status: pending, resolved, escalated or expired")
	cmd.Flags().StringVar(&p.Domain, "domain", "", "filter by domain, excluding subdomains")
	cli.SearchFlags(cmd, &p.Newest, &p.Text)
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}
