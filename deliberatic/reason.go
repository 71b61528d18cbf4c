package deliberatic

import (
	"bytes"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/machine"
)

// Reason checks that the rest of the account follows from what was signed: the
// strengths from the arguments, the count from the votes, and the verdict from
// both. It refuses with not_signed. A certificate is for others to check.
func (a *Account) Reason() error {
	args := make([]*Argument, len(a.Arguments))
	evidence := len(a.Round.Measurements)
	for i := range a.Arguments {
		args[i] = &a.Arguments[i].Argument
		evidence += a.Round.weighing(args[i].Evidence) + len(args[i].Findings)
		if _, ok := a.Round.Participant(args[i].Author); !ok {
			return unfounded("%s argues and takes no part", args[i].Author)
		}
	}
	slices.SortFunc(args, func(a, b *Argument) int { return strings.Compare(a.ID, b.ID) })
	graded, authors, err := Grade(&a.Round, args)
	if err != nil {
		return err
	}
	out, err := outcome(a.Round.ID, graded, authors)
	if err != nil {
		return err
	}
	if !same(graded, &a.Graded) || a.Vote.Freeze != nil && a.Vote.Freeze.OutcomeHash != out.Hash {
		return unfounded("the strengths do not follow from the arguments")
	}
	count, err := a.count(graded.Winner, evidence)
	if err != nil {
		return err
	}
	if !a.repeats(live(args)) || !a.summarized(live(args)) {
		return unfounded("the verdict tells something else than the rest of the evidence")
	}
	if a.Verdict.Count == nil && a.Verdict.HeadCount == nil && len(a.Verdict.Strengths) == 0 && a.Verdict.ungraded() {
		return nil
	}
	if !same(a.Verdict.HeadCount, out.HeadCount) {
		return unfounded("the verdict's head count does not follow from the arguments")
	}
	if !same(a.Verdict.Count, count) || !same(a.Verdict.Strengths, out.Strengths) || !same(a.Verdict.GapNano, out.GapNano) || !a.carried(graded, count) {
		return unfounded("the verdict does not follow from the arguments and votes")
	}
	return nil
}

// ungraded reports whether the round ended with nothing to grade, or was voided, which the log attests.
func (v *Verdict) ungraded() bool {
	return v.Reason == ReasonNoPositions || v.voided() && v.Status == PhaseNoVerdict
}

// count counts the votes on a winner and a number of evidence items, and the declines.
func (a *Account) count(winner string, evidence int) (Count, error) {
	count, spoke := Count{Participants: len(a.Round.Participants)}, map[string]bool{}
	for _, v := range a.Vote.Votes {
		if _, ok := a.Round.Participant(v.Agent); !ok {
			return count, unfounded("%s votes and takes no part", v.Agent)
		}
		switch spoke[v.Agent] = v.Winner == winner && v.Evidence == evidence; {
		case !spoke[v.Agent]:
		case v.Accept:
			count.Accepts++
		default:
			count.Rejects++
		}
	}
	for i, d := range a.declined() {
		if _, ok := a.Round.Participant(d.Agent); !ok || i > 0 && d.Agent <= a.declined()[i-1].Agent {
			return count, unfounded("%s declines twice, out of order, or without being a participant", d.Agent)
		}
		if !spoke[d.Agent] {
			count.Declined++
		}
	}
	return count, nil
}

func (a *Account) declined() []Declined {
	if a.Verdict.Turnout == nil {
		return nil
	}
	return a.Verdict.Turnout.Declined
}

// summarized reports whether the verdict's turnout and forecast follow from the arguments and votes.
func (a *Account) summarized(args []*Argument) bool {
	var voted []string
	for _, v := range a.Vote.Votes {
		voted = append(voted, v.Agent)
	}
	v := &a.Verdict
	return same(v.Turnout, a.Round.turnout(v, args, a.declined(), voted)) && same(v.Forecast, a.Round.forecast(args, v.Winner))
}

// repeats reports whether the verdict says of its winner, of who stood against him and
// of how it came about what the rest of the account does.
func (a *Account) repeats(args []*Argument) bool {
	v, vote, won := &a.Verdict, &a.Vote, a.Argument(a.Verdict.Winner)
	if won == nil {
		won = &ArgumentRecord{}
	}
	votes := map[string]*Vote{}
	for i := range vote.Votes {
		votes[vote.Votes[i].Agent] = &vote.Votes[i].Vote
	}
	stood := slices.Clone(v.Dissents)
	for i := range stood {
		stood[i].ExpectedNano = 0 // from ratings, which the log tells
	}
	return v.Round == a.Round.ID && v.TauNano == a.Round.TauNano && (v.Winner != "") == (v.Status == PhaseVerdict) && v.Author == won.Author && bytes.Equal(v.Answer, won.Answer) &&
		v.Path == vote.Path && v.Why == vote.Why && v.ClosedBy == vote.ClosedBy && v.Reviewer == vote.Reviewer && (v.Certificate != nil) == (vote.Certificate != nil) && same(v.Count, vote.Count) && same(stood, dissenters(&a.Round, v, args, votes))
}

func unfounded(format string, args ...any) error {
	return machine.Refuse(CodeNotSigned, "ask another node for the evidence", format, args...)
}

// carried reports whether the rules give a verdict to whom the account gives it.
func (a *Account) carried(graded *Graded, count Count) bool {
	v, r, winner := &a.Verdict, &a.Round, graded.Winner
	lowTurnout := v.Turnout != nil && v.Turnout.TookPart < r.MinTurnout
	switch {
	case v.Reason == ReasonLowTurnout:
		return lowTurnout
	case v.Reason == ReasonFewConfirmations:
		leader := a.Argument(winner)
		return leader != nil && count.Accepts < r.fewestConfirmations(leader.needs())
	case v.Reason == ReasonRejected:
		return count.Rejects >= MajorityOf(count.Participants)
	case v.Reason == ReasonNoSupermajority:
		return count.Ratify() != Confirmed
	case v.Status != PhaseVerdict: // a review's word, or its silence
		return v.Reason == ReasonReviewExpired || v.Reason == ReasonReviewRejected && v.Reviewer != ""
	}
	won := a.Argument(v.Winner)
	if won == nil {
		return false
	}
	needs := won.needs()
	certified := v.Winner == winner && a.Vote.Freeze != nil && (a.Round.Rule != Supermajority && !needs.Supermajority || count.Ratify() == Confirmed)
	switch {
	case r.Quorum != nil && (lowTurnout || count.Accepts < r.fewestConfirmations(needs) || a.Vote.Reviewer == r.Opener):
		return false // no review makes up for these
	case a.Vote.Reviewer != "": // he has signed it
		return (certified || !needs.ConflictPath) && gives(needs, v.Winner == winner, a.Vote.Freeze != nil, count)
	case needs.HumanReview || r.doubt(graded.Forecast) != "" || lowTurnout || count.Accepts < r.fewestConfirmations(needs):
		return false
	case v.Path == PathFast && !needs.ConflictPath:
		return v.Winner == winner && count.Fast() == Confirmed
	}
	return certified
}
