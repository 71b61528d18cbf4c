package bftpath

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

const attestGenesis = "7c22ad1ea7f06c50f577116a68a0b89a233a4b1abf0d297b4be1321e53aea121"

// leaves is a decision log with a leaf an entry, shared by honest nodes.
type leaves struct {
	mu   sync.Mutex
	tree *testonly.Tree
}

func newLeaves() *leaves {
	l := &leaves{tree: testonly.New(rfc6962.DefaultHasher)}
	l.tree.AppendData([]byte("genesis"))
	return l
}

func (l *leaves) append(leaf string) attest.Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tree.AppendData([]byte(leaf))
	return attest.Entry{Seq: l.tree.Size() - 1, Head: attest.Head{Size: l.tree.Size(), Root: pbft.Digest(l.tree.Hash())}}
}

func (l *leaves) Root(size uint64) (pbft.Digest, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if size == 0 || size > l.tree.Size() {
		return pbft.Digest{}, false
	}
	return pbft.Digest(l.tree.HashAt(size)), true
}

func (l *leaves) Consistency(uint64, uint64) ([]pbft.Digest, bool) { return nil, false }

// attesters is a cluster of them, each with a folder of its own.
type attesters struct {
	t        *testing.T
	dirs     []string
	keys     []string
	voters   *attest.Voters
	log      *leaves
	mu       sync.Mutex
	running  map[string]*Attester
	attested map[string]uint64
	changed  *sync.Cond
}

func newAttesters(t *testing.T, n int) *attesters {
	c := &attesters{t: t, log: newLeaves(), running: map[string]*Attester{}, attested: map[string]uint64{}}
	c.changed = sync.NewCond(&c.mu)
	committee := machine.Committee{Epoch: 1}
	for i := range n {
		dir := t.TempDir()
		key, err := NewAttestKey(rand.Reader, dir)
		if err != nil {
			t.Fatal(err)
		}
		c.dirs, c.keys = append(c.dirs, dir), append(c.keys, key.X())
		committee.Members = append(committee.Members, machine.Member{Node: fmt.Sprint("node", i), Key: [32]byte(key.Bytes())})
	}
	prepared, err := pbft.NewCommittee(committee)
	if err != nil {
		t.Fatal(err)
	}
	c.voters = attest.NewVoters(attestGenesis, prepared)
	return c
}

