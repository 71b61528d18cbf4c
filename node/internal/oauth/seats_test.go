package oauth

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/coalition/member"
)

func TestANewGrantDisplacesNoOtherSeat(t *testing.T) {
	mine, neighbor, stranger := seatRef{"a", "me"}, seatRef{"a", "you"}, seatRef{"b", "you"}
	grants := func(seat seatRef, n int) (all []seatGrant) {
		for i := range n {
			all = append(all, seatGrant{seat, fmt.Sprint(i)})
		}
		return all
	}
	singles := func(coalition string, n int) (all []seatGrant) {
		for i := range n {
			all = append(all, grants(seatRef{coalition, fmt.Sprint(i)}, 1)...)
		}
		return all
	}
	near, far := grants(neighbor, 2), grants(stranger, 3)
	oldest, ended := grants(mine, 1), grants(seatRef{"c", "you"}, 2)
	for name, test := range map[string]struct {
		held    grantsByState
		want    []seatGrant
		refused bool
	}{
		"below the limits": {held: grantsByState{live: grants(mine, maxSeatClients-1), readOnly: ended}},
		"ended seats":      {held: grantsByState{gone: ended}, want: ended},
		"a full seat":      {held: grantsByState{live: grants(mine, maxSeatClients)}, want: oldest},
		"a full Coalition": {held: grantsByState{live: singles("a", maxCoalitionGrants)}, refused: true},
		"a full node":      {held: grantsByState{live: singles("b", maxSeatGrants)}, refused: true},
		"a full Coalition with a surplus": {
			held: grantsByState{live: slices.Concat(far, singles("a", maxCoalitionGrants-2), near)}, want: near[:1],
		},
		"a full node with a surplus": {
			held: grantsByState{live: slices.Concat(near, singles("b", maxSeatGrants-5), far)}, want: far[:1],
		},
		"a full node with an own grant": {
			held: grantsByState{live: append(singles("b", maxSeatGrants-1), oldest...)}, want: oldest,
		},
		"a full node with an ended Coalition": {
			held: grantsByState{live: grants(stranger, maxSeatGrants-2), readOnly: ended}, want: ended[:1],
		},
	} {
		if got, err := test.held.displacedBy(mine); !slices.Equal(got, test.want) || (err != nil) != test.refused {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func FuzzReadInvitation(f *testing.F) {
	link := member.Invitation{HostCard: "https://node.example/.well-known/agent-card.json", Code: "a-long-secret"}
	for _, text := range []string{"", "k7qm 2xwp", "https://node.example/#/join/K7QM-2XWP", "/#/join/", link.String()} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := readInvitation(text)
		if one := (got.Code == "") != (got.Invitation == ""); one != (err == nil) {
			t.Fatalf("got %+v, %v", got, err)
		}
		if padded, _ := readInvitation(" " + text + "\r\n"); padded.Code != got.Code || padded.Invitation != got.Invitation {
			t.Fatalf("got %+v, but %+v with white space", got, padded)
		}
	})
}
