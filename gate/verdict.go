package gate

import (
	"context"
	"fmt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// confirm says whether the proven end of a decision lets this very call run under a rule, and
// completes the outcome. carried reports that the protocol has approved it.
func (g *Gate) confirm(ctx context.Context, p *pending, end *fsm.Record, carried bool, outcome string) (bool, string, error) {
	record := approval.Read(end.Type, end.Data)
	emergency := record != nil && record.Emergency != nil
	if !carried && !emergency {
		return false, outcome, nil
	}
	short := outcome + ", which is not enough: "
	if record == nil && !demandsRecord(p.rule) {
		defer g.beginScan(ctx)()
		past := history{g.cfg.Client, p.since, end}
		approved, err := p.protocol.recount(ctx, past)
		if !approved && err == nil {
			err = past.checkWhole(ctx)
		}
		if !approved {
			outcome = short + p.protocol.requirement()
		}
		return approved, outcome, err
	}
	if record != nil {
		p.ApprovedBy = record.By
	}
	if emergency {
		p.Emergency = record.Emergency.ID
		outcome = fmt.Sprintf("ended by %s alone, as an emergency", p.Emergency)
		short = outcome + ", which is not enough: "
	}
	refusal, refused := machine.IsRefusal(p.expected().Check(record))
	switch {
	case !refused && p.rule.Agora.Ruled() && record.Rule == nil:
		return false, short + "the policy leaves the number of approvals to the rule of " + p.rule.Agora.Domain + ", which has none", nil
	case !refused:
		return true, outcome, nil
	case refusal.Code == approval.CodeEmergency:
		return false, short + "the policy accepts an emergency only with `proof: {emergency: true}`", nil
	case refusal.Code == approval.CodeNotApproved:
		return false, short + p.protocol.requirement(), nil
	}
	return false, short + refusal.Message, nil
}

// demandsRecord reports whether a rule asks for more than a recount of the answers can show.
func demandsRecord(r *policy.Rule) bool {
	return r.Agora.Ruled() || r.Proof.Rule != "" || r.Proof.Operators > 0 || r.Proof.Passkeys
}

// expected is what the record of approval must show.
func (p *pending) expected() approval.Expected {
	want := p.rule.Proof
	e := approval.Expected{SHA256: p.CallHash, Standing: p.step == stepCovered, Operators: want.Operators, Emergency: want.Emergency}
	e.Passkeys = want.Passkeys
	if e.Rule = want.Rule; want.Rule != "" {
		if domain, version, err := approval.ParseRule(want.Rule); err == nil { // otherwise no record has that name
			e.Rule, e.RuleVersion = domain, version
		}
	}
	return e
}
