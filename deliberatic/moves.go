package deliberatic

// The candidates for a reader's moves. They name what could be sent, and leave every condition to the handlers.

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/constitution"
	"github.com/deliberd/deliberd/internal/rules/moves"
	"github.com/deliberd/deliberd/machine"
)

var _ = machine.DeclareQuery(table, "moves", moves.Summary, (*step).moves)

// moves tries every action in a round or, if the subject is a number, on that version of the constitution.
func (s *step) moves(p moves.Params) (moves.List, error) {
	if version, err := strconv.Atoi(p.Subject); err == nil && p.Subject[0] != '0' { // a round's id begins with 0
		return s.amendmentMoves(version, p.KID)
	}
	if err := s.open(p.Subject); err != nil {
		return moves.List{}, err
	}
	record, err := s.record()
	if err != nil {
		return moves.List{}, err
	}
	position, err := s.positionCandidate()
	if err != nil {
		return moves.List{}, err
	}
	outcome, err := s.outcomeCandidate()
	if err != nil {
		return moves.List{}, err
	}
	round := moves.Fields{"round": s.round.ID}
	general := []moves.Candidate{
		position,
		moves.Of(KindDone, round),
		moves.Of(KindDecline, round).With(moves.Fields{"reason": moves.Text}),
		moves.Of(KindResolve, round),
		moves.Of(KindCheck, round).With(s.sampleFindings(record)...),
		moves.Of(KindMeasure, round),
		outcome,
	}
	args := live(record)
	return moves.Accepted(s.Step, p.KID, slices.Concat(general, s.winnerCandidates(args), s.argumentCandidates(args))...)
}

// sampleAnswers are the round's options, or else an answer that nobody can have given: it has the log's present root.
func (s *step) sampleAnswers() (answers []any, _ error) {
	for _, option := range s.round.Options {
		answers = append(answers, option)
	}
	if answers != nil {
		return answers, nil
	}
	head, _, err := s.World.Checkpoint(s.Seq)
	return []any{fmt.Sprintf("%x", head.Root[:8])}, err
}

// positionCandidate excuses a violation of the constitution, because only the author knows the facts.
func (s *step) positionCandidate() (moves.Candidate, error) {
	answers, err := s.sampleAnswers()
	if err != nil {
		return moves.Candidate{}, err
	}
	facts, err := s.wantedFacts()
	var samples []moves.Fields
	for _, answer := range answers {
		sample := moves.Fields{"answer": answer}
		if len(facts) > 0 {
			sample["facts"] = moves.Fields{}
		}
		samples = append(samples, sample)
	}
	return moves.Of(KindPosition, moves.Fields{"round": s.round.ID}).With(samples...).Excusing(constitution.CodeViolated), err
}

// outcomeCandidate reports an answer, which settles all that is still open. Only agents must name a source.
func (s *step) outcomeCandidate() (moves.Candidate, error) {
	answers, err := s.sampleAnswers()
	if err != nil {
		return moves.Candidate{}, err
	}
	return moves.Of(KindOutcome, moves.Fields{"round": s.round.ID, "unstated": true}).With(
		moves.Fields{"answer": answers[0]},
		moves.Fields{"answer": answers[0], "source": SourceTool, "reference": moves.Text},
	), nil
}

func (s *step) sampleFindings(args []*Argument) []moves.Fields {
	unchecked := s.round.unchecked(args)
	if len(unchecked) == 0 {
		return nil
	}
	return []moves.Fields{{"findings": []Finding{unchecked[0].Finding(true)}}}
}

// winnerCandidates are the confirmations and the reviews.
func (s *step) winnerCandidates(args []*Argument) []moves.Candidate {
	id := s.round.ID
	standing := moves.Fields{"standing": moves.Fields{"answers": []string{moves.Text}, "expires_ms": s.Now + 1}}
	all := []moves.Candidate{moves.Of(KindConfirm, moves.Fields{"round": id}).As("standing").With(standing)}
	if out := s.state.Outcome; out != nil {
		confirm := func(accept bool) moves.Candidate {
			return moves.Of(KindConfirm, moves.Fields{"round": id, "winner": out.Winner, "accept": accept}).On(out.Winner)
		}
		all = append(all, confirm(true).As("accept"), confirm(false).As("reject"))
	}
	for _, a := range args {
		if a.canWin() {
			all = append(all, moves.Of(KindReview, moves.Fields{"round": id, "winner": a.ID}).On(a.ID))
		}
	}
	return append(all, moves.Of(KindReview, moves.Fields{"round": id}).As("none"))
}

// argumentCandidates has the positions first, because not all of a very large round is tried.
func (s *step) argumentCandidates(args []*Argument) []moves.Candidate {
	var onPositions, onOthers []moves.Candidate
	for _, a := range args {
		if a.canWin() {
			onPositions = append(onPositions, s.candidatesOn(a)...)
		} else {
			onOthers = append(onOthers, s.candidatesOn(a)...)
		}
	}
	relate := moves.Of(KindRelate, moves.Fields{"round": s.round.ID}).With(s.sampleRelations(args)...)
	return append(slices.Concat(onPositions, onOthers), relate)
}

func (s *step) candidatesOn(a *Argument) []moves.Candidate {
	if a.Author != s.Actor {
		body := moves.Fields{"round": s.round.ID, "target": a.ID}
		return []moves.Candidate{moves.Of(KindSupport, body).On(a.ID), moves.Of(KindChallenge, body).On(a.ID)}
	}
	body := moves.Fields{"round": s.round.ID, "argument": a.ID}
	weightless := moves.Fields{"evidence": []Evidence{{Type: "schema", Output: moves.Text}}}
	return []moves.Candidate{moves.Of(KindEvidence, body).On(a.ID).With(weightless), moves.Of(KindWithdraw, body).On(a.ID)}
}

// sampleRelations all begin at one of the reader's arguments, since an edge is judged by its author and its target.
func (s *step) sampleRelations(args []*Argument) (samples []moves.Fields) {
	own := slices.IndexFunc(args, func(a *Argument) bool { return a.Author == s.Actor })
	if own < 0 {
		return nil
	}
	for _, a := range args {
		for _, relation := range []Relation{Attack, Support} {
			samples = append(samples, moves.Fields{"from": args[own].ID, "to": a.ID, "relation": relation})
		}
	}
	return samples
}

func (s *step) amendmentMoves(version int, kid string) (moves.List, error) {
	head, _, err := s.World.Checkpoint(s.Seq) // so that nobody can have submitted the same text
	if err != nil {
		return moves.List{}, err
	}
	text := moves.Fields{"text": fmt.Sprintf("name: sample-%x\nversion: %d\n", head.Root[:8], version)}
	all := []moves.Candidate{
		moves.Of(KindAmend, moves.Fields{}).With(text),
		moves.Of(KindRatify, moves.Fields{}).With(text),
		moves.Of(KindVote, moves.Fields{"version": version}).As("none"),
	}
	err = machine.EachRecord(s.Tx, key('T'), "", func(_ string, p *Proposal) (bool, error) {
		all = append(all, moves.Of(KindVote, moves.Fields{"version": version, "hash": p.Hash}).On(p.Hash))
		return true, nil
	})
	if err != nil {
		return moves.List{}, err
	}
	return moves.Accepted(s.Step, kid, all...)
}
