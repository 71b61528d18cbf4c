package gate

import (
	"fmt"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
)

// unrecordedReason is why a decision that was opened below state-machine version 3 never approves a call.
const unrecordedReason = "it was opened before the cluster recorded who approves a call, so the call must be made again"

// confirm says whether the proven end of a decision lets this very call run under a rule, and
// completes the outcome. carried reports that the protocol has approved it.
func (p *pending) confirm(end *fsm.Record, carried bool, outcome string) (bool, string) {
	record := approval.Read(end.Type, end.Data)
	emergency := record != nil && record.Emergency != nil
	if !carried && !emergency {
		return false, outcome
	}
	short := outcome + ", which is not enough: "
	if record == nil {
		p.unrecorded = true
		return false, short + unrecordedReason
	}
	p.ApprovedBy = record.By
	if emergency {
		p.Emergency = record.Emergency.ID
		outcome = fmt.Sprintf("ended by %s alone, as an emergency", p.Emergency)
		short = outcome + ", which is not enough: "
	}
	refusal, refused := machine.IsRefusal(p.expected().Check(record))
	switch {
	case !refused && p.rule.Agora.Ruled() && record.Rule == nil:
		return false, short + "the policy leaves the number of approvals to the rule of " + p.rule.Agora.Domain + ", which has none"
	case !refused:
		return true, outcome
	case refusal.Code == approval.CodeEmergency:
		return false, short + "the policy accepts an emergency only with `proof: {emergency: true}`"
	case refusal.Code == approval.CodeNotApproved:
		return false, short + p.protocol.requirement()
	}
	return false, short + refusal.Message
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
