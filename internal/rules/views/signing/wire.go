package signing

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/wire"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// Each message has exactly one encoding, which the journal uses too. The pacemaker's unsigned messages have the same
// header, and carry reminders, so it uses the exported functions.

// Message carries signed statements. Exactly one field is set.
type Message struct {
	Attest *attest.Message
	Report *Report
	Start  *Start
}

// wireVersion begins the messages that package attest does not encode; [attest.Is] knows it.
const wireVersion = 0xA2

// The types of such messages.
const (
	TypeStatus = 1
	typeReport = 2
	typeStart  = 3
	TypeHurry  = 4
)

// View is the view that the message is about.
func (m Message) View() attest.View {
	switch {
	case m.Report != nil:
		return m.Report.View
	case m.Start != nil:
		return m.Start.View
	}
	return m.Attest.View
}

// Header begins a message: version, type, and generation and epoch as u64. Further numbers follow as u64.
func Header(kind byte, view attest.View, numbers ...uint64) []byte {
	b := append(make([]byte, 0, 512), wireVersion, kind)
	return appendNumbers(appendNumbers(b, view.Generation, view.Epoch), numbers...)
}

// Encode writes a message.
func (m Message) Encode() []byte {
	switch {
	case m.Report != nil:
		return appendCertificate(m.Report.append(Header(typeReport, m.View())), m.Report.Certificate)
	case m.Start != nil:
		b := append(m.Start.Base.append(Header(typeStart, m.View())), m.Start.Signature[:]...)
		return appendCertificate(appendReports(b, m.Start.Reports), m.Start.Certificate)
	}
	return m.Attest.Encode()
}

// Append writes a reminder. The enclosing message gives its epoch, and says whether it has a report.
func (r Reminder) Append(b []byte) []byte {
	b = append(b, byte(len(r.Yours)))
	for _, y := range r.Yours {
		b = appendNumbers(append(b, byte(y.Kind)), y.View.Generation)
		b = appendVote(appendHead(b, y.Head), y.Voter, y.Signature)
	}
	if r.YourReport != nil {
		b = r.YourReport.append(appendNumbers(b, r.YourReport.View.Generation))
	}
	return b
}

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return b
}

func appendHead(b []byte, h attest.Head) []byte {
	return append(binary.BigEndian.AppendUint64(b, h.Size), h.Root[:]...)
}

func appendVote(b []byte, voter int, s pbft.Signature) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(voter)), s[:]...)
}

func (r *Report) append(b []byte) []byte {
	return appendVote(r.Highest.append(b), r.Voter, r.Signature)
}

func appendReports(b []byte, reports []Report) []byte {
	b = binary.BigEndian.AppendUint16(b, uint16(len(reports)))
	for i := range reports {
		b = reports[i].append(b)
	}
	return b
}

// appendCertificate writes only the votes: the claim before them says what they sign.
func appendCertificate(b []byte, c *attest.Certificate) []byte {
	if c == nil {
		return append(b, 0, 0)
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(c.Votes)))
	for _, v := range c.Votes {
		b = appendVote(b, v.Voter, v.Signature)
	}
	return b
}

// Decode reads what [Message.Encode] wrote and nothing else. No signature is checked.
// It refuses with malformed.
func Decode(b []byte) (m Message, err error) {
	r, kind, view := ReadHeader(b)
	switch {
	case r == nil:
		a, err := attest.Decode(b)
		if err != nil {
			return m, err
		}
		return Message{Attest: &a}, nil
	case kind == typeReport:
		m.Report = r.report(view)
		m.Report.Certificate = r.certificate(view.Epoch, m.Report.Highest)
	case kind == typeStart:
		m.Start = &Start{View: view, Base: r.claim(), Signature: r.Signature()}
		for range r.count() {
			m.Start.Reports = append(m.Start.Reports, *r.report(view))
		}
		m.Start.Certificate = r.certificate(view.Epoch, m.Start.Base)
	default:
		r.Want(false)
	}
	if err := r.End(); err != nil {
		return Message{}, err
	}
	return m, nil
}

// Reader reads the fields after a header.
type Reader struct{ wire.Reader }

// ReadHeader reads the type and the view of a [Header]. It returns zero values for a message of package attest.
func ReadHeader(b []byte) (r *Reader, kind byte, view attest.View) {
	if len(b) == 0 || b[0] != wireVersion {
		return nil, 0, view
	}
	r = &Reader{wire.Reader{Left: b[1:]}}
	return r, r.U8(), attest.View{Generation: r.U64(), Epoch: r.U64()}
}

// End refuses with malformed unless the whole message has been read and is well formed.
func (r *Reader) End() error {
	if !r.Done() {
		return machine.Refuse(pbft.CodeMalformed, "", "not a message of %s", attest.Protocol)
	}
	return nil
}

// Reminder reads what [Reminder.Append] wrote.
func (r *Reader) Reminder(epoch uint64, withReport bool) Reminder {
	out, count := Reminder{Epoch: epoch}, r.U8()
	r.Want(count <= 2)
	for i := uint8(0); i < count && !r.Bad; i++ {
		y := attest.Statement{Kind: attest.Kind(r.U8()), View: attest.View{Epoch: epoch, Generation: r.U64()}, Head: r.head()}
		r.Want(y.Kind == attest.Seen || y.Kind == attest.Final)
		out.Yours = append(out.Yours, attest.Signed{Statement: y, Voter: int(r.U16()), Signature: r.Signature()})
	}
	if withReport {
		out.YourReport = r.report(attest.View{Epoch: epoch, Generation: r.U64()})
	}
	return out
}

func (r *Reader) head() attest.Head { return attest.Head{Size: r.U64(), Root: r.Digest()} }

func (r *Reader) claim() Claim { return Claim{r.U64(), r.head()} }

// count reads how many voters follow.
func (r *Reader) count() int {
	n := int(r.U16())
	if r.Want(n <= pbft.MaxMembers); r.Bad {
		return 0
	}
	return n
}

func (r *Reader) report(view attest.View) *Report {
	return &Report{View: view, Highest: r.claim(), Voter: int(r.U16()), Signature: r.Signature()}
}

func (r *Reader) certificate(epoch uint64, claim Claim) *attest.Certificate {
	n := r.count()
	if r.Want(n == 0 || claim.Rank > 0); n == 0 {
		return nil
	}
	c := &attest.Certificate{Statement: attest.Statement{View: attest.View{Epoch: epoch, Generation: claim.Rank - 1}, Kind: attest.Seen, Head: claim.Head}}
	for range n {
		c.Votes = append(c.Votes, attest.Vote{Voter: int(r.U16()), Signature: r.Signature()})
	}
	return c
}
