package member

import (
	"slices"
	"testing"
)

func TestEarlierTokensGoOnlyToTheirHostAndForTheirPerson(t *testing.T) {
	earlier := Earlier{Dir: t.TempDir()}
	for _, c := range []struct {
		coalition, participant, person, node, key string
		want                                      []string
	}{
		{"1", "ana", "", "here", "k", nil},
		{"2", "ana", "", "elsewhere", "k", nil},
		{"3", "bob", "", "here", "k", nil},
		{"4", "ana", "", "here", "another", nil},
		{"5", "ana", "", "here", "k", []string{"1ana"}},
		{"5", "ana", "", "here", "k", []string{"1ana"}},
		{"6", "guest-1", "", "here", "k", nil},
		{"7", "guest-1", "", "here", "k", nil},
		{"8", "p2", "bob", "here", "k", []string{"3bob"}},
	} {
		earlier.Person = c.person
		person := earlier.personAt(c.participant)
		seat := earlierSeat{c.coalition, person, c.key, c.coalition + c.participant, []string{c.node}}
		seats, err := earlier.remember(seat)
		if got := seat.tokensFor(c.node, seats); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, %v", c, got, err)
		}
	}
}
