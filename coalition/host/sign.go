package host

import (
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Spoken is the answer of coalition.sign: the same to every voter.
type Spoken struct {
	Accepted
	// Refused is why the event does not stand after all; it is asked for no more.
	Refused *coalition.Refusal `json:"refused,omitempty"`
	// Coalition lets an erasure find the words of Refused in the response that the state keeps.
	Coalition string `json:"coalition,omitempty" doc:"Present with refused, from state-machine version 4."`
}

// sign adds the host's signature to the next thing that it is to say, and the
// event to the log.
func (s *step) sign(b Sign) (Spoken, error) {
	r, err := s.room(b.Coalition)
	if err != nil {
		return Spoken{}, err
	}
	first, err := event(s.Tx, b.Coalition, b.Event)
	if err != nil {
		return Spoken{}, err
	}
	if r == nil || first == nil || first.By != coalition.HostParticipant {
		return Spoken{}, machine.Refuse(machine.CodeNotFound, "sign what the state asks for", "the host is to say no event %s", b.Event)
	}
	if first.Seq != 0 || first.Refused != nil { // another voter was faster
		return s.named(r.ID, spoken(b.Event, first)), nil
	}
	u, err := s.firstPending(r)
	if err != nil {
		return Spoken{}, err
	}
	if u == nil || u.Envelope.EventID != b.Event {
		return Spoken{}, machine.Refuse(machine.CodeBusy, "sign them in the order of their ids, and send the same action again", "the host is to say something else before").With("wait_ms", 100).Passing()
	}
	u.Envelope.Sig = b.Sig
	m, err := s.whole(u.Envelope)
	if err != nil {
		return Spoken{}, refusal(err)
	}
	key, err := hostKeyOf(r.HostKey)
	if err != nil {
		return Spoken{}, err
	}
	if err := m.Verify(key); err != nil {
		return Spoken{}, refusal(err)
	}
	if err := checkVerdict(b.Verdict, m); err != nil {
		return Spoken{}, err
	}
	return s.speak(r, u, incoming{m, coalition.HostParticipant, u.Sources, b.Verdict})
}

func spoken(name string, e *entryRecord) Spoken {
	return Spoken{Accepted: Accepted{Event: name, Seq: e.Seq}, Refused: e.Refused}
}

// named adds the Coalition's id to a response that has a refusal.
func (s *step) named(id string, out Spoken) Spoken {
	if out.Refused != nil && s.Version >= feature.NamedRefusals {
		out.Coalition = id
	}
	return out
}

// speak applies what the host has signed, or notes why it does not count.
func (s *step) speak(r *roomRecord, u *utterance, m incoming) (Spoken, error) {
	t, keep := s.trial()
	if err := t.Delete([]byte(prefixPending + r.ID + "/" + m.EventID)); err != nil {
		return Spoken{}, err
	}
	room := *r
	done, err := t.still(&room, u, m)
	if refused := RefusalOf(err, m.EventID); refused != nil {
		if err := errors.Join(s.unhold(m), s.drop(r, u, *refused)); err != nil {
			return Spoken{}, err
		}
		out := Spoken{Accepted: Accepted{Event: m.EventID}, Refused: refused}
		return s.named(r.ID, out), errors.Join(s.reschedule(r), s.saveRoom(r))
	}
	if err == nil {
		err = s.redacted(m)
	}
	if err != nil {
		return Spoken{}, err
	}
	return Spoken{Accepted: done}, keep()
}

// still accepts an event of the host, an end by time only while its reason holds.
func (s *step) still(r *roomRecord, u *utterance, m incoming) (Accepted, error) {
	if u.Reason != "" {
		reason, _, err := s.ending(r)
		if err != nil {
			return Accepted{}, err
		}
		if reason != u.Reason {
			return Accepted{}, refuse(coalition.StageMismatch, "the Coalition goes on")
		}
	}
	if u.Notice {
		if err := s.enact(m.Message); err != nil {
			return Accepted{}, err
		}
	}
	return s.accept(r, m)
}

// firstPending is what the host is to say next; nil when there is nothing.
func (s *step) firstPending(r *roomRecord) (u *utterance, err error) {
	err = machine.EachRecord(s.Tx, prefixPending+r.ID+"/", "", func(_ string, first *utterance) (bool, error) {
		u = first
		return false, nil
	})
	return u, err
}

// drop notes that the host does not say something after all. A Coalition whose
// first charter does not stand is over.
func (s *step) drop(r *roomRecord, u *utterance, why coalition.Refusal) error {
	if err := s.Delete([]byte(prefixPending + r.ID + "/" + why.Ref)); err != nil {
		return err
	}
	if err := machine.Save(s.Tx, prefixEvent+r.ID+"/"+why.Ref, entryRecord{By: coalition.HostParticipant, Refused: &why}); err != nil {
		return err
	}
	if u.Reason != "" {
		r.Ending = false
	}
	next, err := s.firstPending(r)
	if err != nil || next != nil || r.Size > 0 || r.Ended {
		return err
	}
	return s.ended(r, "cancelled")
}
