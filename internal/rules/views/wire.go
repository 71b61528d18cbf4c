package views

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// Message is what nodes send each other. Exactly one field is set.
type Message struct {
	Attest *attest.Message
	Status *Status
	Report *Report
	Start  *Start
	Hurry  bool // a request waits for attestation; this is for the driver, and names no view
}

// Status is where a node stands. It is unsigned, and trusted only as the
// authenticated sender's own claim.
type Status struct {
	View     attest.View
	Promised uint64 // generation
	Stop     uint64 // the generation that it asks for; 0: none
	Ground   Ground // of Stop, or of Promised while that reset is under way
	Attested uint64 // size
	Leader   uint16 // the place of the last one known in View, plus 1; 0: none
	Busy     bool   // a bit of the encoding that no node sets or acts on
	Mute     bool   // it can sign no report
	Ask      bool   // it wants a status in return
	Cramped  bool   // its disk is too full to lead
	Elects   bool   // Raft elects the leader of its group
	// Yours and YourReport are the last statements that the sender holds of the
	// recipient in this epoch: they reveal a journal that was restored or copied.
	Yours      []attest.Signed
	YourReport *Report // without its certificate
}

func (s *Status) reminder() signing.Reminder {
	return signing.Reminder{Epoch: s.View.Epoch, Yours: s.Yours, YourReport: s.YourReport}
}

// signed converts a message that is neither a status nor a hurry.
func (m Message) signed() signing.Message {
	return signing.Message{Attest: m.Attest, Report: m.Report, Start: m.Start}
}

// View is the view that the message is about.
func (m Message) View() attest.View {
	switch {
	case m.Status != nil:
		return m.Status.View
	case m.Hurry:
		return attest.View{}
	}
	return m.signed().View()
}

// Encode writes a message: a [signing.Header], then its fields.
func (m Message) Encode() []byte {
	switch {
	case m.Hurry:
		return signing.Header(signing.TypeHurry, attest.View{})
	case m.Status != nil:
		return m.Status.encode()
	}
	return m.signed().Encode()
}

func (s *Status) encode() []byte {
	b := signing.Header(signing.TypeStatus, s.View, s.Promised, s.Stop, s.Attested)
	b = binary.BigEndian.AppendUint16(append(b, byte(s.Ground)), s.Leader)
	var flags byte
	for i, set := range []bool{s.Busy, s.Mute, s.Ask, s.YourReport != nil, s.Cramped, s.Elects} {
		if set {
			flags |= 1 << i
		}
	}
	return s.reminder().Append(append(b, flags))
}

// Decode reads what [Message.Encode] wrote and nothing else. No signature is checked.
// It refuses with malformed.
func Decode(b []byte) (m Message, err error) {
	r, kind, view := signing.ReadHeader(b)
	switch kind {
	case signing.TypeHurry:
		m.Hurry = true
		r.Want(view == attest.View{})
	case signing.TypeStatus:
		m.Status = readStatus(r, view)
	default:
		signed, err := signing.Decode(b)
		return Message{Attest: signed.Attest, Report: signed.Report, Start: signed.Start}, err
	}
	if err := r.End(); err != nil {
		return Message{}, err
	}
	return m, nil
}

func readStatus(r *signing.Reader, view attest.View) *Status {
	s := &Status{View: view, Promised: r.U64(), Stop: r.U64(), Attested: r.U64(), Ground: Ground(r.U8()), Leader: r.U16()}
	flags := r.U8()
	s.Busy, s.Mute, s.Ask = flags&1 != 0, flags&2 != 0, flags&4 != 0
	s.Cramped, s.Elects = flags&16 != 0, flags&32 != 0
	r.Want(flags < 64 && s.Ground < groundCount)
	reminder := r.Reminder(view.Epoch, flags&8 != 0)
	s.Yours, s.YourReport = reminder.Yours, reminder.YourReport
	return s
}
