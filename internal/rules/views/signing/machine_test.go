package signing

import (
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/simrand"
	"github.com/deliberd/deliberd/pbft"
)

// voter is the first of four, with a pacemaker that objects to nothing. The test plays the others.
type voter struct {
	*Machine
	t    *testing.T
	sign func(voter int, message []byte) [64]byte
	size uint64
	disk Journal
}

func headAt(size uint64) attest.Head { return attest.Head{Size: size, Root: pbft.Digest{byte(size)}} }

func (p *voter) Root(size uint64) (pbft.Digest, bool)             { return headAt(size).Root, size <= p.size }
func (p *voter) Consistency(uint64, uint64) ([]pbft.Digest, bool) { return nil, false }
func (p *voter) Closing(uint64) *attest.Certificate               { return nil }
func (p *voter) Last(uint64) attest.Entry                         { return attest.Entry{Seq: p.size - 1, Head: headAt(p.size)} }

func newVoter(t *testing.T, remindedBy ...int) *voter {
	ring := simrand.New(1, 4)
	p := &voter{t: t, sign: ring.Sign, size: 1}
	p.Machine = New(Config{Log: p, Pacemaker: Pacemaker{
		Doubts: func() bool { return false }, Settled: func() {}, Adopting: func(*Start) {},
		Attesting: func(*attest.Certificate) {}, Signed: func(int) {}, Equivocated: func(int) {},
	}})
	p.Enter(Epoch{Voters: attest.NewVoters("genesis", pbft.NewSimulatedCommittee(1, ring)), Sign: p.key(0), Opening: headAt(1)})
	p.Begun(p.Ready().Begin.View)
	for _, other := range remindedBy {
		p.must(p.Remind(other, Reminder{Epoch: 1}))
		p.must(p.Step(p.epoch.Voters.Node(other), Message{Attest: &attest.Message{View: p.view, Told: true}}))
	}
	return p
}

func (p *voter) key(voter int) Signer {
	return func(message []byte) pbft.Signature { return p.sign(voter, message) }
}

func (p *voter) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *voter) store() {
	for p.HasReady() {
		if r := p.Ready(); r.Journal != nil {
			p.disk.Merge(*r.Journal)
			p.Advance()
		}
	}
}

// attestEntry applies an entry, and has two others sign it in both phases. It returns their last statement.
func (p *voter) attestEntry() (s attest.Statement) {
	p.size++
	p.Applied(p.Last(1))
	for _, kind := range []attest.Kind{attest.Seen, attest.Final} {
		s = attest.Statement{View: p.view, Kind: kind, Head: headAt(p.size)}
		for _, other := range []int{1, 2} {
			p.receive(other, s)
			p.store()
		}
	}
	return s
}

// receive delivers a statement that another voter has signed.
func (p *voter) receive(from int, s attest.Statement) {
	signed := p.epoch.Voters.SignWith(s, from, p.key(from)).Signed()
	p.must(p.Step(p.epoch.Voters.Node(from), Message{Attest: &attest.Message{View: p.view, Statements: []attest.Signed{signed}}}))
}

func TestNoPacemakerMakesAVoterBreakItsPromise(t *testing.T) {
	p := newVoter(t, 1, 2)
	attested := p.attestEntry().Head
	p.Promise(2)
	p.store()
	promised := p.disk
	if r := promised.Report; r == nil || r.Highest.Head != attested || p.FinalHead() != attested {
		t.Fatalf("after %v was attested, the report is %+v", attested, r)
	}
	for _, generation := range []uint64{0, 1, 2, Closed} {
		p.Promise(generation)
		p.attestEntry()
		if p.disk != promised {
			t.Fatalf("asked to promise %d, the voter has signed %+v", generation, p.disk)
		}
	}
}

func TestAVoterThatHasMissedAStartPromisesOnlyGenerationsAfterItsCertificate(t *testing.T) {
	p := newVoter(t, 1, 2)
	seen := attest.Statement{View: attest.View{Epoch: 1, Generation: 2}, Kind: attest.Seen, Head: headAt(1)}
	relayed := &attest.Message{View: seen.View}
	for _, other := range []int{1, 2, 3} {
		relayed.Statements = append(relayed.Statements, p.epoch.Voters.SignWith(seen, other, p.key(other)).Signed())
	}
	p.must(p.Step(p.epoch.Voters.Node(3), Message{Attest: relayed}))
	for _, generation := range []uint64{1, 2} {
		p.Promise(generation)
		p.store()
		if r := p.disk.Report; r != nil {
			t.Fatalf("the voter has promised generation %d with a certificate of view %s", generation, r.Certificate.View)
		}
	}
	p.Promise(3)
	p.store()
	r := p.disk.Report
	if r == nil || r.Certificate == nil || r.Certificate.Statement != seen {
		t.Fatalf("the report for the next generation is %+v", r)
	}
	p.must(r.Check(p.epoch.Voters, p.epoch.Opening))
}

