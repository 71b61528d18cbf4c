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

// BindPack binds an installed pack to a Coalition that began without one.
func BindPack(tx machine.Tx, id, hash string) error {
	s := Reader{Tx: tx}.step()
	r, err := s.room(id)
	if err != nil {
		return err
	}
	r.Pack = hash
	return s.saveRoom(r)
}
