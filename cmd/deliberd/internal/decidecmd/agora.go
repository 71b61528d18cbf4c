package decidecmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

func (a *app) agoraCommand() *cobra.Command {
	return cli.Group("agora", "Agora: decide by vote, with quorums and vetoes",
		`  deliberd agora propose --id deploy-42 --action '{"type":"deploy"}' --voters ada,bob,cyd --quorum 2/3 --as ada
  deliberd agora vote ada/deploy-42 yes --as bob
  deliberd agora evaluate ada/deploy-42 --as ada`,
		a.agoraPropose(), a.agoraVote(), a.agoraDelegate(), a.agoraRevoke(), a.agoraVeto(), a.agoraEvaluate(),
		a.agoraAcknowledge(), a.agoraGet(), a.agoraList(), a.agoraDissents())
}

func (a *app) agoraPropose() *cobra.Command {
	var b agora.ProposeBody
	var action, quorum string
	var voters []string
	var deadline time.Duration
	cmd := cli.Does(a.App, agora.KindPropose, "propose",
		`  deliberd agora propose --id delete-bucket --action '{"type":"delete"}' --voters ada,bob --vetoers safety --quorum 2 --as ada`+"\n"+
			`  deliberd agora propose --id pay-7 --action @payment.json --domain payments --approvals 2 --as ada`+"\n"+
			`  deliberd agora propose --id deploy-43 --action @deploy.json --domain deploy --quorum 2/3 --deadline 10m --as ada`,
		func([]string) (agora.ProposeBody, error) {
			if action == "" || (quorum == "") == (b.Approvals == 0) || (len(voters) == 0) == (b.Domain == "") {
				return b, cli.Usage("a proposal needs --action, either --approvals or --quorum, and either --voters or --domain")
			}
			if strings.Contains(b.ID, "/") {
				return b, machine.Refuse(machine.CodeMalformed, "give an id without a slash; the round is named PROPOSER/ID", "--id is %q", b.ID)
			}
			var err error
			if b.Action, err = a.JSONValue("--action", action, false); err != nil {
				return b, err
			}
			b.Voters, b.Weights = votersOf(voters)
			b.TimeoutMS = deadline.Milliseconds()
			if quorum != "" {
				b.Quorum, err = quorumOf(quorum)
			}
			return b, err
		}, a.agoraDone)
	cmd.Long = `Open a round to vote on an action. The round's name starts with its proposer: ada's
round deploy-42 is ada/deploy-42.

--approvals is the number of yes votes that approve the round. It resolves by itself
once they are cast, or can no longer be. You and holders of a grant without authority
do not vote. If --domain has a rule, its members vote, and --approvals can only raise
the number that the rule asks for: with 1, the rule alone decides.

--quorum instead is the number of voters that must vote ("2") or their share of all
voters ("2/3", "0.5"). Abstentions count, and yes must outweigh no. A voter may have a
weight, as in "ada:3". With --domain, the voters are all grant holders in that domain,
and the quorum must be more than half of them.`
	f := cmd.Flags()
	f.StringVar(&b.ID, "id", "", "round ID, unique among your rounds, such as deploy-42 (default: the ID of the signed action)")
	f.StringVar(&action, "action", "", "the proposed action: a JSON object or @FILE (required)")
	f.StringSliceVar(&voters, "voters", nil, "voters, each as ID or ID:WEIGHT")
	f.StringVar(&b.Domain, "domain", "", "use all grant holders in this domain as voters, instead of --voters")
	f.StringSliceVar(&b.Vetoers, "vetoers", nil, "IDs of the principals that may veto")
	f.StringVar(&quorum, "quorum", "", "votes of any kind needed: a count such as 2, or a fraction such as 2/3 or 0.5")
	f.Uint64Var(&b.Approvals, "approvals", 0, "yes votes needed, instead of --quorum")
	f.DurationVar(&deadline, "deadline", 0, "time limit for voting, such as 10m (default: none)")
	f.BoolVar(&b.AutoEvaluate, "auto", false, "evaluate the round after every vote and veto")
	f.BoolVar(&b.AllowDelegation, "allow-delegation", false, "let voters delegate their votes to each other")
	return cmd
}

