package views

import (
	"bytes"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
)

// reports are those of the first q voters for generation 1. Only the last has a certificate.
func (c *cluster) reports() []Report {
	c.wantProgress()
	return []Report{
		*signing.NewReport(c.members[0].epoch, 1, nil),
		*signing.NewReport(c.members[1].epoch, 1, nil),
		*signing.NewReport(c.members[2].epoch, 1, c.members[2].epoch.Journal.Highest()),
	}
}

func TestOnlyAStartFromTheHighestOfQReportsIsValid(t *testing.T) {
	c := newCluster(t, 4)
	reports, sign := c.reports(), c.members[1].epoch.Sign
	if s := signing.NewStart(c.voters, reports, sign); s.Check(c.voters, opening) != nil || s.Base != reports[2].Highest {
		t.Fatalf("the start is %+v", s)
	}
	for name, change := range map[string]func(*Start){
		"a lower base":                 func(s *Start) { s.Base, s.Certificate = reports[0].Highest, nil },
		"a base that nobody reported":  func(s *Start) { s.Reports[2] = *signing.NewReport(c.members[2].epoch, 1, nil) },
		"no certificate":               func(s *Start) { s.Certificate = nil },
		"too few votes":                func(s *Start) { s.Certificate = &attest.Certificate{Statement: s.Certificate.Statement} },
		"too few reports":              func(s *Start) { s.Reports = s.Reports[1:] },
		"one report twice":             func(s *Start) { s.Reports[0] = s.Reports[1] },
		"a forged report":              func(s *Start) { s.Reports[0].Signature[0]++ },
		"a report of no voter":         func(s *Start) { s.Reports[2].Voter = 4 },
		"another generation's report":  func(s *Start) { s.Reports[0] = *signing.NewReport(c.members[0].epoch, 5, nil) },
		"another coordinator's start":  func(s *Start) { s.View.Generation = 2 },
		"a checkpoint as its evidence": func(s *Start) { s.Certificate = c.members[0].final },
	} {
		s := signing.NewStart(c.voters, reports, sign)
		change(s)
		if s.Signature = sign(s.SignedBytes(c.voters)); s.Check(c.voters, opening) == nil {
			t.Errorf("a start with %s is valid", name)
		}
	}
	for i := range reports {
		reports[i] = *signing.NewReport(c.members[i].epoch, signing.Closed, nil)
	}
	if signing.NewStart(c.voters, reports, c.members[signing.Coordinator(c.voters, signing.Closed)].epoch.Sign).Check(c.voters, opening) == nil {
		t.Error("closing reports make a start")
	}
}

func TestALaterGenerationOutranksALargerHead(t *testing.T) {
	t.Parallel()
	if small, large := (Claim{Rank: 2, Head: attest.Head{Size: 1}}), (Claim{Rank: 1, Head: attest.Head{Size: 9}}); !small.Outranks(large) || large.Outranks(small) {
		t.Error("claims are ranked by size")
	}
}

func TestNoChangedByteOfAStartOrReportIsAccepted(t *testing.T) {
	c := newCluster(t, 4)
	reports := c.reports()
	for _, m := range []Message{{Report: &reports[2]}, {Start: signing.NewStart(c.voters, reports, c.members[1].epoch.Sign)}} {
		for at := range m.Encode() {
			text := m.Encode()
			text[at] ^= 0x10
			got, err := Decode(text)
			if err == nil && (got.Report != nil && got.Report.Check(c.voters, opening) == nil || got.Start != nil && got.Start.Check(c.voters, opening) == nil) {
				t.Fatalf("accepted with byte %d changed", at)
			}
		}
	}
}

func TestAFloodFillsOnlyItsSendersShareAndGetsOneAnswer(t *testing.T) {
	t.Parallel()
	var in Inbox
	for i := range uint64(2 * MaxWaiting) {
		in.Add(Letter{"flooder", Message{Attest: &attest.Message{Ask: true, Question: i % 200}}})
	}
	if !in.Add(Letter{"other", Message{Status: &Status{}}}) {
		t.Error("another peer is shut out")
	}
	letters, questions := in.Take(), []uint64{}
	for _, l := range letters {
		if l.Attest != nil && l.Attest.Ask {
			questions = append(questions, l.Attest.Question)
		}
	}
	if len(letters) != MaxWaiting+1 || len(questions) != 1 || questions[0] != 199 {
		t.Errorf("%d letters ask %v", len(letters), questions)
	}
}

// FuzzDecode checks that each message has one encoding, and that no message makes a machine
// panic or leave its view.
func FuzzDecode(f *testing.F) {
	proof := &attest.Certificate{Votes: []attest.Vote{{Voter: 1}}}
	view := attest.View{Epoch: 1, Generation: 4}
	report := Report{View: view, Highest: Claim{Rank: 1}, Certificate: proof}
	for _, m := range []Message{
		{Report: &report}, {Start: &Start{View: view, Base: report.Highest, Reports: []Report{report}, Certificate: proof}},
		{Status: &Status{View: view, Stop: 1, Ask: true, Yours: []attest.Signed{{Statement: attest.Statement{Kind: attest.Final}}}, YourReport: &report}},
		{Attest: &attest.Message{View: attest.View{Epoch: 1}, Ask: true}},
	} {
		f.Add(m.Encode())
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		m, err := Decode(text)
		if err != nil {
			return
		}
		if !attest.Is(text) || !bytes.Equal(m.Encode(), text) {
			t.Fatalf("%x is encoded as %x", text, m.Encode())
		}
		c := newCluster(t, 4)
		_ = c.members[0].Step(c.name(1), m) // it may be refused
		c.run(time.Second)
		c.wantProgress()
		c.wantResets()
	})
}
