package decidecmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/flags"
)

func (a *app) acpCommand() *cobra.Command {
	return cli.Group("acp", "ACP: submit proposals and decide them by weighted responses",
		`  deliberd acp submit --domain risk.credit --payload '{"loan":17}' --quorum 2 --as ada
  deliberd acp respond 01JD0000000000000000000000 endorse --confidence 0.85 --as bob
  deliberd acp get 01JD0000000000000000000000 --as ada`,
		a.acpSubmit(), a.acpRespond(), a.acpEscalate(), a.acpResolve(), a.acpGet(), a.acpList(), a.acpLineage(), a.acpConfigure(), a.acpConformance())
}

func (a *app) acpSubmit() *cobra.Command {
	var b acp.SubmitBody
	var payload, weighted string
	var at time.Time
	var unanimous bool
	var requires []string
	var in time.Duration
	cmd := cli.Does(a.App, acp.KindSubmit, "submit",
		`  deliberd acp submit --domain risk.credit --payload '{"loan":17}' --quorum 2 --expires-in 5m --as ada
  deliberd acp submit --domain ops.deploy --payload @plan.json --weighted 1.5 --as ada
  deliberd acp submit --domain ops.deploy --payload @plan.json --quorum 1 --requires agora:ada/freeze --as ada`,
		func([]string) (body acp.SubmitBody, err error) {
			if b.Domain == "" || payload == "" {
				return b, cli.Usage("acp submit needs --domain and --payload")
			}
			if b.Payload, err = a.JSONValue("--payload", payload, false); err != nil {
				return b, err
			}
			if b.QuorumPolicy, err = quorumPolicy(weighted, unanimous); err != nil {
				return b, err
			}
			switch {
			case b.QuorumPolicy != nil && b.Quorum != 0:
				return b, cli.Usage("--quorum, --weighted and --unanimous exclude each other")
			case b.QuorumPolicy == nil && b.Quorum == 0 && b.Type == acp.ProposalType:
				return b, cli.Usage("acp submit needs --quorum, --weighted or --unanimous")
			}
			if !at.IsZero() {
				t, err := acp.ParseTime(at.UTC().Format(time.RFC3339Nano))
				if err != nil {
					return b, cli.Usage("--expires-at: %v", err)
				}
				b.ExpiresAt = &t
			}
			b.ExpiresInMS = in.Milliseconds()
			b.Requires, err = a.requirements(requires)
			return b, err
		}, a.acpStands)
	f := cmd.Flags()
	f.StringVar(&b.Domain, "domain", "", "domain of the proposal, such as risk.credit (required)")
	f.StringVar(&payload, "payload", "", "the proposed content: a JSON object or @FILE (required)")
	f.StringVar((*string)(&b.Type), "type", string(acp.ProposalType), "entry type: proposal, observation or hypothesis")
	f.Uint64Var(&b.Quorum, "quorum", 0, "number of responses that resolves the proposal")
	f.StringVar(&weighted, "weighted", "", "total response weight that resolves the proposal, instead of --quorum")
	f.BoolVar(&unanimous, "unanimous", false, "require a response from every grant holder in the domain, instead of --quorum")
	f.DurationVar(&in, "expires-in", 0, "time until the proposal expires, such as 5m (default: no expiry)")
	flags.Time(f, &at, "expires-at", "expiry time, such as 2026-01-15T08:00:00Z, instead of --expires-in")
	f.StringVar(&b.EscalatePolicy, "escalate-policy", "", "ID of a policy that requires immediate escalation to a human")
	f.Uint64Var(&b.Classification, "classification", 0, "clearance level needed to read and respond (default 0, public)")
	f.StringVar(&b.Responsible, "responsible", "", "human or team that should resolve an escalation, unless the operators have configured one")
	f.StringSliceVar(&b.DerivedFrom, "derived-from", nil, "IDs of the observations, hypotheses or proposals that this one derives from")
	f.StringArrayVar(&requires, "requires", nil, "another decision required for approval: a child PROPOSAL, agora:ROUND, deliberatic:ROUND[=ANSWER] or bounce:RUN[=SHA256] (repeatable)")
	return cmd
}

func quorumPolicy(weighted string, unanimous bool) (*acp.PolicyBody, error) {
	switch {
	case weighted == "" && !unanimous:
		return nil, nil
	case weighted == "":
		return &acp.PolicyBody{Type: "unanimous"}, nil
	case unanimous:
		return nil, cli.Usage("--quorum, --weighted and --unanimous exclude each other")
	}
	threshold, err := cli.DecimalFlag("--weighted", weighted)
	return &acp.PolicyBody{Type: "weighted", Threshold: threshold}, err
}