func TestOnlyOtherVotersOfTheEpochVouchForAJournal(t *testing.T) {
	p := newVoter(t, 1, 1, 0)
	p.must(p.Remind(2, Reminder{Epoch: 2}))
	p.must(p.Step(p.epoch.Voters.Node(2), Message{Attest: &attest.Message{View: p.view, Told: true}}))
	p.attestEntry()
	p.Promise(1)
	p.store()
	if p.disk != (Journal{}) {
		t.Errorf("the voter has signed %+v", p.disk)
	}
}

func TestAMutedKeyPromisesNothing(t *testing.T) {
	p := newVoter(t, 1, 2)
	p.must(p.Remind(3, Reminder{Epoch: 1, YourReport: NewReport(p.epoch, 1, nil)}))
	p.Promise(2)
	p.store()
	if p.disk != (Journal{Muted: true}) {
		t.Errorf("the journal is %+v", p.disk)
	}
}

func TestASecondClosingReportIsNoSignOfACopiedKey(t *testing.T) {
	p := newVoter(t, 1, 2)
	p.attestEntry()
	closed := Journal{Report: NewReport(p.epoch, Closed, p.top)}
	if closed.lacksReport(NewReport(p.epoch, Closed, nil)) {
		t.Error("a closing report without the missing entries counts as that of a copied key")
	}
}

func TestOnlyStatementsThatACertificateCoversGoUnverified(t *testing.T) {
	p := newVoter(t, 1, 2)
	earlier := p.attestEntry()
	forged := func(voter int, statements ...attest.Statement) error {
		m := &attest.Message{View: statements[0].View}
		for _, s := range statements {
			m.Statements = append(m.Statements, attest.Signed{Statement: s, Voter: voter})
		}
		return p.Step(p.epoch.Voters.Node(3), Message{Attest: m})
	}
	complete := p.attestEntry()
	later, forked, otherView, dump := complete, earlier, complete, complete
	later.Head.Size++
	forked.Head.Root[0]++
	otherView.View.Generation++
	dump.Kind = attest.Dump
	p.peers[2].held = [2]*attest.Signed{}
	if err := forged(2, complete, earlier); err != nil || p.peers[2].held != [2]*attest.Signed{} {
		t.Errorf("covered statements of another voter: %v, and %v are held", err, p.peers[2].held)
	}
	for name, err := range map[string]error{
		"of a later head":       forged(3, complete, later),
		"of another log":        forged(3, forked),
		"of another view":       forged(3, otherView),
		"of a snapshot":         forged(3, dump),
		"of the receiver's key": forged(0, complete),
	} {
		if err == nil {
			t.Errorf("a statement %s is not verified", name)
		}
	}
	p.diverged++
	if forged(3, complete) == nil {
		t.Error("a forged statement is taken after a fork")
	}
}

// republished gives the voter a reminder of voter 3 that is empty, and returns the statements that it sends for that.
func (p *voter) republished() (statements []attest.Signed) {
	p.t.Helper()
	before := len(p.ready.Send)
	p.Republish(3, Reminder{Epoch: 1})
	for _, parcel := range p.ready.Send[before:] {
		m, err := Decode(parcel.Message)
		p.must(err)
		statements = append(statements, m.Attest.Statements...)
	}
	return statements
}

// attestWithoutVoter applies an entry, and proves a checkpoint for it that the three others have signed.
func (p *voter) attestWithoutVoter() {
	p.size++
	p.Applied(p.Last(1))
	for _, other := range []int{1, 2, 3} {
		p.receive(other, attest.Statement{View: p.view, Kind: attest.Final, Head: headAt(p.size)})
	}
}

func TestAStatementIsRepublishedOnlyOnceItIsDurable(t *testing.T) {
	p := newVoter(t, 1, 2)
	p.attestEntry()
	p.attestWithoutVoter()
	writing := p.Ready().Journal
	if writing == nil || writing.Seen == nil || writing.Seen.Head != p.FinalHead() {
		t.Fatalf("the voter stores %+v, and not a statement for the checkpoint", writing)
	}
	if sent := p.republished(); len(sent) > 0 {
		t.Errorf("the voter has sent %v before its journal was durable", sent)
	}
	p.Advance()
	if sent := p.republished(); len(sent) != 1 || sent[0] != *writing.Seen {
		t.Errorf("the voter has sent %v, want %v", sent, *writing.Seen)
	}
}

func TestNothingIsRepublishedByAVoterThatIsBusyOrHasStoppedSigning(t *testing.T) {
	for name, change := range map[string]func(*voter){
		"an entry waits": func(p *voter) {
			p.size++
			p.Applied(p.Last(1))
		},
		"the key is muted": func(p *voter) {
			p.mute()
			p.must(p.Step(p.epoch.Voters.Node(1), Message{Attest: &attest.Message{View: p.view, Statements: p.attested.Statements()}}))
		},
		"it has promised a later view and missed a checkpoint": func(p *voter) {
			p.Promise(1)
			p.store()
			p.attestWithoutVoter()
		},
	} {
		p := newVoter(t, 1, 2)
		p.attestEntry()
		if sent := p.republished(); len(sent) != 1 {
			t.Fatalf("an idle voter has sent %v", sent)
		}
		change(p)
		if sent := p.republished(); len(sent) > 0 {
			t.Errorf("%s, and the voter has sent %v", name, sent)
		}
	}
}
