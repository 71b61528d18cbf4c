package fsm

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Admission is what [FSM.Admit] needs besides the state. Its zero value judges at the state's time.
type Admission struct {
	// Early is the time that judges what may come too early: an id from the future, a quota that
	// refills, a refusal that passes. Late judges what may come too late: an old id, an expired key.
	// A time before the state's counts as the state's.
	Early, Late machine.Stamp
	// Verify checks the signature; nil means [Config.Verify].
	Verify func(sign.Unverified, sign.PublicKey) (sign.Verified, error)
	// Ration runs the trial of an action that is paid for already, and returns its error or a
	// refusal of its own. No quota bounds such trials. accounts are the sender's. nil runs them all.
	// The trial calls begun once it no longer waits for [FSM.Apply] or another trial.
	Ration func(accounts []Account, trial func(begun func()) error) error
}

// Admitted is the result of [FSM.Admit] for an action that it does not refuse.
type Admitted struct {
	// Answered reports that the action needs no entry, and gets Answer: see [FSM.Answered].
	Answered bool
	Answer   Answer
	// Payers are the accounts that its entry will charge, as the state has them at its time, Stamp.
	Payers []Account
	Stamp  machine.Stamp
}

// Admit judges an action before it is ordered, by the checks of [FSM.Apply], and changes nothing.
// It errs with a [*machine.Refusal] for an action that should not be ordered.
//
// An admitted action that comes first in the next entry is not [Outcome.Unpaid], if the entry's
// time is from Early on and nothing has expired since Late. It is safe for concurrent use.
func (f *FSM) Admit(tx machine.Tx, u sign.Unverified, by Admission) (Admitted, error) {
	s, err := f.screenOf(tx, by.Early, by.Late)
	if err != nil {
		return Admitted{}, err
	}
	if by.Verify == nil {
		by.Verify = f.verify
	}
	it := &prepared{read: u}
	h, answer, settled, err := s.check(it, func() { it.verified, it.sigErr = by.Verify(u, it.key) })
	if err != nil {
		return Admitted{}, err
	}
	if settled && answer.mayBeSettledByID() {
		if first, ok, err := f.Answered(tx, it.verified); ok || err != nil {
			return Admitted{Answered: ok, Answer: first}, err
		}
	}
	if settled {
		return Admitted{}, answer.Refusal
	}
	if err := checkBody(h.kind, s.version, u.Action().Body); err != nil {
		return Admitted{}, err
	}
	payers, err := s.payers(h, it, by)
	return Admitted{Payers: payers, Stamp: s.head.Stamp}, err
}

// mayBeSettledByID reports whether [FSM.Answered] has the last word on an action with this answer.
// One that has run gets its answer even if its key has been revoked since, or its sender would sign
// it anew. All these answers come only after the signature has verified.
func (a Answer) mayBeSettledByID() bool {
	codes := []string{machine.CodeIDReused, machine.CodeIDTooOld, machine.CodeRevoked}
	return a.Repeated || slices.Contains(codes, a.Refusal.Code)
}

// screenOf makes the checks for the entry that follows a state.
func (f *FSM) screenOf(tx machine.Tx, early, late machine.Stamp) (screen, error) {
	head, err := f.heads.read(tx)
	if err != nil {
		return screen{}, err
	}
	version, err := f.Version(tx)
	s := screen{world: world{f, tx}, head: head, version: version}
	s.early, s.late = max(early, head.Stamp), max(late, head.Stamp)
	return s, err
}

// payers lists the accounts that will pay for an action, and refuses if one of them cannot. An
// action that nobody is charged for deserves its place in the log only by what comes of it, so it
// is decided on trial.
func (s *screen) payers(h handler, it *prepared, by Admission) ([]Account, error) {
	l := newLedger(s.world)
	accounts, err := l.of(it.action().Actor)
	if err != nil {
		return nil, err
	}
	if len(accounts) == 0 {
		return nil, s.tryStranger(h, it)
	}
	switch paid, err := s.paidBefore(it); {
	case err != nil:
		return nil, err
	case paid && by.Ration == nil:
		return nil, s.tryAgain(h, it, func() {})
	case paid:
		return nil, by.Ration(copies(accounts), func(begun func()) error { return s.tryAgain(h, it, begun) })
	}
	it.remedy, err = s.world.isRemedy(it)
	if err != nil {
		return nil, err
	}
	if refusal := cannotPay(accounts, it, s.early); refusal != nil {
		return nil, refusal
	}
	return copies(accounts), nil
}

// tryStranger errs with any refusal that the action of an unknown sender would get.
func (s *screen) tryStranger(h handler, it *prepared) error {
	answer, err := s.trial(s.late).decide(h, it)
	if err == nil && answer.Refusal != nil {
		return answer.Refusal
	}
	return err
}

// tryAgain errs with the passing refusal that an action would get once more.
func (s *screen) tryAgain(h handler, it *prepared, begun func()) error {
	s.f.deciding.Lock()
	defer s.f.deciding.Unlock()
	begun()
	it.paid = true
	answer, err := s.trial(s.early).decide(h, it)
	if err == nil && answer.passes() {
		return answer.Refusal
	}
	return err
}

// trial is a next entry whose writes are never stored.
func (s *screen) trial(at machine.Stamp) *run {
	head := s.head
	head.Seq, head.Stamp = head.Seq+1, at
	return newRun(s.f, s.tx, head, s.version)
}

// checkBody refuses a body that is not of its kind's shape, or fails its [machine.DoorChecker].
func checkBody(kind machine.Kind, version uint64, text []byte) error {
	if kind.Since > version {
		return unknownKind(kind.Name)
	}
	body, err := kind.DecodeAt(version, text)
	if c, ok := body.(machine.DoorChecker); ok && err == nil {
		return c.CheckAtDoor()
	}
	return err
}