// acpStands prints what an action came to.
func (a *app) acpStands(r acp.Result) {
	pairs := []string{"proposal", r.ProposalID, "status", string(r.Status), "responses", cli.Number(r.Responses), "weight", r.Weight}
	if d := r.Decision; d != nil {
		pairs = append(pairs, "outcome", string(d.Outcome), "approval", approvalText(d.Approval), "trigger", string(d.Trigger), "for", d.VotesFor.String(), "against", d.VotesAgainst.String(),
			"requirement", string(d.Unmet), "responsible", d.Responsible)
	}
	cli.Facts(a.Out, append(pairs, a.waitingFacts(r.Waiting)...)...)
}

func (a *app) waitingFacts(w acp.Waiting) []string {
	return []string{"waits for", strings.Join(w.WaitsFor, ", "), "note", a.Typed(w.Note)}
}

// warnUnderRule warns of a yes without --call, if a rule decides the proposal.
func (a *app) warnUnderRule(ctx context.Context, c *client.Client, proposal string, unnamedYes bool) {
	if !unnamedYes {
		return
	}
	asks, _, _ := c.Inbox(ctx, 0, "") // only a row names the rule, and the answer does not depend on it
	for _, ask := range asks {
		if row, _ := contextOf[ruleContext](ask); ask.Subject == proposal && row.Rule != nil {
			a.warnUnnamed()
		}
	}
}

func (a *app) acpRespond() *cobra.Command {
	var confidence, authority, trust, reason string
	var call seen
	cmd := cli.Does(a.App, acp.KindRespond, "respond PROPOSAL endorse|challenge",
		`  deliberd acp respond 01JD0000000000000000000000 challenge --confidence 0.9 --reason "no backup" --as bob`,
		func(given []string) (b acp.RespondBody, err error) {
			b = acp.RespondBody{ProposalID: given[0], ResponseType: acp.ResponseType(given[1]), Reason: reason, CallSHA256: call.call, ContentSHA256: call.content}
			if b.Confidence, err = cli.UnitFlag("--confidence", confidence); err != nil {
				return b, err
			}
			if b.DomainAuthority, err = cli.ClaimFlag("--authority", authority); err != nil {
				return b, err
			}
			b.TrustScore, err = cli.ClaimFlag("--trust", trust)
			return b, err
		}, a.acpStands, func(ctx context.Context, c *client.Client, b acp.RespondBody) error {
			a.warnUnderRule(ctx, c, b.ProposalID, b.ResponseType == acp.Endorse && call == seen{})
			return nil
		})
	f := cmd.Flags()
	f.StringVar(&confidence, "confidence", "", "your confidence in the response, 0 to 1 (required)")
	f.StringVar(&authority, "authority", "", "domain authority to claim, at most the granted value (default: the granted value)")
	f.StringVar(&trust, "trust", "", "trust score to claim, at most the granted value (default: the granted value)")
	f.StringVar(&reason, "reason", "", "explanation, recorded with the proposal")
	return a.seenFlag(cmd, &call, seenHelp)
}

func (a *app) acpEscalate() *cobra.Command {
	var b acp.EscalateBody
	cmd := cli.Does(a.App, acp.KindEscalate, "escalate PROPOSAL", `  deliberd acp escalate 01JD0000000000000000000000 --note "touches production" --responsible on-call --as ada`,
		func(given []string) (acp.EscalateBody, error) {
			b.ProposalID = given[0]
			return b, nil
		}, a.acpStands)
	cmd.Flags().StringVar(&b.Note, "note", "", "explanation, recorded with the proposal")
	cmd.Flags().StringVar(&b.Responsible, "responsible", "", "human or team that should resolve the proposal")
	cmd.Flags().StringVar(&b.Policy, "policy", "", "ID of the policy that requires the escalation")
	return cmd
}

func (a *app) acpResolve() *cobra.Command {
	var note string
	var call seen
	cmd := cli.Does(a.App, acp.KindResolve, "resolve PROPOSAL approve|reject", `  deliberd acp resolve 01JD0000000000000000000000 approve --note "checked" --as grace`,
		func(given []string) (acp.ResolveBody, error) {
			outcome := acp.Outcome(strings.ToLower(given[1]))
			switch outcome { // the verb for people, the wire's word for scripts
			case "approve":
				outcome = acp.Approved
			case "reject":
				outcome = acp.Rejected
			}
			return acp.ResolveBody{ProposalID: given[0], Outcome: outcome, Note: note, CallSHA256: call.call, ContentSHA256: call.content}, nil
		}, a.acpStands, func(ctx context.Context, c *client.Client, b acp.ResolveBody) error {
			a.warnUnderRule(ctx, c, b.ProposalID, b.Outcome == acp.Approved && call == seen{})
			return nil
		})
	cmd.Flags().StringVar(&note, "note", "", "explanation, recorded with the proposal")
	return a.seenFlag(cmd, &call, seenHelp)
}
