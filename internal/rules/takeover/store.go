package takeover

import (
	"errors"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/machine"
)

// The keys, each followed by the gate and a NUL.
const (
	byCall  = "h"                   // + call: the Hold
	byKey   = "k"                   // + key: the call that a retry takes over
	byMoved = "m"                   // + subject: the call, if it was proposed under a spare id
	ends    = machine.Schedule("x") // + call: when the Hold is deleted
)

const bySubject = "r" // + subject, NUL, protocol: the Report

func name(gate, id string) string { return gate + "\x00" + id }

func (h *Hold) key() string { return byCall + name(h.Gate, h.Call) }

func (h *Hold) end() machine.Stamp { return h.Expires + consumeGrace }

func (h *Hold) endKey() []byte { return ends.Key(h.end(), name(h.Gate, h.Call)) }

// StatusOf is the status of the call that a round or proposal decides; its State is empty
// if the gate holds none. tx is this machine's.
func StatusOf(tx machine.Tx, gate, subject string) (Status, error) {
	h, err := holdOf(tx, gate, subject)
	if h == nil {
		return Status{}, err
	}
	return h.Status, nil
}

func holdOf(tx machine.Tx, gate, subject string) (*Hold, error) {
	call := subject[max(0, len(subject)-ulid.EncodedSize):] // Agora puts the proposer before the action's id
	if moved, err := tx.Get([]byte(byMoved + name(gate, subject))); err != nil {
		return nil, err
	} else if moved != nil {
		call = string(moved)
	}
	h, err := readHold(tx, gate, call)
	if h == nil || h.Subject != subject {
		return nil, err
	}
	return h, nil
}

func (s *step) load(gate, call string) (*Hold, error) {
	return readHold(s.Tx, gate, call)
}

// byKey is the hold that a retry finds. One whose permit fails is passed over, so that the retry asks again.
func (s *step) byKey(gate, key string) (*Hold, error) {
	call, err := s.Get([]byte(byKey + name(gate, key)))
	if call == nil {
		return nil, err
	}
	h, err := s.load(gate, string(call))
	if h == nil || h.State == Void || err != nil {
		return h, err
	}
	if why, err := s.checkPermit(h.key()); why != nil || err != nil {
		return nil, err
	}
	return h, nil
}

func (s *step) save(h *Hold) error { return machine.Save(s, h.key(), h) }

func (s *step) insert(h *Hold) error {
	if err := s.Put([]byte(byKey+name(h.Gate, h.Key)), []byte(h.Call)); err != nil {
		return err
	}
	return s.reschedule(h, h.Expires)
}

func (s *step) reschedule(h *Hold, expires machine.Stamp) error {
	if err := s.Delete(h.endKey()); err != nil {
		return err
	}
	h.Expires = expires
	if err := s.Put(h.endKey(), []byte{1}); err != nil {
		return err
	}
	return s.save(h)
}

// setBack moves every hold with cluster time, so that each keeps the time that it had left.
func (s *step) setBack(by machine.Stamp) error {
	var holds []*Hold
	err := machine.EachRecord(s, byCall, "", func(_ string, h *Hold) (bool, error) {
		holds = append(holds, h)
		return true, nil
	})
	for _, h := range holds {
		err = errors.Join(err, s.reschedule(h, h.Expires-by))
	}
	return err
}

// unindex keeps retries from finding a hold. Its key may belong to a later call by now.
func (s *step) unindex(h *Hold) error {
	key := []byte(byKey + name(h.Gate, h.Key))
	if call, err := s.Get(key); err != nil || string(call) != h.Call {
		return err
	}
	return s.Delete(key)
}

func (s *step) remove(h *Hold) error {
	if err := s.unindex(h); err != nil {
		return err
	}
	if err := s.Delete(h.endKey()); err != nil {
		return err
	}
	if h.moved() {
		if err := s.Delete([]byte(byMoved + name(h.Gate, h.Subject))); err != nil {
			return err
		}
	}
	return errors.Join(s.dropPermit(h.key()), s.Delete([]byte(h.key())))
}
