package deliberatic

// A measurement is evidence that no participant can make up: one of the round's evaluators, such as a CI job,
// signs it. It names an answer and not an argument, so it may come first, and counts for all who hold that answer.

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// MeasureBody is an evaluator's one measurement in a round.
type MeasureBody struct {
	Round      string          `json:"round" is:"ulid" doc:"The round's id."`
	Answer     json.RawMessage `json:"answer,omitempty" maxBytes:"16384" doc:"The answer that the measurement supports. Omit it if the result is inconclusive."`
	Value      *float64        `json:"value,omitempty" minimum:"0" maximum:"1" doc:"How strongly it supports the answer; 1 by default."`
	Confidence *float64        `json:"confidence,omitempty" minimum:"0" maximum:"1" doc:"Width of the confidence interval: larger means weaker. 0 by default."`
	Source     string          `json:"source,omitempty" maxBytes:"512" doc:"URI of the report."`
	Text       string          `json:"text,omitempty" maxBytes:"4096" doc:"What was measured, as free text."`
}

// Measurement is what an evaluator has signed.
type Measurement struct {
	MeasureBody
	Evaluator  string `json:"evaluator"`
	AnswerHash string `json:"answer_hash,omitempty"`
}

// Measured is the data of deliberatic.measured.
type Measured struct {
	Measurement
	Outcome *OutcomeBrief `json:"outcome,omitempty"` // as in [EvidenceAdded]
}

// measured is the strength of the best measurement for an answer, from 0 to 1, with the discount of §2.3. Taking
// the best one means that a further measurement never lowers a weight.
func (r *Round) measured(answerHash string) (best float64) {
	for _, m := range r.Measurements {
		if m.AnswerHash == answerHash {
			best = max(best, float64(or(m.Value, 1)*(1-float64(or(m.Confidence, 0)/2))))
		}
	}
	return best
}

func (r *Round) hasMeasured(evaluator string) bool {
	return slices.ContainsFunc(r.Measurements, func(m Measurement) bool { return m.Evaluator == evaluator })
}

// addMeasurement refuses a measurement that the round does not take.
func (r *Round) addMeasurement(evaluator string, body MeasureBody) (err error) {
	switch {
	case r.Method != Merit || !slices.Contains(r.Evaluators, evaluator):
		return machine.Refuse(machine.CodeNotAuthorized, "open a round with the method merit, and name it among the evaluators",
			"round %s takes no measurement from %s", r.ID, evaluator)
	case r.hasMeasured(evaluator):
		return machine.Refuse(machine.CodeAlreadyExists, "open a new round to measure again", "%s has measured in round %s", evaluator, r.ID)
	}
	m := Measurement{MeasureBody: body, Evaluator: evaluator}
	if body.Answer != nil {
		m.AnswerHash, err = AnswerHash(body.Answer)
		if err == nil {
			err = r.allows(m.AnswerHash)
		}
		if err != nil {
			return err
		}
	}
	r.Measurements = append(r.Measurements, m)
	return nil
}

// measure records an evaluator's measurement.
func (s *step) measure(body MeasureBody) (Answer, error) {
	if err := s.touch(body.Round); err != nil {
		return Answer{}, err
	}
	if err := s.in(PhaseCollecting, PhasePrepare); err != nil {
		return Answer{}, err
	}
	r := s.round
	if err := r.addMeasurement(s.Actor, body); err != nil {
		return Answer{}, s.quoting(err)
	}
	if err := s.save(key('d', r.ID), r); err != nil {
		return Answer{}, err
	}
	if err := s.witnessed(slotMeasure, 1); err != nil {
		return Answer{}, err
	}
	s.emit("deliberatic.measured", Measured{r.Measurements[len(r.Measurements)-1], s.brief()})
	if err := s.advance(); err != nil {
		return Answer{}, err
	}
	return s.answer("")
}

// traceMeasurements makes the round's measurements anew from what the evaluators have signed.
func (a *Account) traceMeasurements(next Next) error {
	made := a.Round
	made.Measurements = nil
	for i, told := range a.Round.Measurements {
		_, _, err := said(next, KindMeasure, told.Evaluator, slotMeasure, func(b MeasureBody) bool {
			return b.Round == made.ID && made.addMeasurement(told.Evaluator, b) == nil && same(made.Measurements[i], told)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
