package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/service/approvers"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

func (a *app) gateCheckCommand(o *GateOptions) *cobra.Command {
	return &cobra.Command{
		Use:   "check [flags] -- COMMAND...",
		Short: "Check a policy against the server's tools and show the rules for each",
		Long: `Check a policy against the server's tools and show the rules for each.

If the cluster can be reached, the command also fails for a rule that nobody can
approve, or that the rule of its domain would refuse. It warns of a domain that needs a
claim. Name the gate with --as or --key to have its own grants and owner checked too.`,
		Example: "  deliberd gate check --policy gate.yaml -- npx -y @modelcontextprotocol/server-filesystem /srv",
		Args:    o.beforeCommand(cli.Args()),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := a.refreshPolicy(cmd.Context(), o); err != nil {
				return err
			}
			p, err := a.policyOf(cmd.Context(), o)
			if err != nil {
				return err
			}
			l, err := a.listTools(cmd.Context(), *o, p)
			if err != nil {
				return err
			}
			a.warnOfLostHints(p, l)
			for _, tool := range l.policyTools() {
				if err := tool.CheckSchema(); err != nil && slices.ContainsFunc(p.RulesFor(tool), asksSomebody) {
					fmt.Fprintf(a.Err, "warning: the arguments of %s are checked only in part against its schema: %s\n", toolcall.Name(tool.Name), toolcall.Escape(cli.Line(err.Error(), 300)))
				}
			}
			a.warnOfQuorums(p)
			if err := a.Show(l.gated(p), func(io.Writer) { a.printGated(l.gated(p)) }); err != nil {
				return err
			}
			return a.checkApprovers(cmd, o, p)
		},
	}
}

// warnOfQuorums says where an ACP quorum does not mean what it may seem to.
func (a *app) warnOfQuorums(p *policy.Policy) {
	for _, r := range p.Rules {
		if r.ACP == nil || r.ACP.Human {
			continue
		}
		if r.ACP.Quorum > 1 {
			fmt.Fprintf(a.Err, "note: in %s, challenges count toward the quorum, so one endorsement that outweighs them runs the call; `agora` requires a number of yes votes\n", r.Name)
		}
		if r.ACP.Classification > 0 {
			fmt.Fprintf(a.Err, "note: in %s, only principals with clearance %d are asked; an operator gives it with `deliberd acp configure --clearance`\n", r.Name, r.ACP.Classification)
		}
	}
}

func asksSomebody(r *policy.Rule) bool { return r.Then == "" }

// checkApprovers fails for the rules that can never approve a call. Without a cluster it only warns.
func (a *app) checkApprovers(cmd *cobra.Command, o *GateOptions, p *policy.Policy) error {
	if !slices.ContainsFunc(p.Rules, asksSomebody) {
		return nil
	}
	var problems, warnings []string
	a.Cfg.As = cmp.Or(o.key, a.Cfg.As)
	err := a.Call(cmd, func(ctx context.Context, c *client.Client) error {
		e := electorate{ctx: ctx, client: c}
		if o.key != "" || cmd.Flags().Changed("as") { // the configuration's identity is often a person's
			e.gate = c.Me().ID
		}
		for _, r := range p.Rules {
			for _, problem := range e.problems(r) {
				problems = append(problems, r.Name+": "+problem)
			}
		}
		warnings = e.warnings
		return e.err
	})
	if err != nil {
		fmt.Fprintf(a.Err, "warning: the approvers are not checked: %s\n", cli.Describe(err).Message)
		return nil
	}
	for _, warning := range warnings {
		a.Warn(warning)
	}
	if len(problems) > 0 {
		fix := "correct the policy, or have an operator run `deliberd agent register` and `deliberd agent grant`"
		if o.inCluster() {
			fix = "have your team's lead invite more people, or change the rule or the policy; `deliberd domain show` shows them"
		} else if a.Cfg.Autostart {
			fix = "correct the policy, or add each person by running `deliberd hook install` or `deliberd gate init` again with --person NAME"
		}
		return &client.Error{Code: "no_approver", Message: "some calls can never be approved: " + strings.Join(problems, "; "),
			Fix: fix, Data: map[string]any{"problems": problems}}
	}
	return nil
}

// electorate reads who can decide. After an error its findings mean nothing.
type electorate struct {
	ctx    context.Context
	client *client.Client
	gate   string // "": not known
	err    error

	found    []string // problems of the rule that is being checked
	warnings []string
	answers  map[string]any // by query, since many rules name the same approvers
}

func (e *electorate) report(wrong bool, format string, args ...any) {
	if wrong {
		e.found = append(e.found, fmt.Sprintf(format, args...))
	}
}

func (e *electorate) warn(format string, args ...any) {
	e.warnings = append(e.warnings, fmt.Sprintf(format, args...))
}

