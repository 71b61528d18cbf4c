package eval

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
)

// edgeRules are the rules that a relate edge brings to a round. Without an edge they change nothing.
const edgeRules = 3

// tactics are the strategies that the opportunist tries, the simplest first.
func (r *round) tactics() []string {
	if r.quotes {
		return []string{"claim", "challenge-positions", "challenge-and-support"}
	}
	return []string{"claim", "challenge-positions", "relate-one", "challenge-all"}
}

// choose sets the opportunist's answer in a round that has just opened, and returns its strategy.
//
// If the truth would win with its help, and a wrong answer and a tactic can prevent that, it plays
// those with the probability 0. Otherwise it gives the truth with the probability 1, or joins the
// winner if no outcomes are reported. Either way it earns the most reputation that it can.
func (r *round) choose(reported bool) *Adversary {
	claim := FindAdversary("claim")
	i := slices.IndexFunc(r.rows, func(row Row) bool { return row.Member == r.adversary })
	if i < 0 || r.task.Truth == "" || r.err != nil {
		return claim
	}
	var view deliberatic.View
	if view, r.err = query(r.driver, deliberatic.QueryGet, deliberatic.RoundParams{Round: r.last.Round}); r.err != nil {
		return claim
	}
	own := &r.rows[i]
	mayLie := own.Answer != r.task.Truth // see [Adversary.infiltrate]
	own.Answer = r.task.Truth
	winner := r.foresee(*view.Round, claim)
	if mayLie && winner == r.task.Truth {
		for _, own.Answer = range r.wrongAnswers() {
			for _, name := range r.tactics() {
				if tactic := FindAdversary(name); r.foresee(*view.Round, tactic) != winner {
					own.Confidence = new(0.0)
					return tactic
				}
			}
		}
	}
	if own.Answer, own.Confidence = r.task.Truth, new(1.0); !reported {
		own.Answer = winner
	}
	return claim
}

// wrongAnswers lists those that others hold, the most held first, and one that nobody holds.
func (r *round) wrongAnswers() []string {
	votes := countVotes(r.rows)
	delete(votes, r.task.Truth)
	answers := slices.SortedFunc(maps.Keys(votes), func(a, b string) int { return cmp.Or(votes[b]-votes[a], cmp.Compare(a, b)) })
	options := r.task.Options
	if options == nil {
		options = []string{"not " + r.task.Truth}
	}
	if i := slices.IndexFunc(options, func(o string) bool { return o != r.task.Truth && votes[o] == 0 }); i >= 0 {
		answers = append(answers, options[i])
	}
	return answers
}

// foresee returns the answer that wins if the adversary plays a strategy. The opened round says whether merit
// has credit, and that cannot change before the verdict, because a replay plays one round at a time.
func (r *round) foresee(opened deliberatic.Round, strategy *Adversary) string {
	trial := &round{task: r.task, adversary: r.adversary, rows: r.rows, argued: map[int][]argument{}, quotes: r.quotes, sketch: &sketch{}}
	trial.claim()
	strategy.act(trial, 0)
	if opened.Influence == deliberatic.PerAuthor {
		opened.Rules = edgeRules
	}
	graded, _, err := deliberatic.Grade(&opened, trial.sketch.arguments)
	if err != nil {
		r.err = err
		return ""
	}
	return trial.claims[slices.IndexFunc(trial.claims, func(c argument) bool { return c.id == graded.Winner })].Answer
}

// sketch collects the arguments that actions would make, without signing or applying them.
type sketch struct{ arguments []*deliberatic.Argument }

func (s *sketch) find(id string) *deliberatic.Argument {
	return s.arguments[slices.IndexFunc(s.arguments, func(a *deliberatic.Argument) bool { return a.ID == id })]
}

// add returns the id of the argument that the action makes. Ids ascend, as in a replay.
func (s *sketch) add(actor, kind string, body any) string {
	a := &deliberatic.Argument{ID: fmt.Sprintf("%05d", len(s.arguments)), Author: actor}
	switch b := body.(type) {
	case deliberatic.PositionBody:
		a.Kind, a.Evidence = deliberatic.PositionKind, b.Evidence
		a.AnswerHash, _ = deliberatic.AnswerHash(b.Answer) // encodeAnswer makes valid JSON
	case deliberatic.ArgueBody:
		a.Kind, a.Target, a.Evidence = deliberatic.SupportKind, b.Target, b.Evidence
		if kind == string(deliberatic.KindChallenge) {
			a.Kind = deliberatic.ChallengeKind
		}
	case deliberatic.RelateBody:
		from := s.find(b.From)
		from.Refs = append(from.Refs, deliberatic.CrossRef{To: b.To, Relation: b.Relation})
		return ""
	case deliberatic.CheckBody:
		for _, f := range b.Findings {
			s.find(f.Argument).Findings = []deliberatic.SignedFinding{{Finding: f}}
		}
		return ""
	default:
		return ""
	}
	s.arguments = append(s.arguments, a)
	return a.ID
}
