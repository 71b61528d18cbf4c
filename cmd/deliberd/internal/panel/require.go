package panel

// With --require, a script acts on the verdict and nobody reads the reasons. So evidence can fail that check more
// easily than it can pass it.

import (
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

// unmet says why a verdict does not meet the question's requirement, if it has one.
func (r *Result) unmet(verdict string) error {
	q, measured := r.question, r.Measurement
	required := func(answer string) bool {
		return slices.ContainsFunc(q.Require, func(wanted string) bool { return q.names(wanted, answer, r.Models) })
	}
	switch {
	case q.Require == nil:
		return nil
	case !required(verdict):
		return machine.Refuse(CodeOtherVerdict, "read the models' reasons",
			"the verdict is %q, and --require asks for %s", cut(verdict, 60), quoted(q.Require, " or "))
	case measured != nil && measured.Failure != nil && !measured.silent:
		return machine.Refuse(CodeOtherVerdict, "repair the command of --measure, or allow it more time with --model-timeout",
			"--require is not met, because the measurement has failed: %s", measured.Failure.Message)
	case measured != nil && measured.Answer != "" && !required(measured.Answer):
		return machine.Refuse(CodeOtherVerdict, "read the measurement's output",
			"--require is not met, because the measurement supports %q", cut(measured.Answer, 60))
	case r.byQuotations:
		return machine.Refuse(CodeOtherVerdict, "compare the quotations with the context",
			"--require is not met, because %q wins only by true or false quotations", cut(verdict, 60))
	}
	return nil
}

// restsOnQuotations reports whether a round's winner would lose or tie without the findings. Any model can quote a
// true line, and the author of the context can provoke false quotations, as with letters that look like others.
func restsOnQuotations(view deliberatic.View) bool {
	if view.Verdict == nil || view.Round.Documents == nil {
		return false
	}
	var args []*deliberatic.Argument
	for _, a := range view.Arguments {
		a.Findings = nil
		args = append(args, &a.Argument)
	}
	g, _, err := deliberatic.Grade(view.Round, args)
	if err != nil || g.HeadCount == nil || g.Winner != view.Verdict.Winner {
		return true
	}
	return g.HeadCount.Tied && (*g.GapNano == 0 || !view.Round.Credit.Available)
}
