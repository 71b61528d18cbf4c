package gate

import (
	"cmp"
	"context"
	"slices"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/backstop"
	"github.com/deliberd/deliberd/machine"
)

// Ending says how a call of [Gate.Guard] has ended: ran, failed, not_run or unknown.
type Ending = takeover.Result

// Standing reports whether a standing approval has covered the call, so that nobody has seen it.
func (d *Decision) Standing() bool { return d.Protocol == protocolStanding }

// Guard is [Gate.Serve] for one call that the caller carries out itself, as deliberd's hook and
// exec do. It calls run once the policy has allowed the call, or every rule that holds a part of it
// has approved it, and records the result. waiting is told of each decision that is opened. It refuses
// with deferred a call that the policy leaves to the agent's own checks, and a dry run with dry_run.
func (g *Gate) Guard(ctx context.Context, a policy.DividedCall, waiting func(string), run func([]*Decision) Ending) error {
	book, err := g.rulebook(ctx)
	if err != nil {
		return err
	}
	a = withoutOwnChange(a)
	c := book.newCall(a.Tool, encode(a.Arguments))
	c.run, c.progress = a.Run, waiting
	found := findings{call: a}
	c.guarded = &found.call
	calls, err := []*call{c}, g.recordReceived(c, c.originOf(a))
	if err == nil {
		err = c.checkParts(a)
	}
	if err == nil {
		found = c.examine(ctx, a)
		calls, err = c.divide(found)
	}
	if err == nil && c.rule.Then == "" && found.refusal == nil {
		found.refusal = c.checkWorthAsking(ctx, found)
	}
	if err == nil && g.cfg.DryRun {
		return dryRun(calls, found)
	}
	if err == nil && c.rule.Then != policy.Deny {
		err = found.refusal
	}
	c.row.decider = calls[0]
	var decisions []*Decision
	for n, c := range calls {
		if n > 0 { // only now, because it can be an action's id, which must be recent
			c.ID = ulid.Make().String()
		}
		if err == nil {
			c.noteAttempt(found)
			err = g.judge(ctx, c)
			c.row.judged(c, err)
		}
		if err == nil && c.decision != nil {
			a = agentcall.Current(a)
			decisions, err = append(decisions, c.decision), cmp.Or(c.checkApproved(), c.checkParts(a))
		}
	}
	if err == nil && decisions != nil {
		err = c.checkChange(ctx, a, found, calls)
	}
	if cause, given := machine.IsRefusal(context.Cause(ctx)); given {
		err = cause
	} else if ctx.Err() != nil {
		err = errCancelled
	}
	for _, c := range calls {
		if err == nil {
			err = g.record(c, entry{Step: stepForwarded, Decision: c.decision})
		}
	}
	backstop.Pass(ctx, found.pushes)
	if found.files != nil && (err == nil || describe(err).Code == CodeDeferred) {
		found.files.Passed(ctx)
	}
	result := takeover.NotRun
	if err == nil {
		result = run(decisions)
	}
	for _, c := range calls {
		switch {
		case err != nil && describe(err).Code == CodeDeferred:
			g.recordEnd(c, entry{Step: stepDeferred})
		case err != nil:
			g.recordEnd(c, entry{Step: stepRefused, Decision: c.decision, Error: describe(err)})
		case result != takeover.Unknown:
			g.recordEnd(c, entry{Step: map[takeover.Result]string{takeover.Ran: stepAnswered, takeover.Failed: stepFailed, takeover.NotRun: stepRefused}[result]})
		}
		g.reportResult(c, result)
	}
	return err
}

// divide returns the call once for each rule that must approve it, with the parts that the rule
// holds. If none must, it returns the call with the rule that denies, defers or allows it.
func (c *call) divide(found findings) ([]*call, error) {
	a := found.call
	applying, err := c.book.RulesOfParts(a, c.real)
	if err != nil {
		return []*call{c}, err
	}
	all := slices.Concat(applying...)
	held := slices.DeleteFunc(slices.Clone(c.book.Rules), func(r *policy.Rule) bool { return r.Then != "" || !slices.Contains(all, r) })
	if c.rule = strictest(all); c.rule.Then != "" {
		return []*call{c}, nil
	}
	var calls []*call
	for _, r := range held {
		var parts []agentcall.Part
		for i, rules := range applying {
			if slices.Contains(rules, r) {
				parts = append(parts, a.Parts[i])
			}
		}
		one := *c
		one.rule = r
		one.addChange(found, parts)
		if one.real, err = canon.CanonicalizeIntegers(one.real); err != nil {
			return []*call{c}, machine.Refuse(policy.CodeBadArguments, "make a smaller or simpler call",
				"the arguments cannot be put to a decision: %v", err)
		}
		if !c.secrets { // a scope must not show a hidden path
			one.parts, one.like = agentcall.Scopes(a, parts)
			one.about = agentcall.Summary(a, parts)
		}
		if c.movesShared(parts) { // each such update is approved by itself
			one.parts, one.like = nil, nil
		}
		calls = append(calls, &one)
	}
	return calls, nil
}

// strictest is the first of some rules that denies, or else that holds, defers or allows.
func strictest(rules []*policy.Rule) *policy.Rule {
	order := []policy.Effect{policy.Deny, "", policy.Defer, policy.Allow}
	return slices.MinFunc(rules, func(a, b *policy.Rule) int {
		return slices.Index(order, a.Then) - slices.Index(order, b.Then)
	})
}

// dryRun has what each rule would do in its data, under "rules". What git has said is under "change", and
// each part's effects under "does". "refusal" says why nobody would be asked yet.
func dryRun(calls []*call, found findings) error {
	var rules []map[string]any
	for _, c := range calls {
		rule := map[string]any{"rule": c.rule.Name, "then": c.rule.String()}
		if c.like != nil && *c.rule.Standing {
			rule["parts"], rule["like"] = c.parts, c.like
		}
		if c.about != "" {
			rule["about"] = c.about
		}
		rules = append(rules, rule)
	}
	result := machine.Refuse(CodeDryRun, "make the call without a dry run", "this is a dry run").With("rules", rules)
	if calls[0].book.Git != nil {
		var does [][]string
		for _, part := range found.call.Parts {
			does = append(does, agentcall.Does(part).Names())
		}
		result = result.With("does", does)
	}
	if found.refusal != nil {
		return result.With("refusal", describe(found.refusal))
	}
	if c := calls[0]; c.change != nil && !c.secrets {
		return result.With("change", c.change)
	}
	return result
}

// checkParts is [call.checkPaths] for a call's parts, and for all arguments of a tool that is not understood.
func (c *call) checkParts(a agentcall.Call) error {
	if agentcall.Unfamiliar(a) {
		if err := c.checkPaths(); err != nil {
			return err
		}
	}
	if slices.Contains(c.book.Protect, policy.ProtectGate) && slices.ContainsFunc(a.Parts, changesHook) {
		return c.protected(machine.Refuse(CodeDenied, "ask the user to run that command", "the policy denies it (the hook's settings are protected)"))
	}
	read, other := agentcall.Mentions(a)
	return c.protected(cmp.Or(c.book.checkPaths("", encode(other)), c.book.checkReading(encode(read))))
}

// judge returns nil for a call that its rule allows or approves. Its error has the objections.
func (g *Gate) judge(ctx context.Context, c *call) error {
	decides, err := g.apply(c)
	if decides {
		err = g.approve(ctx, c)
	}
	if refusal, ok := machine.IsRefusal(err); ok && c.decision != nil {
		for _, o := range c.decision.Objections {
			refusal.Message += "; " + o.String()
		}
	}
	return err
}