// quorumOf reads "2", "2/3" or "0.5".
func quorumOf(text string) (agora.Quorum, error) {
	var q agora.Quorum
	if num, den, ok := strings.Cut(text, "/"); ok {
		n, numErr := input.Uint(num, 64)
		d, denErr := input.Uint(den, 64)
		if numErr == nil && denErr == nil {
			q = agora.Rational(n, d)
		}
	} else if n, err := input.Uint(text, 64); err == nil && !strings.Contains(text, ".") { // 1.0 is all voters
		q = agora.Count(n)
	} else if share, err := input.Share(text); err == nil {
		q = agora.Fraction(share)
	}
	wire, err := q.MarshalJSON()
	if err == nil {
		q, err = agora.ParseQuorum(wire)
	}
	if err != nil {
		return q, cli.Usage("--quorum is %q; use a count such as 2, or a fraction such as 2/3, 0.5 or 50%%", text)
	}
	return q, nil
}

// votersOf reads "ada" and "ada:3". Ids may hold colons: a weight is digits only.
func votersOf(texts []string) (ids []string, weights map[string]uint64) {
	weights = map[string]uint64{}
	for _, id := range texts {
		if at := strings.LastIndexByte(id, ':'); at > 0 {
			if w, err := strconv.ParseUint(strings.TrimSpace(id[at+1:]), 10, 53); err == nil {
				id = strings.TrimSpace(id[:at])
				weights[id] = w
			}
		}
		ids = append(ids, id)
	}
	return ids, weights
}

func (a *app) agoraVote() *cobra.Command {
	var b agora.VoteBody
	var call seen
	cmd := cli.Calls(string(agora.KindVote), "vote ROUND yes|no|abstain", `  deliberd agora vote ada/deploy-42 no --reason "not on a Friday" --as bob`,
		func(cmd *cobra.Command, given []string) error {
			b.RoundID, b.Choice, b.CallSHA256, b.ContentSHA256 = given[0], agora.Choice(given[1]), call.call, call.content
			err := a.Call(cmd, func(ctx context.Context, c *client.Client) error { return a.vote(ctx, c, b) })
			if b.Choice == agora.No {
				return a.orRetract(cmd, b.RoundID, err)
			}
			return err
		})
	a.seenFlag(cmd, &call, seenHelp)
	cmd.Flags().StringVar(&b.Reason, "reason", "", "reason for the vote")
	cmd.Flags().BoolVar(&b.Emergency, "emergency", false, "with yes and --reason: end the round alone, as an emergency member of its rule")
	return cmd
}

func (a *app) vote(ctx context.Context, c *client.Client, b agora.VoteBody) error {
	r, answer, err := client.Do(ctx, c, agora.KindVote, b)
	if client.CodeOf(err) == agora.CodeNotAVoter {
		return cli.Advise(err, "ask one of its voters; `deliberd agora get %s` shows who they are", agentcall.Quote(b.RoundID))
	}
	if err != nil {
		return err
	}
	if r.Rule != nil && b.Choice == agora.Yes && b.CallSHA256+b.ContentSHA256 == "" {
		a.warnUnnamed()
	}
	return a.Show(answer, func(io.Writer) {
		var missing string
		if r.Rule != nil && r.Resolution == nil {
			missing = missingNow(ctx, c, r.RoundID)
		}
		a.agoraStands(r, "missing", missing)
	})
}

func (a *app) agoraDelegate() *cobra.Command {
	var to string
	return cli.Does(a.App, agora.KindDelegate, "delegate ROUND VOTER", "  deliberd agora delegate ada/deploy-42 cyd --as bob",
		func(given []string) (agora.DelegateBody, error) {
			to = given[1]
			return agora.DelegateBody{RoundID: given[0], To: to}, nil
		}, func(r agora.Result) {
			fmt.Fprintf(a.Out, "delegated to %s; a vote of your own, cast at any time before the round resolves, counts instead\n", to)
			a.agoraDone(r)
		})
}

func (a *app) agoraRevoke() *cobra.Command {
	return cli.Does(a.App, agora.KindRevoke, "revoke ROUND", "  deliberd agora revoke ada/deploy-42 --as bob",
		func(given []string) (agora.RevokeBody, error) { return agora.RevokeBody{RoundID: given[0]}, nil },
		func(r agora.Result) {
			fmt.Fprintln(a.Out, "delegation revoked; only a vote of your own counts for you now")
			a.agoraDone(r)
		})
}

