package host

import (
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// What time alone does, in milliseconds.
const (
	// SignWithin is how long what the host is to say waits for a voter to sign it.
	SignWithin = 10 * 60_000
	// QuietTime is how long a Coalition whose tasks are all done stays open
	// after its last event.
	QuietTime = 5 * 60_000
	// OpenAfterEnd is how long members of a dissolved Coalition keep their tokens.
	OpenAfterEnd = 7 * 24 * 3_600_000
)

// Due implements machine.Machine: decisions expire, and Coalitions end.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := &step{&machine.Step{Tx: tx, Ctx: ctx}}
	err := s.announceBacklog()
	if err == nil {
		err = schedule.Settle(tx, ctx.Now+1, ctx.Work, s.expire)
	}
	return s.Events, err
}

// Next implements machine.Machine.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) {
	next, ok, err := schedule.First(tx)
	if err != nil {
		return 0, false, err
	}
	b, err := machine.Load[backlog](tx, keyBacklog)
	if b != nil && (!ok || b.Due < next) {
		return b.Due, true, err
	}
	return next, ok, err
}

// expire does what time does to one Coalition.
func (s *step) expire(id string) error {
	r, err := s.room(id)
	if err != nil {
		return err
	}
	if r == nil {
		return corrupt("schedule", errors.New("there is no Coalition "+id))
	}
	s.Work.Spend(100)
	if r.Ended {
		err = s.close(r)
	} else {
		err = s.pass(r)
	}
	return errors.Join(err, s.reschedule(r), s.saveRoom(r))
}

// pass lets decisions expire, gives up what nobody has signed, and has the host
// end the Coalition when it is time.
func (s *step) pass(r *roomRecord) error {
	if err := s.life(r.ID).Expire(s.Now); err != nil || s.Work.Over() {
		return err
	}
	for {
		u, err := s.firstPending(r)
		if err != nil {
			return err
		}
		if u == nil || u.Until == 0 || u.Until > s.Now {
			break
		}
		why := coalition.Refusal{Code: coalition.DeadlineExceeded, Ref: u.Envelope.EventID, Detail: coalition.Detail{Message: "no voter has signed it in time"}}
		if err := s.drop(r, u, why); err != nil {
			return err
		}
	}
	if r.Ending || r.Ended {
		return nil
	}
	reason, at, err := s.ending(r)
	if err != nil || reason == "" || at > s.Now {
		return err
	}
	return s.end(r, reason)
}

// ending is the reason for which the host is to dissolve a Coalition, and from
// when on; "" when there is none.
func (s *step) ending(r *roomRecord) (reason string, at machine.Stamp, err error) {
	view, err := s.life(r.ID).View(s.Now)
	if err != nil {
		return "", 0, err
	}
	if reason = view.Ending(); reason != "completed" {
		return reason, s.Now, nil
	}
	if !r.Lasting {
		return reason, r.Last + QuietTime, nil
	}
	charter, err := view.Charter()
	if err != nil {
		return "", 0, err
	}
	if deadline, _ := coalition.ParseTime(charter.Deadline); int64(s.Now) <= deadline.UnixMilli() { // the rules have checked it
		return "", 0, nil
	}
	return reason, s.Now, nil
}

// onlyWords reports whether events of a type leave all deadlines as they are: they
// put off the end of a Coalition that has nothing left to do, and no other's.
func onlyWords(t coalition.Type) bool { return t == coalition.TypeObserve || t == coalition.TypeSay }

// reschedule notes when time alone will next change a Coalition: never at the
// present moment again.
func (s *step) reschedule(r *roomRecord) error {
	next, err := s.nextChange(r)
	if err != nil {
		return err
	}
	if next != 0 {
		next = max(next, s.Now+1)
	}
	if next == r.Due {
		return nil
	}
	if r.Due != 0 {
		err = s.Delete(schedule.Key(r.Due, r.ID))
	}
	if r.Due = next; next != 0 {
		err = errors.Join(err, s.Put(schedule.Key(next, r.ID), []byte{}))
	}
	return err
}

func (s *step) nextChange(r *roomRecord) (next machine.Stamp, err error) {
	if r.Ended {
		if r.Closed {
			return 0, nil
		}
		return r.Last + OpenAfterEnd, nil
	}
	sooner := func(at machine.Stamp) {
		if next == 0 || at < next {
			next = at
		}
	}
	at, ok, err := s.life(r.ID).NextDeadline()
	if err != nil {
		return 0, err
	}
	if ok {
		sooner(at + 1) // what has a deadline has until its last millisecond
	}
	u, err := s.firstPending(r)
	if err != nil {
		return 0, err
	}
	if u != nil && u.Until != 0 {
		sooner(u.Until)
	}
	if r.Ending {
		return next, nil
	}
	reason, at, err := s.ending(r)
	if reason != "" {
		sooner(at)
	}
	return next, err
}

// ended is what the end of a Coalition brings: nobody comes in any more, and
// what said who wanted to is erased.
func (s *step) ended(r *roomRecord, reason string) error {
	r.Ended, r.Last = true, s.Now
	s.emit("coalition.ended", r.ID, struct {
		Reason string `json:"reason"`
	}{reason})
	if s.Version >= feature.CoalitionArchives {
		s.emit(archivableEvent, r.ID, struct{}{})
	}
	s.Ended(r.Opener)
	return errors.Join(s.eraseSecrets(r.ID), s.stopCode(r), s.setListed(r.ID, false), s.forgetArrivals(r.ID), s.erase(r.knocks(), nil), s.erase(prefixHeld+r.ID+"/", nil), s.erase(prefixInvited+r.ID+"/", func(x string) error {
		return s.Delete([]byte(prefixInvitation + x))
	}))
}

// forgetArrivals erases those who came in and never joined.
func (s *step) forgetArrivals(id string) error {
	seats, err := s.seats(id)
	s.Work.Spend(10 * len(seats))
	for _, seat := range seats {
		if !seat.Joined {
			err = errors.Join(err, s.Delete([]byte(prefixToken+seat.Token)), s.Delete([]byte(prefixSeat+id+"/"+seat.Participant)))
		}
	}
	return err
}

// close ends the tokens of a Coalition, some time after its own end. Its log stays.
func (s *step) close(r *roomRecord) error {
	r.Closed = true
	seats, err := s.seats(r.ID)
	if err != nil {
		return err
	}
	for _, seat := range seats {
		if err := s.Delete([]byte(prefixToken + seat.Token)); err != nil {
			return err
		}
	}
	s.Work.Spend(10 * len(seats))
	return errors.Join(
		s.eraseViewers(r.ID),
		s.eraseRoom(r.ID),
		s.erase(prefixSpent+r.ID, nil),
		s.erase(prefixOwner+r.ID+"/", nil),
		s.erase(prefixPending+r.ID+"/", nil),
		s.Delete([]byte(prefixOpen+r.ID)),
		s.release(r.HostKey),
	)
}