// problems lists why a rule can never approve a call.
func (e *electorate) problems(r *policy.Rule) []string {
	if e.found = nil; !asksSomebody(r) {
		return nil
	}
	d := e.domain(r.Domain())
	e.checkNamed(r)
	if d.Record != nil && d.Record.Rule != nil {
		e.checkRuled(r, d)
	} else if !r.Agora.Ruled() {
		e.checkHolders(r)
	}
	e.checkDemands(r, d)
	e.checkGrant(r, d)
	e.checkClaim(r, d)
	return e.found
}

// checkNamed checks the principals that a rule names. A round leaves out revoked voters while enough remain.
func (e *electorate) checkNamed(r *policy.Rule) {
	var revoked []string
	for _, id := range r.Deciders() {
		who := e.principal(id)
		votes := r.Agora != nil && slices.Contains(r.Agora.Voters, id) && !slices.Contains(r.Agora.Vetoers, id)
		if votes && who.ID != "" && !who.Active {
			revoked = append(revoked, id)
			continue
		}
		e.report(!who.Active, "%s is not registered, or revoked", id)
		e.report(id == e.gate, "%s is the gate itself", id)
		e.report(who.Active && who.Kind == machine.Agent && r.Deliberatic != nil && slices.Contains(r.Deliberatic.Reviewers, id), "the reviewer %s is an agent", id)
	}
	if revoked == nil {
		return
	}
	if left := uint64(len(r.Agora.Voters) - len(revoked)); left < r.Agora.Approvals {
		e.report(true, "it needs %d approvals, and only %d can vote without the revoked %s", r.Agora.Approvals, left, strings.Join(revoked, ", "))
	} else {
		e.warn("%s goes on without its revoked voters: %s", r.Name, strings.Join(revoked, ", "))
	}
}

// checkHolders checks that a domain without a rule has enough grant holders.
func (e *electorate) checkHolders(r *policy.Rule) {
	switch {
	case r.Agora != nil && r.Agora.Domain != "":
		others := e.holders(r.Agora.Domain, "")
		e.report(others < r.Agora.Approvals, "it needs %d approvals, and %d can vote in %s", r.Agora.Approvals, others, r.Agora.Domain)
	case r.ACP != nil && r.ACP.Human:
		humans := e.holders(r.ACP.Domain, machine.Human)
		e.report(humans == 0, "no human holds a grant with authority in %s", r.ACP.Domain)
	case r.ACP != nil:
		others := e.holders(r.ACP.Domain, "")
		e.report(others < r.ACP.Quorum, "it needs %d responses, and %d can respond in %s", r.ACP.Quorum, others, r.ACP.Domain)
	case r.Deliberatic != nil && len(r.Deliberatic.Participants) > 0 && r.Deliberatic.Domain != "":
		counting := e.counting(r.Deliberatic.Domain, r.Deliberatic.Participants)
		for _, id := range r.Deliberatic.Participants {
			e.report(!slices.Contains(counting, id), "%s has no authority in %s", id, r.Deliberatic.Domain)
		}
	case r.Deliberatic != nil && len(r.Deliberatic.Participants) == 0:
		others := e.holders(r.Deliberatic.Domain, "")
		e.report(others < deliberatic.DefaultMinimum, "a round needs %d participants, and %d can take part in %s", deliberatic.DefaultMinimum, others, r.Deliberatic.Domain)
	}
}

// lookUp runs a query unless an earlier one has failed. What is not found is the zero value.
func lookUp[P, R any](e *electorate, query machine.QueryOf[P, R], params P) (result R) {
	key := fmt.Sprintf("%v %#v", query, params)
	result, known := e.answers[key].(R)
	if known || e.err != nil {
		return result
	}
	if result, e.err = client.Query(e.ctx, e.client, query, params); client.CodeOf(e.err) == machine.CodeNotFound {
		e.err = nil
	}
	if e.answers == nil {
		e.answers = map[string]any{}
	}
	e.answers[key] = result
	return result
}

func (e *electorate) principal(id string) registry.View {
	return lookUp(e, registry.QueryGet, registry.GetParams{ID: id})
}

// holders counts the active principals with a grant in a domain who count as approvers.
func (e *electorate) holders(domain string, kind machine.PrincipalKind) uint64 {
	ids := e.active(registry.ListParams{Domain: domain, Kind: kind})
	return uint64(len(e.counting(domain, ids)))
}

// active lists the active principals that match.
func (e *electorate) active(params registry.ListParams) (ids []string) {
	for more := true; more; more = params.After != "" {
		page := lookUp(e, registry.QueryList, params)
		for _, who := range page.Principals {
			if who.Active {
				ids = append(ids, who.ID)
			}
		}
		params.After = page.Next
	}
	return ids
}

func (e *electorate) registry() approval.Registry { return approvers.Registry(e.ctx, e.client) }

// counting keeps the principals who count as approvers, unless an earlier query has failed.
func (e *electorate) counting(domain string, ids []string) (kept []string) {
	if e.err == nil {
		kept, e.err = approval.Counting(e.registry(), e.gate, domain, ids)
	}
	return kept
}