func (a *app) agoraVeto() *cobra.Command {
	var b agora.VetoBody
	cmd := cli.Does(a.App, agora.KindVeto, "veto ROUND", `  deliberd agora veto ada/delete-bucket --reason "no confirmed backup exists" --as safety`,
		func(given []string) (agora.VetoBody, error) {
			if strings.TrimSpace(b.Reason) == "" {
				return b, cli.Usage("a veto needs --reason: one that nobody explains cannot be audited")
			}
			b.RoundID = given[0]
			return b, nil
		}, a.agoraDone)
	veto := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, given []string) error { return a.orRetract(cmd, given[0], veto(cmd, given)) }
	cmd.Flags().StringVar(&b.Reason, "reason", "", "reason for the veto (required)")
	return cmd
}

func (a *app) agoraEvaluate() *cobra.Command {
	return cli.Does(a.App, agora.KindEvaluate, "evaluate ROUND", "  deliberd agora evaluate ada/deploy-42 --as ada",
		func(given []string) (agora.EvaluateBody, error) { return agora.EvaluateBody{RoundID: given[0]}, nil }, a.agoraDone)
}

func (a *app) agoraGet() *cobra.Command {
	return cli.Asks(a.App, agora.QueryGet, "get ROUND", "  deliberd agora get ada/deploy-42 --as ada",
		func(given []string) (agora.GetParams, error) { return agora.GetParams{RoundID: given[0]}, nil }, a.printAgora)
}

