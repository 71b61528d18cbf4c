package attest

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/internal/base/wire"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// Limits of a [Message].
const (
	MaxStatements = 1024      // statements in a message
	MaxMessage    = 256 << 10 // bytes
)

// Message is what voters send each other, and what a journal stores. All its
// statements are of one view.
type Message struct {
	View View
	// Question is the asker's number of an Ask, which its answer repeats.
	Question uint64
	// Ask wants an answer: a voter, what [Engine.Asked] says; an observer, the
	// highest attested head.
	Ask bool
	// Told marks the answer to a voter.
	Told       bool
	Statements []Signed
}

const (
	// wireVersion begins every message. No frame of package pbft begins so: both
	// travel on one stream.
	wireVersion = 0xA1

	flagAsk  = 1
	flagTold = 2

	signedBytes = 1 + 8 + 32 + 2 + 64 // of a statement that is no Dump
)

// Encode writes a message: version, flags, generation, epoch and question as u64, and the
// number of statements as u16; then of each the kind, size as u64, root, the
// state's hash of a [Dump], the voter as u16 and the signature.
func (m Message) Encode() []byte {
	b := append(make([]byte, 0, 28+len(m.Statements)*(signedBytes+32)), wireVersion, 0)
	if m.Ask {
		b[1] |= flagAsk
	}
	if m.Told {
		b[1] |= flagTold
	}
	b = binary.BigEndian.AppendUint64(b, m.View.Generation)
	b = binary.BigEndian.AppendUint64(b, m.View.Epoch)
	b = binary.BigEndian.AppendUint64(b, m.Question)
	b = binary.BigEndian.AppendUint16(b, uint16(len(m.Statements)))
	for _, s := range m.Statements {
		b = s.appendFields(append(b, byte(s.Kind)))
		b = binary.BigEndian.AppendUint16(b, uint16(s.Voter))
		b = append(b, s.Signature[:]...)
	}
	return b
}

// Is reports whether b begins as a message about finality does: one of this package,
// or one about a reset, which only a node's finality service reads.
func Is(b []byte) bool { return len(b) > 0 && (b[0] == wireVersion || b[0] == wireVersion+1) }

// Decode reads what [Message.Encode] wrote and nothing else. No signature is
// checked. It refuses with malformed.
func Decode(b []byte) (Message, error) {
	r := wire.Reader{Left: b}
	r.Want(len(b) <= MaxMessage && r.U8() == wireVersion)
	flags := r.U8()
	m := Message{Ask: flags&flagAsk != 0, Told: flags&flagTold != 0, View: View{Generation: r.U64(), Epoch: r.U64()}, Question: r.U64()}
	count := int(r.U16())
	r.Want(flags&^(flagAsk|flagTold) == 0 && count <= MaxStatements)
	m.Statements = make([]Signed, 0, min(count, len(b)/signedBytes))
	for i := 0; i < count && !r.Bad; i++ {
		s := Signed{Statement: Statement{View: m.View, Kind: Kind(r.U8())}}
		s.Head = Head{Size: r.U64(), Root: r.Digest()}
		if s.Kind == Dump {
			s.State = r.Digest()
		}
		s.Voter, s.Signature = int(r.U16()), r.Signature()
		r.Want(s.check() == nil)
		m.Statements = append(m.Statements, s)
	}
	if !r.Done() {
		return Message{}, machine.Refuse(pbft.CodeMalformed, "", "not a message of %s", Protocol)
	}
	return m, nil
}
