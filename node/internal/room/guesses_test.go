package room

import (
	"fmt"
	"testing"
)

func TestOneNetworkCannotUseUpARoomsGuesses(t *testing.T) {
	t.Parallel()
	g := newGuesses()
	allowed := func(room, addresses string) (n int) {
		for i := range 2 * guessesOfRoom {
			if g.charge(room, fmt.Sprintf(addresses, i)) == nil {
				n++
			}
		}
		return n
	}
	for _, c := range []struct {
		room, addresses string
		want            int
	}{
		{"a", "192.0.2.1:%d", guessesOfNetwork},
		{"a", "[2001:db8:ffff:%x::1]:1", guessesOfNetwork},
		{"a", "[2001:db8:%x::1]:1", guessesOfRoom - 2*guessesOfNetwork},
		{"b", "192.0.2.1:%d", guessesOfNetwork},
	} {
		if got := allowed(c.room, c.addresses); got != c.want {
			t.Errorf("%+v: %d guesses", c, got)
		}
	}
}