func (c *attesters) start(i int) *Attester {
	c.t.Helper()
	self := c.voters.Node(i)
	root, _ := c.log.Root(1)
	a, err := NewAttester(AttesterConfig{
		Self: self, View: attest.View{Epoch: 1}, Voters: c.voters, Base: attest.Entry{Head: attest.Head{Size: 1, Root: root}}, Log: c.log,
		Journals: c.dirs[i], Key: c.keys[i],
		Send: func(peer string, message []byte) {
			c.mu.Lock()
			to := c.running[peer]
			c.mu.Unlock()
			if to != nil {
				m, err := attest.Decode(message)
				if err != nil {
					c.t.Error(err)
				}
				to.Deliver(self, m)
			}
		},
		OnAttested: func(cert *attest.Certificate) {
			c.mu.Lock()
			c.attested[self] = cert.Head.Size
			c.mu.Unlock()
			c.changed.Broadcast()
		},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.mu.Lock()
	c.running[self] = a
	c.attested[self] = 0
	c.mu.Unlock()
	return a
}

func (c *attesters) stop(i int) {
	c.mu.Lock()
	a := c.running[c.voters.Node(i)]
	delete(c.running, c.voters.Node(i))
	c.mu.Unlock()
	if err := a.Close(); err != nil {
		c.t.Error(err)
	}
}

func (c *attesters) apply(leaf string) {
	end := c.log.append(leaf)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.running {
		a.Applied(end)
	}
}

// await waits until these nodes have the whole log attested.
func (c *attesters) await(nodes ...int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	size := c.log.tree.Size()
	for slices.ContainsFunc(nodes, func(i int) bool { return c.attested[c.voters.Node(i)] < size }) {
		c.changed.Wait()
	}
}

func TestAttestersSurviveRestartsOfAll(t *testing.T) {
	c := newAttesters(t, 4)
	for i := range 4 {
		c.start(i)
	}
	for i := range 200 {
		c.apply(fmt.Sprint("entry ", i))
	}
	c.await(0, 1, 2, 3)
	for i := range 4 {
		c.stop(i)
	}
	for i := range 3 {
		c.start(i).Applied(attest.Entry{Seq: 200, Head: c.head()})
	}
	c.await(0, 1, 2)
	c.apply("one more")
	c.await(0, 1, 2)
	for i := range 3 {
		c.stop(i)
	}
}

// The leader gives one voter no entries any more. Its reads wait for what the others
// have signed; one silent voter cannot hide that, two leave it without an answer.
func TestAStarvedVoterLearnsHowFarTheLogIs(t *testing.T) {
	c := newAttesters(t, 4)
	for i := range 4 {
		c.start(i)
	}
	c.apply("for all")
	c.await(0, 1, 2, 3)
	later := c.log.append("not for the last")
	for i := range 3 {
		c.running[c.voters.Node(i)].Applied(later)
	}
	c.await(0, 1, 2)
	starved := c.running[c.voters.Node(3)]
	c.stop(0)
	if size, err := starved.Fresh(t.Context()); err != nil || size != later.Head.Size {
		t.Errorf("%d leaves are certified, it hears of %d, %v", later.Head.Size, size, err)
	}
	c.stop(1)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if size, err := starved.Fresh(ctx); err == nil {
		t.Errorf("one voter's word is enough: %d leaves", size)
	}
	c.stop(2)
	c.stop(3)
}

func (c *attesters) head() attest.Head {
	size := c.log.tree.Size()
	root, _ := c.log.Root(size)
	return attest.Head{Size: size, Root: root}
}

func TestAnAttestationKeyLivesInItsJournalOnly(t *testing.T) {
	c := newAttesters(t, 4)
	for i := range 4 {
		c.start(i)
	}
	c.apply("one")
	c.await(0, 1, 2, 3)
	c.stop(3)
	if err := EraseAttestKey(c.dirs[3], c.keys[3]); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(c.dirs[3]); err != nil || len(left) > 0 {
		t.Errorf("left in the folder: %v, %v", left, err)
	}
	mute := c.start(3)
	mute.Applied(attest.Entry{Seq: 1, Head: c.head()})
	c.apply("two")
	c.await(0, 1, 2)
	if s := mute.Stats(); s.Signed > 0 {
		t.Errorf("a node without a key signed %d statements", s.Signed)
	}
	for i := range 4 {
		c.stop(i)
	}
}

func TestAJournalKeepsWhatCounts(t *testing.T) {
	dir := t.TempDir()
	key, err := NewAttestKey(rand.Reader, dir)
	if err != nil {
		t.Fatal(err)
	}
	if keys, err := AttestKeys(dir); err != nil || !slices.Equal(keys, []string{key.X()}) {
		t.Errorf("keys: %v, %v", keys, err)
	}
	view := attest.View{Epoch: 2}
	said := func(kind attest.Kind, size uint64) attest.Signed {
		return attest.Signed{Statement: attest.Statement{View: view, Kind: kind, Head: attest.Head{Size: size, Root: pbft.Digest{byte(size)}}}, Voter: 1}
	}
	proof := []attest.Signed{said(attest.Seen, 7), said(attest.Seen, 7)}
	j, _, err := openAttestJournal(dir, key.X(), view)
	if err != nil {
		t.Fatal(err)
	}
	for size := uint64(1); size < 9; size++ {
		if err := j.store([]attest.Signed{said(attest.Final, size), said(attest.Seen, size)}, proof); err != nil {
			t.Fatal(err)
		}
		if size == 5 {
			j.used = compactFrom
		}
	}
	check := func(muted bool) {
		t.Helper()
		again, r, err := openAttestJournal(dir, key.X(), view)
		if err != nil {
			t.Fatal(err)
		}
		defer again.close()
		if r.Seen == nil || *r.Seen != said(attest.Seen, 8) || r.Final == nil || *r.Final != said(attest.Final, 8) || !slices.Equal(r.Proof, proof) || r.Muted != muted {
			t.Errorf("%+v", r)
		}
		if !again.key.Public().(ed25519.PublicKey).Equal(key.Bytes()) {
			t.Error("another key")
		}
	}
	if err := j.close(); err != nil {
		t.Fatal(err)
	}
	check(false)
	if j, _, err = openAttestJournal(dir, key.X(), view); err != nil {
		t.Fatal(err)
	}
	if err := j.mute(); err != nil {
		t.Fatal(err)
	}
	if err := j.close(); err != nil {
		t.Fatal(err)
	}
	check(true)
	if j, r, err := openAttestJournal(dir, key.X(), attest.View{Epoch: 3}); err != nil || r.Seen != nil || r.Final != nil {
		t.Errorf("in another view: %+v, %v", r, err)
	} else if err := j.close(); err != nil {
		t.Error(err)
	}
}

func TestAJournalWithAnotherKeyIsCorrupt(t *testing.T) {
	other, err := sign.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for name, seed := range map[string][]byte{"another key": other.Seed(), "half a key": other.Seed()[:16]} {
		dir := t.TempDir()
		key, err := NewAttestKey(rand.Reader, dir)
		if err != nil {
			t.Fatal(err)
		}
		j, _, err := openJournal(keyPath(dir, key.X()), [32]byte(key.Bytes()), false)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(j.append([]item{{itemSeed, seed}}), j.close()); err != nil {
			t.Fatal(err)
		}
		if _, _, err := openAttestJournal(dir, key.X(), attest.View{Epoch: 1}); !errors.Is(err, ErrJournalCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWhyNothingMoreIsAttestedIsNamedRightly(t *testing.T) {
	c := newAttesters(t, 4)
	a := c.start(0)
	c.stop(0) // the test drives it
	var told strings.Builder
	a.log = slog.New(slog.NewTextHandler(&told, nil))
	var err error
	if a.journal, _, err = openAttestJournal(c.dirs[0], c.keys[0], a.cfg.View); err != nil {
		t.Fatal(err)
	}
	never := attest.Ready{Sign: []attest.Statement{{View: a.cfg.View, Kind: attest.Seen, Head: c.head()}}}
	if a.sign(never) || !strings.Contains(told.String(), `err="engine: `) {
		t.Errorf("a statement that the engine did not ask for: %s", &told)
	}
	told.Reset()
	if err := a.journal.close(); err != nil {
		t.Fatal(err)
	}
	if a.sign(never) || !strings.Contains(told.String(), `err="journal: `) {
		t.Errorf("a journal that is closed: %s", &told)
	}
}

func TestTheNameOfAKeyIsThatOfItsJournal(t *testing.T) {
	dir := t.TempDir()
	a, err := NewAttestKey(rand.Reader, dir)
	if err != nil {
		t.Fatal(err)
	}
	b, err := sign.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(keyPath(dir, a.X()), keyPath(dir, b.Public().X())); err != nil {
		t.Fatal(err)
	}
	if _, _, err := openAttestJournal(dir, b.Public().X(), attest.View{}); err == nil || !strings.Contains(err.Error(), ErrJournalCorrupt.Error()) {
		t.Errorf("another key's journal is taken: %v", err)
	}
}

func TestWhatOnePeerSendsWaitsInBounds(t *testing.T) {
	c := newAttesters(t, 4)
	view := attest.View{Epoch: 1}
	much := attest.Message{View: view, Ask: true, Statements: make([]attest.Signed, attest.MaxStatements)}
	for peer, want := range map[string]int{c.voters.Node(1): maxWaiting, "an observer": 0} {
		a := &Attester{cfg: AttesterConfig{Voters: c.voters, View: view}, queued: map[string]int{}, worker: newWorker[AttestStats]()}
		for range 300 {
			a.Deliver(peer, much)
		}
		a.Deliver(peer, attest.Message{View: attest.View{Epoch: 1, Generation: 7}, Ask: true})
		waiting := 0
		for _, p := range a.inbox {
			waiting += 1 + len(p.message.Statements)
			if p.message.View != view {
				t.Errorf("a message of %s waits", p.message.View)
			}
		}
		if waiting > want || want > 0 && waiting == 0 {
			t.Errorf("%s has %d waiting", peer, waiting)
		}
		if a.Deliver(c.voters.Node(2), attest.Message{View: view, Ask: true}); len(a.inbox) == 0 || a.inbox[len(a.inbox)-1].peer != c.voters.Node(2) {
			t.Error("another voter is shut out")
		}
	}
}

func TestAVoterThatAsksOftenIsAnsweredOnce(t *testing.T) {
	c := newAttesters(t, 4)
	root, _ := c.log.Root(1)
	var answers []attest.Message
	a, err := NewAttester(AttesterConfig{Self: "an observer", View: attest.View{Epoch: 1}, Voters: c.voters, Base: attest.Entry{Head: attest.Head{Size: 1, Root: root}}, Log: c.log,
		Send: func(_ string, message []byte) {
			if m, err := attest.Decode(message); err != nil {
				t.Error(err)
			} else if m.Told {
				answers = append(answers, m)
			}
		}})
	if err != nil {
		t.Fatal(err)
	}
	if err := a.Close(); err != nil { // the test drives it
		t.Fatal(err)
	}
	for i := range uint64(200) {
		a.inbox = append(a.inbox, parcel{1, c.voters.Node(1), attest.Message{View: attest.View{Epoch: 1}, Ask: true, Question: i}})
	}
	a.inbox = append(a.inbox, parcel{1, c.voters.Node(1), attest.Message{View: attest.View{Epoch: 1}, Ask: true}}) // a repetition, which asks no question
	a.work()
	a.pump()
	if len(answers) != 1 || answers[0].Question != 199 {
		t.Errorf("%d answers: %+v", len(answers), answers)
	}
}

func TestOnlyALackOfResourcesIsWorthAnotherAttempt(t *testing.T) {
	for cause, want := range map[error]bool{syscall.ENOSPC: true, syscall.ENOMEM: true, syscall.EMFILE: true, syscall.ENFILE: true, syscall.EIO: false, ErrJournalCorrupt: false} {
		told := false
		a := &Attester{cfg: AttesterConfig{OnExhausted: func(error) { told = true }}}
		if got := a.exhausted(fmt.Errorf("journal: %w", cause)); got != want || told != want {
			t.Errorf("%v: %v, told %v", cause, got, told)
		}
	}
}
