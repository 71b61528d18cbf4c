package host

import (
	"errors"

	"github.com/deliberd/deliberd/machine"
)

// restored ends every Coalition and retires the host's key and address. The key is sealed
// to the voters before the restore, who may still run: nobody here can sign with it.
func (s *step) restored() error {
	open, _, err := machine.Page(s.Tx, prefixOpen, "", 1<<30)
	if err != nil {
		return err
	}
	for _, id := range open {
		if err := s.abandon(id); err != nil {
			return err
		}
	}
	h, err := s.host()
	if err != nil || h == nil {
		return err
	}
	h.Stale, h.CardURL, h.Card = true, "", nil
	return machine.Save(s.Tx, keyHost, h)
}

// abandon ends and closes a Coalition without a message of the host.
func (s *step) abandon(id string) error {
	r, err := s.room(id)
	if err != nil {
		return err
	}
	if r == nil {
		return corrupt("open Coalitions", errors.New("there is no Coalition "+id))
	}
	if r.Abandoned = !r.Ended; r.Abandoned {
		if err := s.ended(r, "restored"); err != nil {
			return err
		}
	}
	return errors.Join(s.close(r), s.reschedule(r), s.saveRoom(r))
}
