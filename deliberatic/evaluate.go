package deliberatic

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// Bounds of what all evaluating agents of one operator make of the rating of one
// participant of another operator, in one domain. Others may tell the rest.
const (
	MaxJudged    = 10                    // rounds
	JudgedWindow = 30 * 24 * 3600 * 1000 // ms, from the first of them on
)

// evaluatorGrant is what the pattern of a grant begins with that lets an agent tell
// outcomes: evaluation.risk.* for the domains below risk.
const evaluatorGrant = "evaluation."

// mayTeach wants an operator that oversees the round, a reviewer, a human with a grant in its
// domain, or an evaluating agent, and nobody who took part. Outside claims, a person who has opened a merit round may too.
func (t *lesson) mayTeach(body OutcomeBody) error {
	if err := t.impartial(t.Actor); err != nil {
		return err
	}
	p, err := t.active(t.Actor)
	if err != nil {
		return err
	}
	if t.Source != SourceAdjudication && t.Reference == "" {
		return machine.Refuse(machine.CodeMalformed, "give the address of its report as reference", "the source is %s, and nothing says which", t.Source)
	}
	if p.Kind == machine.Agent {
		return t.mayEvaluate(p, body)
	}
	if p.Kind == machine.Operator {
		p.Operator = p.ID
	}
	if t.AnswersFor, err = t.answersFor(p.Operator); err != nil {
		return err
	}
	if may, err := t.oversees(t.round.parties()...); err != nil || may || slices.Contains(t.round.Reviewers, t.Actor) {
		return err
	}
	if t.round.Credit.Operator != "" && t.Actor == t.round.Opener {
		return nil
	}
	if p.Kind == machine.Human && t.round.Domain != "" {
		return t.granted(t.Actor, t.round.Domain)
	}
	return notTeacher(t.Actor, t.round)
}

func notTeacher(id string, r *Round) error {
	const fix = "ask a reviewer, an evaluator, a human with a grant in the domain, or the operator of the opener or of a participant; " +
		"in a claimed domain that operator must be an owner"
	return machine.Refuse(machine.CodeNotAuthorized, fix, "%s may not teach round %s", id, r.ID)
}

// mayEvaluate wants an agent that the round names or a grant allows, who says on
// what its word rests.
func (t *lesson) mayEvaluate(p machine.Principal, body OutcomeBody) error {
	if !slices.Contains(t.round.Evaluators, p.ID) {
		granted, err := t.holdsEvaluation(p.ID)
		if err != nil {
			return err
		}
		if !granted {
			return notTeacher(p.ID, t.round)
		}
	}
	if body.Vindicated != nil || t.Source == SourceAdjudication {
		return machine.Refuse(machine.CodeNotAuthorized, "give answer or results, with tool or evaluation as source", "agents do not adjudicate")
	}
	t.mine = p.Operator
	var err error
	t.AnswersFor, err = t.evaluator(p)
	return err
}

// holdsEvaluation reports whether a principal has an evaluation grant for the round's domain.
func (s *step) holdsEvaluation(id string) (bool, error) {
	g, ok, err := s.World.Grant(id, evaluatorGrant+s.round.Domain)
	return s.round.Domain != "" && ok && strings.HasPrefix(g.Pattern, evaluatorGrant), err
}

// evaluator refuses an agent whose operator answers for some of the participants and
// not for all: it could favour them. It lists those it answers for.
func (s *step) evaluator(p machine.Principal) ([]string, error) {
	if err := s.impartial(p.ID); err != nil {
		return nil, err
	}
	theirs, err := s.answersFor(p.Operator)
	if err == nil && len(theirs) > 0 && len(theirs) < len(s.round.Participants) {
		return nil, machine.Refuse(CodeConflictOfInterest, "an agent of another operator does this", "%s, who answers for %s, answers for participants of round %s too", p.Operator, p.ID, s.round.ID).With("principal", p.ID)
	}
	return theirs, err
}

// evaluators freezes the agents that may tell the outcome besides people.
func (s *step) evaluators() error {
	for _, id := range s.round.Evaluators {
		p, err := s.active(id)
		if err != nil {
			return err
		}
		if p.Kind != machine.Agent {
			return machine.Refuse(machine.CodeNotAuthorized, "name agents; people tell outcomes without that", "evaluator %s is a %s", id, p.Kind).With("principal", id)
		}
		if err := s.owned(p); err != nil {
			return err
		}
		if _, err := s.evaluator(p); err != nil {
			return err
		}
	}
	return nil
}

// judged counts the rounds in which an operator's agents have judged a participant.
type judged struct {
	Since Stamp `json:"since_ms"`
	N     int   `json:"n"`
}

// mayJudge counts one more round in which the teller judges these participants. Where that
// is one too many for any of them, it counts none and reports false. Their share of the
// round stays open then.
func (t *lesson) mayJudge(agents ...string) (bool, error) {
	if t.mine == "" { // a human or an operator
		return true, nil
	}
	counts, may := map[string]judged{}, true
	for _, agent := range agents {
		n, bounded, err := t.judgedSoFar(agent)
		switch {
		case err != nil:
			return false, err
		case bounded && n.N == MaxJudged:
			may, t.Open, t.free = false, union(t.Open, []string{agent}), max(t.free, n.Since+JudgedWindow)
		case bounded:
			counts[agent] = judged{n.Since, n.N + 1}
		}
	}
	for _, agent := range agents {
		if n, counted := counts[agent]; counted && may {
			t.counted[agent] = true
			if err := t.save(t.judgedKey(agent), n); err != nil {
				return false, err
			}
		}
	}
	return may, nil
}

// judgedSoFar reads a participant's count in the present window. bounded is false where the
// count does not apply: to the teller's operator's own agents, and once this report is counted.
func (t *lesson) judgedSoFar(agent string) (n judged, bounded bool, err error) {
	p, _, err := t.World.Principal(agent)
	if err != nil || p.Operator == t.mine || t.counted[agent] {
		return n, false, err
	}
	_, err = t.load(t.judgedKey(agent), &n)
	if n.Since == 0 || t.Now >= n.Since+JudgedWindow {
		n = judged{Since: t.Now}
	}
	return n, true, err
}

func (t *lesson) judgedKey(agent string) []byte {
	return key('E', t.mine, "\x00", agent, "\x00", t.ratedDomain())
}

// overLimit refuses a word that nobody may be judged by any more.
func (t *lesson) overLimit() error {
	return machine.Refuse(CodeJudgedEnough, "somebody else may tell it", "agents of %s have judged them in %d rounds", t.mine, MaxJudged).With("agents", t.Open).With("wait_ms", int64(t.free-t.Now))
}
