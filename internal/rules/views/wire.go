package views

import (
	"encoding/binary"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/wire"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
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
	Ground   Ground // of Stop, or of Promised while that has not started
	Attested uint64 // size
	Leader   uint16 // the place of the last one known in View, plus 1; 0: none
	Busy     bool   // only release 0.4.0 and earlier ones read it
	Mute     bool   // it can sign no report
	Ask      bool   // it wants a status in return
	Cramped  bool   // its disk is too full to lead
	Elects   bool   // Raft elects the leader of its group
	// Yours and YourReport are the last statements that the sender holds of the
	// recipient in this epoch: they reveal a journal that was restored or copied.
	Yours      []attest.Signed
	YourReport *Report // without its certificate
}

const (
	// wireVersion begins the messages that package attest does not encode; [attest.Is] knows it.
	wireVersion = 0xA2

	typeStatus = 1
	typeReport = 2
	typeStart  = 3
	typeHurry  = 4
)

// View is the view that the message is about.
func (m Message) View() attest.View {
	switch {
	case m.Status != nil:
		return m.Status.View
	case m.Report != nil:
		return m.Report.View
	case m.Start != nil:
		return m.Start.View
	case m.Hurry:
		return attest.View{}
	}
	return m.Attest.View
}

// Encode writes a message: version, type, generation and epoch as u64, then its fields.
func (m Message) Encode() []byte {
	begin := func(kind byte) []byte {
		return appendNumbers(append(make([]byte, 0, 512), wireVersion, kind), m.View().Generation, m.View().Epoch)
	}
	switch {
	case m.Hurry:
		return begin(typeHurry)
	case m.Status != nil:
		return m.Status.append(begin(typeStatus))
	case m.Report != nil:
		return appendCertificate(m.Report.append(begin(typeReport)), m.Report.Certificate)
	case m.Start != nil:
		b := append(m.Start.Base.append(begin(typeStart)), m.Start.Signature[:]...)
		return appendCertificate(appendReports(b, m.Start.Reports), m.Start.Certificate)
	}
	return m.Attest.Encode()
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

func (s *Status) append(b []byte) []byte {
	b = binary.BigEndian.AppendUint16(append(appendNumbers(b, s.Promised, s.Stop, s.Attested), byte(s.Ground)), s.Leader)
	var flags byte
	for i, set := range []bool{s.Busy, s.Mute, s.Ask, s.YourReport != nil, s.Cramped, s.Elects} {
		if set {
			flags |= 1 << i
		}
	}
	b = append(b, flags, byte(len(s.Yours)))
	for _, y := range s.Yours {
		b = appendVote(appendHead(appendNumbers(append(b, byte(y.Kind)), y.View.Generation), y.Head), y.Voter, y.Signature)
	}
	if s.YourReport != nil {
		b = s.YourReport.append(appendNumbers(b, s.YourReport.View.Generation))
	}
	return b
}

// Decode reads what [Message.Encode] wrote and nothing else. No signature is checked.
// It refuses with malformed.
func Decode(b []byte) (m Message, err error) {
	if len(b) == 0 || b[0] != wireVersion {
		a, err := attest.Decode(b)
		if err != nil {
			return m, err
		}
		return Message{Attest: &a}, nil
	}
	r := &reader{wire.Reader{Left: b[1:]}}
	kind, view := r.U8(), attest.View{Generation: r.U64(), Epoch: r.U64()}
	switch kind {
	case typeHurry:
		m.Hurry = true
		r.Want(view == attest.View{})
	case typeStatus:
		m.Status = r.status(view)
	case typeReport:
		m.Report = r.report(view)
		m.Report.Certificate = r.certificate(view.Epoch, m.Report.Highest)
	case typeStart:
		m.Start = &Start{View: view, Base: r.claim(), Signature: r.Signature()}
		for range r.count() {
			m.Start.Reports = append(m.Start.Reports, *r.report(view))
		}
		m.Start.Certificate = r.certificate(view.Epoch, m.Start.Base)
	default:
		r.Want(false)
	}
	if !r.Done() {
		return Message{}, machine.Refuse(pbft.CodeMalformed, "", "not a message of %s", attest.Protocol)
	}
	return m, nil
}

type reader struct{ wire.Reader }

func (r *reader) head() attest.Head { return attest.Head{Size: r.U64(), Root: r.Digest()} }

func (r *reader) claim() Claim { return Claim{r.U64(), r.head()} }

// count reads how many voters follow.
func (r *reader) count() int {
	n := int(r.U16())
	if r.Want(n <= pbft.MaxMembers); r.Bad {
		return 0
	}
	return n
}

func (r *reader) report(view attest.View) *Report {
	return &Report{View: view, Highest: r.claim(), Voter: int(r.U16()), Signature: r.Signature()}
}

func (r *reader) certificate(epoch uint64, claim Claim) *attest.Certificate {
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

func (r *reader) status(view attest.View) *Status {
	s := &Status{View: view, Promised: r.U64(), Stop: r.U64(), Attested: r.U64(), Ground: Ground(r.U8()), Leader: r.U16()}
	flags, count := r.U8(), r.U8()
	s.Busy, s.Mute, s.Ask = flags&1 != 0, flags&2 != 0, flags&4 != 0
	s.Cramped, s.Elects = flags&16 != 0, flags&32 != 0
	r.Want(flags < 64 && count <= 2 && s.Ground < groundCount)
	for i := uint8(0); i < count && !r.Bad; i++ {
		y := attest.Statement{Kind: attest.Kind(r.U8()), View: attest.View{Epoch: view.Epoch, Generation: r.U64()}, Head: r.head()}
		r.Want(y.Kind == attest.Seen || y.Kind == attest.Final)
		s.Yours = append(s.Yours, attest.Signed{Statement: y, Voter: int(r.U16()), Signature: r.Signature()})
	}
	if flags&8 != 0 {
		s.YourReport = r.report(attest.View{Epoch: view.Epoch, Generation: r.U64()})
	}
	return s
}
