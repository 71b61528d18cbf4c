package deliberatic

import (
	"cmp"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// underQuorum gives a round the parameters that follow from its opening and a constitution's quorum
// block, which may be nil. It refuses an opening that asks for less than the block.
//
// The minimum and the windows are raised instead, because clients fill them in by themselves.
func (r *Round) underQuorum(q *constitution.Quorum, b OpenBody) error {
	if q == nil {
		return nil
	}
	r.Quorum, r.Rules = q, max(r.Rules, feature.RoundQuorum)
	r.Rule, r.Minimum = cmp.Or(b.Rule, Rule(q.FastPath)), max(or(b.Minimum, 0), q.Minimum)
	if b.Tau == nil && b.TauNano == nil {
		r.TauNano = q.TauNano
	}
	w := &r.Windows
	w.Collect, w.Confirm = max(b.Windows.Collect, q.TimeoutMS), max(b.Windows.Confirm, q.TimeoutMS)
	w.Evidence = max(b.Windows.Evidence, q.TimeoutMS)

	if field := r.evadesElectorate(b); field != "" {
		fix := "open the round by its domain alone: deliberd round open TITLE --domain DOMAIN, with a domain within " +
			q.Electorate + "; the console's form and deliberd ask cannot, since they name participants"
		return machine.Refuse(constitution.CodeViolated, fix,
			"the constitution's electorate is %s: all who have authority in the round's domain take part", q.Electorate).
			With("field", field)
	}
	if field, why := r.loosened(b); field != "" {
		return machine.Refuse(constitution.CodeViolated, "leave out "+field+", or have the constitution amended",
			"the constitution's quorum does not permit this %s: %s", field, why).With("field", field)
	}
	return nil
}

// evadesElectorate names the field with which an opening chooses others than the electorate, if any.
func (r *Round) evadesElectorate(b OpenBody) (field string) {
	switch {
	case !r.elected():
		return ""
	case r.Domain == "" || !authority.Encloses(r.Quorum.Electorate, r.Domain):
		return "domain"
	case b.Participants != nil:
		return "participants"
	}
	return ""
}

// loosened names the first field of an opening that the round's quorum block forbids, and says why.
func (r *Round) loosened(b OpenBody) (field, why string) {
	const fixed = "it would let the opener choose how arguments count"
	q, usual := r.Quorum, OpenBody{Method: r.RequiredMethod}.round(r.Rules)
	for _, c := range []struct {
		field  string
		looser bool
		why    string
	}{
		{"rule", r.Rule == Majority && Rule(q.FastPath) == Supermajority, "it requires a supermajority"},
		{"tau", r.TauNano < q.TauNano, "it is below the escalation_threshold"},
		{"gamma_plus", r.GammaPlus != semantics.DefaultGammaPlus, fixed},
		{"gamma_minus", r.GammaMinus != semantics.DefaultGammaMinus, fixed},
		{"method", r.Method != usual.Method, fixed},
		{"weight_method", r.WeightMethod != string(semantics.Literal), fixed},
		{"empty_weight", r.EmptyWeight != usual.EmptyWeight, fixed},
		{"influence", r.Influence == PerArgument && usual.Influence != PerArgument, fixed},
		{"on_rejected", r.OnRejected == EndHuman, "one reviewer could overrule the participants"},
		{"reviewers", b.Reviewers != nil, "the domain's human grant holders or the opener's operator review"},
		{"evaluators", r.elected() && b.Evaluators != nil && r.Method != Merit, "the grants in the domain say who reports the outcome"},
	} {
		if c.looser {
			return c.field, c.why
		}
	}
	return "", ""
}

// elected reports whether the constitution, and not the opener, says who takes part.
func (r *Round) elected() bool { return r.Quorum != nil && r.Quorum.Electorate != "" }

// fewestConfirmations is how many participants must confirm a winner with these needs, on either path.
// A quorum block asks for a majority at least (§3.1), so that silence carries nothing.
func (r *Round) fewestConfirmations(needs constitution.Needs) int {
	if needs.Majority || r.Quorum != nil {
		return max(r.MinConfirmations, MajorityOf(len(r.Participants)))
	}
	return r.MinConfirmations
}
