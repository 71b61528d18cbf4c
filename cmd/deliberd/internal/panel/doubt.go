package panel

import (
	"math"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/reputation"
)

// ReasonDissent is why a round awaits a review under [Rules.ReviewDissent].
const ReasonDissent = "dissent"

// A round sees only the votes that remain after the debate. Where a rule for reviews must also
// see the first answers, the panel applies it: the round is opened so that a winner without a
// confirmation goes to a human, and no model confirms.

// possibleDoubts are the reasons for which the panel may withhold its confirmations.
func (r Rules) possibleDoubts(accounts []*Account) (reasons []string) {
	if r.tooFew(accounts) {
		return nil
	}
	// A reply that does not count may still object.
	objects := slices.ContainsFunc(accounts, func(a *Account) bool { return a.Answer == "" && (len(a.Unusable) > 0 || a.parting != nil) })
	if r.ReviewDissent && (len(holders(accounts)) > 1 || anyMoved(accounts) || objects) {
		reasons = append(reasons, ReasonDissent)
	}
	if r.ReviewOverruled && anyMoved(accounts) {
		reasons = append(reasons, deliberatic.ReasonOverrules)
	}
	if r.ReviewBelow > 0 && anyMoved(accounts) {
		reasons = append(reasons, deliberatic.ReasonLowProbability)
	}
	return reasons
}

// anyMoved reports whether a model votes for another answer than its first.
func anyMoved(accounts []*Account) bool {
	return slices.ContainsFunc(accounts, func(a *Account) bool { return a.vote() != vote{text: a.first} })
}

// doubt is the first of the possible reasons that applies to the leading answer, or "".
func (r Rules) doubt(possible []string, first *deliberatic.Forecast) string {
	for _, reason := range possible {
		if reason == ReasonDissent || reason == deliberatic.ReasonOverrules && first.Overrules ||
			reason == deliberatic.ReasonLowProbability && first.Probability < r.ReviewBelow {
			return reason
		}
	}
	return ""
}

// firstForecast is the forecast that the independent answers alone give to an answer.
func firstForecast(round *deliberatic.Round, accounts []*Account, answer string) *deliberatic.Forecast {
	groups := firstHolders(accounts)
	sums, voices := []int64{0}, 0
	for other, group := range groups {
		var sum int64
		for _, a := range group {
			p, _ := round.Participant(a.Agent)
			sum += p.VoiceMicro
		}
		if voices += len(group); other == answer {
			sums[0] = sum
		} else {
			sums = append(sums, sum)
		}
	}
	slices.Sort(sums[1:])
	chance := reputation.Chances(sums, voices, len(sums) == len(round.Options))[0]
	return &deliberatic.Forecast{Probability: math.RoundToEven(chance*reputation.Micro) / reputation.Micro, Overrules: mostHeads(groups) > len(groups[answer])}
}
