package deliberatic

// Two methods name a whole configuration. This file turns such a name into a round's parameters, and lets a
// constitution require it.

import (
	"cmp"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

// The methods that name a whole configuration. They need state-machine version 5.
const (
	// Merit is the recommended method. Track records and checked evidence both count, and they overrule the
	// head count only on credit.
	Merit = "merit"
	// Specification computes strengths exactly as §2 has it. Its rounds record what it stands for: the
	// method literal-jacobi, the influence [PerArgument] and the empty weight 1.
	Specification = "specification"
)

func isConfiguration(method string) bool { return method == Merit || method == Specification }

// usesVoices reports whether a method weighs participants by their track records, and so gives a [Forecast].
func usesVoices(method string) bool { return method == TrackRecord || method == Merit }

// Under is the round that the opening describes under a state-machine version and a constitution, which may be nil.
// Its error is the refusal that the opening would get from them, so a client can learn that before it does costly
// work. The round lacks what only the cluster knows, such as the participants' grants and records.
func (b OpenBody) Under(version uint64, law *constitution.Constitution) (*Round, error) {
	if err := cmp.Or(b.Check(), b.supportedAt(version)); err != nil {
		return nil, err
	}
	r, err := b.lawful(version, law)
	if err != nil {
		return nil, err
	}
	if b.Participants != nil {
		if err := r.checkSize(len(b.Participants)); err != nil {
			return nil, err
		}
	}
	if law == nil {
		return r, nil
	}
	return r, r.govern(law, b.Influence)
}

// supportedAt refuses an opening that needs a later state-machine version.
func (b OpenBody) supportedAt(version uint64) error {
	switch {
	case version < feature.SharedWeight && b.needsSharedRules():
		return machine.Refuse(CodeOldRules, "upgrade every node, or leave them out",
			"track-record, influence, min_turnout, min_confirmations and workspace need state-machine version %d, and the cluster is at %d",
			feature.SharedWeight, version)
	case version < feature.Merit && isConfiguration(b.Method):
		return machine.Refuse(CodeOldRules, "see `deliberd upgrade`, or use another method",
			"the method %s needs state-machine version %d, and the cluster is at %d", b.Method, feature.Merit, version)
	}
	return nil
}

// lawful is [OpenBody.round] with the method and the quorum block of a constitution, which may be nil.
func (b OpenBody) lawful(version uint64, law *constitution.Constitution) (*Round, error) {
	if law == nil {
		law = &constitution.Constitution{}
	}
	b.Method = cmp.Or(b.Method, law.Method)
	if law.Method != "" && b.Method != law.Method {
		return nil, machine.Refuse(constitution.CodeViolated, "set method to "+law.Method+", or have the constitution amended",
			"the constitution requires the method %s", law.Method).With("field", "method")
	}
	if b.Method != Merit && b.Documents != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "set method to merit", "only the method merit checks quotations from documents")
	}
	r := b.round(version)
	r.RequiredMethod = law.Method
	return r, r.underQuorum(law.Quorum, b)
}

// checkConfiguration refuses the fields that contradict the method which the opener has named. Where only the
// constitution names it they have no effect, because released programs such as the gate send them.
func (b OpenBody) checkConfiguration() error {
	field := b.contradiction(b.Method)
	if field == "" {
		return nil
	}
	return machine.Refuse(machine.CodeMalformed, "leave out "+field, "the method %s fixes the round's %s", b.Method, field).With("field", field)
}

// contradiction names a field of the opening that a method fixes, if there is one.
func (b OpenBody) contradiction(method string) (field string) {
	switch {
	case isConfiguration(method) && b.Influence != "":
		return "influence"
	case method == Specification && b.EmptyWeight != nil:
		return "empty_weight"
	}
	return ""
}

// configure sets the parameters that the round's method stands for.
func (r *Round) configure(b OpenBody) {
	r.Rules = feature.Merit
	if r.Method == Specification {
		r.Method, r.Influence, r.EmptyWeight = string(semantics.LiteralJacobi), PerArgument, 1
		return
	}
	r.GammaPlus, r.GammaMinus = semantics.DefaultGammaPlus, semantics.DefaultGammaMinus
	r.WeightMethod, r.EmptyWeight = string(semantics.Literal), 0
	r.Documents, r.Checker = b.Documents, b.Checker
}
