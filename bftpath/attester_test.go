package bftpath

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"
	"github.com/transparency-dev/merkle/testonly"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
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
	proof := &attest.Certificate{Statement: said(attest.Seen, 7).Statement, Votes: []attest.Vote{{Voter: 0}, {Voter: 1}}}
	later := attest.View{Epoch: 2, Generation: 1}
	claim := signing.ClaimOf(proof, attest.Head{})
	want := views.Journal{Muted: true, Report: &views.Report{View: later, Highest: claim, Certificate: proof},
		Start: &views.Start{View: later, Base: claim, Certificate: proof, Reports: []views.Report{{View: later, Highest: claim}}}}
	j, err := OpenKeyJournal(dir, key.X(), nil)
	if err != nil {
		t.Fatal(err)
	}
	err = j.Store(want)
	for size := uint64(1); size < 9 && err == nil; size++ {
		want.Seen, want.Final, want.Proof = new(said(attest.Seen, size)), new(said(attest.Final, size)), proof
		err = j.Store(views.Journal{Seen: want.Seen, Final: want.Final, Proof: proof})
		if size == 5 {
			j.used = compactFrom
		}
	}
	if err := errors.Join(err, j.Close()); err != nil {
		t.Fatal(err)
	}
	if j, err = OpenKeyJournal(dir, key.X(), nil); err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	if got := j.State(); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	if signature := j.Sign(nil); !ed25519.Verify(key.Bytes(), nil, signature[:]) {
		t.Error("another key")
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
		if _, err := OpenKeyJournal(dir, key.X(), nil); !errors.Is(err, ErrJournalCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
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
	if _, err := OpenKeyJournal(dir, b.Public().X(), nil); err == nil || !strings.Contains(err.Error(), ErrJournalCorrupt.Error()) {
		t.Errorf("another key's journal is taken: %v", err)
	}
}

func TestOnlyALackOfResourcesIsWorthAnotherAttempt(t *testing.T) {
	for cause, want := range map[error]bool{syscall.ENOSPC: true, syscall.ENOMEM: true, syscall.EMFILE: true, syscall.ENFILE: true, syscall.EIO: false, ErrJournalCorrupt: false} {
		if got := Transient(fmt.Errorf("journal: %w", cause)); got != want {
			t.Errorf("%v: %v", cause, got)
		}
	}
}
