package host

import (
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/machine"
)

// Judge lets these policies judge instead of the core ones, until the returned
// function is called.
func Judge(all ...steward.Policy) (undo func()) {
	before := core
	core = all
	return func() { core = before }
}

// Spend charges a participant for so many small envelopes.
func (x *Seat) Spend(n int64, now machine.Stamp) {
	for range n {
		x.Used.Charge(machine.PrincipalQuota, 0, now)
	}
}

// MostOfSeats is how many bytes so many guests can add to a room together.
func MostOfSeats(n int) int { return n*(seatBytes+smallBytes) + poolBytes }
