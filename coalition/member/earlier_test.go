package member

import (
	"slices"
	"testing"
)

func TestEarlierTokensGoOnlyToTheirHostAndForTheirPerson(t *testing.T) {
	earlier := Earlier{Dir: t.TempDir()}
	for _, c := range []struct {
		coalition, participant, node string
		want                         []string
	}{
		{"1", "ana", "here", nil},
		{"2", "ana", "elsewhere", nil},
		{"3", "guest", "here", []string{"1ana"}},
		{"3", "guest", "here", []string{"1ana"}},
		{"3", "bob", "here", nil},
		{"4", "ana", "here", []string{"1ana"}},
		{"4", "bob", "here", []string{"3bob"}},
	} {
		seat := earlierSeat{c.coalition, c.participant, c.coalition + c.participant, []string{c.node}}
		seats, err := earlier.remember(seat)
		if got := seat.tokensFor(c.node, seats); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, %v", c, got, err)
		}
	}
}
