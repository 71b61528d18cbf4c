package decidecmd

import (
	"slices"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestTheLeadersVotesAreNotCountedForAnotherWinner(t *testing.T) {
	for winner, want := range map[string]string{"": "1 of 4, 3 rejected", "a": "1 of 4, 3 rejected", "b": "0 of 4, 0 rejected"} {
		v := deliberatic.Verdict{Winner: winner, Strengths: []deliberatic.Strength{{Position: "a"}, {Position: "b"}},
			Count: &deliberatic.Count{Participants: 4, Accepts: 1, Rejects: 3}}
		if got := turnoutFacts(&v); !slices.Equal(got, []string{"confirmed", want}) {
			t.Errorf("with the winner %q: %q", winner, got)
		}
	}
}