func (a *app) agoraList() *cobra.Command {
	var p agora.ListParams
	cmd := cli.Asks(a.App, agora.QueryList, "list", "  deliberd agora list --status pending --as ada",
		func([]string) (agora.ListParams, error) { return p, nil },
		func(page agora.Page) {
			var rows [][]string
			for _, r := range page.Rounds {
				rows = append(rows, []string{r.RoundID, counted(standing(r.Status, r.Resolution), r.Approval), tallyText(r.Tally), electorateText(r.Origin)})
			}
			cli.Table(a.Out, "no rounds", []string{"ROUND", "STATUS", "TALLY", "VOTERS"}, rows)
			cli.More(a.Out, page.Next)
		})
	cmd.Flags().StringVar((*string)(&p.Status), "status", "", "filter by status: pending or resolved")
	cmd.Flags().StringVar((*string)(&p.Outcome), "outcome", "", "filter by outcome: approved, rejected, vetoed, timed-out, emergency or withdrawn")
	cli.SearchFlags(cmd, &p.Newest, &p.Text)
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

func (a *app) agoraDissents() *cobra.Command {
	var p agora.DissentsParams
	cmd := cli.Asks(a.App, agora.QueryDissents, "dissents", "  deliberd agora dissents --as ada\n  deliberd agora dissents --agent bob --as ada",
		func([]string) (agora.DissentsParams, error) {
			if p.RoundID != "" && p.AgentID != "" {
				return p, cli.Usage("give either --round or --agent, or neither for the whole log")
			}
			return p, nil
		},
		func(page agora.DissentPage) {
			var rows [][]string
			for _, d := range page.Dissents {
				rows = append(rows, []string{d.RoundID, d.AgentID, castText(d.Kind, d.CastBy), string(d.Outcome), cli.Line(d.Reason, 60)})
			}
			cli.Table(a.Out, "no dissents"+cli.Yes(page.Pending, " yet: the round is pending, and they are logged when it resolves"), []string{"ROUND", "WHO", "DISSENT", "OUTCOME", "REASON"}, rows)
			cli.More(a.Out, page.Next)
		})
	cmd.Flags().StringVar(&p.RoundID, "round", "", "only dissents in this round")
	cmd.Flags().StringVar(&p.AgentID, "agent", "", "only dissents by this agent")
	cli.PageFlags(cmd, &p.After, &p.Limit)
	return cmd
}

// agoraDone prints where a round stands after an action.
func (a *app) agoraDone(r agora.Result) { a.agoraStands(r) }

// agoraStands does so with further facts.
func (a *app) agoraStands(r agora.Result, more ...string) {
	facts := []string{"round", r.RoundID, "voters", electorateText(r.Origin), "tally", tallyText(r.Tally), "status", standing(r.Status, r.Resolution),
		"approval", approvalText(r.Approval), "veto", vetoText(r.Resolution), "emergency", emergencyText(r.Resolution),
		"withdrawn", withdrawalText(r.Resolution)}
	cli.Facts(a.Out, append(facts, more...)...)
	a.nextEvaluate(r.Decidable, r.Origin)
}

// nextEvaluate says how a round ends that waits only for its evaluation.
func (a *app) nextEvaluate(decidable bool, o agora.Origin) {
	if decidable {
		fmt.Fprintf(a.Out, "next, the proposer or anybody who takes part: deliberd agora evaluate %s\n", o.RoundID)
	}
}

func (a *app) printAgora(v agora.View) {
	until := ""
	if v.Proposal.TimeoutMS != nil {
		until = time.UnixMilli(v.Proposal.CreatedAt + *v.Proposal.TimeoutMS).UTC().Format("2006-01-02 15:04:05Z")
	}
	facts := []string{"round", v.RoundID, "proposer", v.ProposerID, "voters", electorateText(v.Origin), "vetoers", strings.Join(v.Proposal.Vetoers, ", "),
		"action", string(v.Proposal.Action), "tally", tallyText(v.Tally), "needed", cli.Number(v.VotesNeeded) + cli.Yes(v.Proposal.Approvals > 0, " yes"), "until", until,
		"status", standing(v.Status, v.Resolution), "approval", approvalText(v.Approval), "veto", vetoText(v.Resolution),
		"emergency", emergencyText(v.Resolution), "withdrawn", withdrawalText(v.Resolution),
		"start", startText(v), "uncounted", strings.Join(v.Uncounted, ", "),
		"call", a.callResult(v.Proposal.Action, v.ProposerID, v.RoundID)}
	cli.Facts(a.Out, append(facts, panelFacts(v)...)...)
	var rows [][]string
	for _, who := range slices.Sorted(maps.Keys(v.Votes)) {
		rows = append(rows, []string{who, string(v.Votes[who].Choice), cli.Line(v.Votes[who].Reason, 60)})
	}
	for _, who := range slices.Sorted(maps.Keys(v.Delegations)) {
		if _, voted := v.Votes[who]; !voted {
			by := v.CastBy[who]
			rows = append(rows, []string{who, castText(cmp.Or(string(v.Votes[by].Choice), "none yet"), by), "delegated to " + v.Delegations[who]})
		}
	}
	for _, veto := range v.Vetoes {
		rows = append(rows, []string{veto.AgentID, "veto", cli.Line(veto.Reason, 60)})
	}
	cli.Table(a.Out, "no votes", []string{"WHO", "VOTE", "REASON"}, rows)
	a.nextEvaluate(v.Decidable, v.Origin)
}

// startText says by when a round's call must start, if it has a limit.
func startText(v agora.View) string {
	limit := time.Duration(v.StartWithinMS) * time.Millisecond
	return cli.Yes(limit > 0, fmt.Sprintf("within %s of the decision, or the approval lapses", limit))
}

// castText is a choice, with the delegate who cast it if there is one.
func castText(choice, delegate string) string {
	if delegate == "" {
		return choice
	}
	return choice + ", cast by " + delegate
}

// electorateText says who chose the voters: an approval binds as far as they do.
func electorateText(o agora.Origin) string {
	text := "named by " + o.ProposerID
	switch o.Electorate {
	case agora.GrantHolders:
		text = "who holds a grant in " + o.Domain
	case agora.RuleMembers:
		text = "the members of the rule " + ruleName(o.Rule)
	}
	if o.AllowDelegation {
		text += "; they may delegate"
	}
	return text
}

func tallyText(t agora.Tally) string {
	return fmt.Sprintf("%g yes, %g no, %g abstain; %d of %d voted", t.YesWeight, t.NoWeight, t.AbstainWeight, t.VotesCast, t.VotersRegistered)
}

// standing is the outcome of a round that is resolved.
func standing(status agora.Status, r *agora.Resolution) string {
	if r == nil {
		return string(status)
	}
	return string(r.Outcome)
}

func withdrawalText(r *agora.Resolution) string {
	if r == nil || r.Withdrawal == nil {
		return ""
	}
	w := r.Withdrawal
	return w.AgentID + cli.Yes(w.AgentID != "" && w.Reason != "", ": ") + cli.Line(w.Reason, 160)
}

func vetoText(r *agora.Resolution) string {
	if r == nil || r.Veto == nil {
		return ""
	}
	return r.Veto.AgentID + ": " + cli.Line(r.Veto.Reason, 80)
}
