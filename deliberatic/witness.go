package deliberatic

// The checker and the evaluators of a merit round are its witnesses. They take no part, but what they sign moves
// the strengths. This file says who may be one, and how long a round waits for them.

import (
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// witnesses lists the checker and the evaluators of a merit round, ascending.
func (r *Round) witnesses() []string {
	switch {
	case r.Method != Merit:
		return nil
	case r.Checker == "":
		return r.Evaluators
	}
	return union(r.Evaluators, []string{r.Checker})
}

// admitWitnesses holds the checker of a new round to the evaluators' rules against conflicts of interest. Where
// the opener may not choose the participants, it may not choose just anybody to discount them either.
func (s *step) admitWitnesses() error {
	if err := s.admitChecker(); err != nil || !s.round.elected() {
		return err
	}
	for _, id := range s.round.witnesses() {
		granted, err := s.holdsEvaluation(id)
		if err != nil {
			return err
		}
		if !granted {
			return machine.Refuse(machine.CodeNoGrant, "an operator can grant it "+evaluatorGrant+s.round.Domain,
				"the constitution names the electorate, so %s needs a grant to check or measure", id).With("principal", id)
		}
	}
	return nil
}

func (s *step) admitChecker() error {
	if s.round.Checker == "" {
		return nil
	}
	p, err := s.active(s.round.Checker)
	if err != nil {
		return err
	}
	if p.Kind == machine.Node {
		return machine.Refuse(machine.CodeNotAuthorized, "name an agent, a human or an operator", "the checker %s is a node", p.ID)
	}
	if err := s.owned(p); err != nil {
		return err
	}
	_, err = s.evaluator(p)
	return err
}

// witnessed keeps a witness's action, which has brought so many findings or measurements.
func (s *step) witnessed(slot string, items int) error {
	s.state.Evidence += items
	s.state.Bytes += len(s.Signed)
	if err := s.keep(slot); err != nil || s.state.Phase != PhasePrepare {
		return err
	}
	before := s.state.Outcome.Winner
	if err := s.evaluateOnCredit(); err != nil {
		return err
	}
	return s.markStale(s.Actor, before)
}

// owedFindings reports whether the checker has something to do now.
func (s *step) owedFindings() (bool, error) {
	if s.round.Checker == "" || (s.state.Phase != PhaseCollecting && s.state.Phase != PhasePrepare) {
		return false, nil
	}
	args, err := s.arguments()
	return len(s.round.unchecked(args)) > 0, err
}

// owedMeasurements lists the evaluators for whom the collecting waits.
func (s *step) owedMeasurements() []string {
	if s.round.Method != Merit || s.state.Phase != PhaseCollecting {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.round.Evaluators), s.round.hasMeasured)
}

// awaitedWitnesses lists those without whom the phase ends only with its window. Otherwise participants could
// escape a check by finishing quickly.
func (s *step) awaitedWitnesses() ([]string, error) {
	awaited := s.owedMeasurements()
	owed, err := s.owedFindings()
	if owed {
		awaited = union(awaited, []string{s.round.Checker})
	}
	return awaited, err
}

// witnessAsks lists what the reader is asked as a witness.
func (s *step) witnessAsks() (asks []machine.Ask, _ error) {
	if slices.Contains(s.owedMeasurements(), s.Actor) {
		asks = append(asks, s.request("measure", string(KindMeasure)))
	}
	if s.Actor != s.round.Checker {
		return asks, nil
	}
	owed, err := s.owedFindings()
	if owed {
		asks = append(asks, s.request("check", string(KindCheck)))
	}
	return asks, err
}
