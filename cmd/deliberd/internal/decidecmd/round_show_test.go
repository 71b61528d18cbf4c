package decidecmd

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestTheLeadersVotesAreNotCountedForAnotherWinner(t *testing.T) {
	for winner, want := range map[string][]string{
		"":  {"confirmed", "1 of 4, 3 rejected"},
		"a": {"confirmed", "1 of 4, 3 rejected"},
		"b": {"confirmed", "0 of 4, 0 rejected", "passed over", "the leading answer, with 1 for it and 3 against"},
	} {
		v := deliberatic.Verdict{Winner: winner, Strengths: []deliberatic.Strength{{Position: "a"}, {Position: "b"}},
			Count: &deliberatic.Count{Participants: 4, Accepts: 1, Rejects: 3}}
		if got := turnoutFacts(&v); !slices.Equal(got, want) {
			t.Errorf("with the winner %q: %q", winner, got)
		}
	}
}
