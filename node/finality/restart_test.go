package finality

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/store"
)

// single is the service of a cluster's only node, with its state.
type single struct {
	*Service
	t        *testing.T
	fsm      *fsm.FSM
	operator sign.Key
	node     sign.Key
	stamp    machine.Stamp
	acted    int
	path     *path // nil: the service is not driven
}

func (s *single) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *single) key() sign.Key {
	k, err := sign.NewKey(rand.Reader)
	s.must(err)
	return k
}

func alone(t *testing.T) *single {
	t.Helper()
	s := &single{t: t, stamp: machine.Stamp(time.Now().UnixMilli())}
	s.found(t.TempDir(), t.TempDir())
	t.Cleanup(func() { s.must(s.Close()) })
	return s
}

// found makes the genesis of a cluster of this node, whose attestation keys and
// state have these folders, and starts its service.
func (s *single) found(keys, state string) {
	s.t.Helper()
	s.operator, s.node = s.key(), s.key()
	attests, err := bftpath.NewAttestKey(rand.Reader, keys)
	s.must(err)
	g := membership.Genesis{V: membership.GenesisVersion, Name: "alone", CreatedAt: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), Nonce: membership.Nonce(fsm.Version, make([]byte, 16)), Params: membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: s.operator.Public().JWK()}},
		Voters:    []membership.Voter{{Node: s.node.Public().PeerID(), Operator: "op", PBFTKey: s.key().Public().X(), AttestKey: attests.X()}}}
	s.must(g.SignBy(s.operator))
	s.begin(g, keys, state, func(string, []byte) {})
}

// begin starts the service of a node whose state is the genesis.
func (s *single) begin(g membership.Genesis, keys, state string, send func(peer string, message []byte)) {
	s.t.Helper()
	var err error
	s.fsm, err = standard.New(nil, nil, 0)
	s.must(err)
	st, err := store.Open(state)
	s.must(err)
	s.t.Cleanup(func() { s.must(st.Close()) })
	s.must(st.Update(func(tx machine.Tx) error { return standard.Init(s.fsm, tx, g) }))
	s.Service, err = Open(Config{Self: s.node.Public().PeerID(), Genesis: g.Hash(), Founded: g, Store: st, FSM: s.fsm, Keys: keys, Logger: slog.New(slog.DiscardHandler),
		Send: send, OnAttested: func() {}, OnContradicted: func(err error) { s.t.Error(err) },
		Insist: func(write func() error) error { return write() }})
	s.must(err)
}

// apply applies an entry; the service has not heard of it yet.
func (s *single) apply(actions ...[]byte) (out fsm.Outcome) {
	s.t.Helper()
	genesis, err := hex.DecodeString(s.cfg.Genesis)
	s.must(err)
	s.stamp++
	p := fsm.Decode(fsm.Entry{Genesis: [32]byte(genesis), Epoch: 1, Stamp: s.stamp, Actions: actions}.Encode())
	s.must(s.cfg.Store.View(func(tx machine.Tx) error { return s.fsm.FindKeys(tx, p) }))
	for i := range p.Len() {
		s.fsm.Verify(p, i)
	}
	apply := func(tx machine.Tx) (err error) {
		out, err = s.fsm.Apply(tx, p)
		return err
	}
	if s.path == nil {
		s.must(s.cfg.Store.Update(apply))
	} else {
		s.must(s.cfg.Store.Stage(func(b *store.Batch) error {
			if err := apply(b); err != nil {
				return err
			}
			return b.Seal(out.Head.Seq, []byte("entry"), nil)
		}))
	}
	for _, a := range out.Answers {
		if a.Refusal != nil {
			s.t.Fatal(a.Refusal)
		}
	}
	return out
}

func (s *single) write() { s.Applied(s.apply()) }

// act applies an entry with one action.
func (s *single) act(key sign.Key, actor string, kind string, body any) fsm.Outcome {
	s.t.Helper()
	return s.apply(s.action(key, actor, kind, body))
}

func (s *single) action(key sign.Key, actor string, kind string, body any) []byte {
	s.t.Helper()
	s.acted++
	id := ulid.MustNew(uint64(s.stamp), bytes.NewReader(fmt.Appendf(nil, "%010d", s.acted)))
	a, err := key.Sign(s.cfg.Genesis, id.String(), kind, actor, body)
	s.must(err)
	text, err := a.Encode()
	s.must(err)
	return text
}

// The state is replaced while an epoch ends, or again: two begin anew at once.
func TestAttestationGoesOnHoweverOftenItBeginsAnew(t *testing.T) {
	s := alone(t)
	for range 50 {
		var wg sync.WaitGroup
		for range 3 {
			wg.Go(func() {
				if err := s.Restart(); err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
		s.write()
		if _, err := s.Await(t.Context(), s.before.Size); err != nil {
			t.Fatal(err)
		}
	}
}

// until waits for a condition on what mu guards.
func (s *single) until(what string, holds func() bool) {
	s.t.Helper()
	for poll, began := time.Tick(time.Millisecond), time.Now(); time.Since(began) < time.Minute; <-poll {
		s.mu.Lock()
		ok := holds()
		s.mu.Unlock()
		if ok {
			return
		}
	}
	s.t.Fatal("waited in vain for ", what)
}

// in runs f in the driver's goroutine.
func (s *single) in(f func(*driver)) {
	s.t.Helper()
	s.must(s.call(func(d *driver) error { f(d); return nil }))
}

// untilDriver waits for a condition on the driver.
func (s *single) untilDriver(what string, holds func(*driver) bool) {
	s.t.Helper()
	for ok, poll, began := false, time.Tick(time.Millisecond), time.Now(); time.Since(began) < time.Minute; <-poll {
		if s.in(func(d *driver) { ok = holds(d) }); ok {
			return
		}
	}
	s.t.Fatal("waited in vain for ", what)
}

// reaches waits until an epoch is being attested.
func (s *single) reaches(epoch uint64) {
	s.t.Helper()
	s.untilDriver(fmt.Sprint("epoch ", epoch), func(d *driver) bool { return d.entered && d.epoch == epoch })
}

// fillDisk makes one kind of change fail.
func (s *single) fillDisk(kind disk.Kind) {
	s.t.Cleanup(func() { disk.Watch(nil) })
	disk.Watch(func(c disk.Change, do func() error) error {
		if c.Kind == kind {
			return syscall.ENOSPC
		}
		return do()
	})
}

func TestAttestationGoesOnWhenThereIsRoomAgain(t *testing.T) {
	for name, c := range map[string]struct {
		fails disk.Kind
		epoch uint64
	}{"signing": {disk.Writes, 1}, "the next journal": {disk.Creates, 2}, "the closing note": {disk.Commits, 2}} {
		t.Run(name, func(t *testing.T) {
			s := alone(t)
			x, err := s.NextKey()
			s.must(err)
			s.Applied(s.act(s.node, s.cfg.Self, string(membership.KindAnnounce), membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, AttestKey: x, AttestProof: s.KeyProof()}))
			entries := []fsm.Outcome{s.apply()}
			if c.epoch == 2 {
				entries = append(entries, s.admit(s.key())...)
			}
			s.fillDisk(c.fails)
			s.Applied(entries...)
			s.untilDriver("the failure", func(d *driver) bool { return !d.retryAt.IsZero() })
			if left, _ := filepath.Glob(filepath.Join(s.cfg.Keys, "*.new")); len(left) > 0 {
				t.Errorf("%v take space", left)
			}
			disk.Watch(nil)
			s.untilDriver("a journal", func(d *driver) bool { return d.entered && d.journal != nil && d.epoch == c.epoch })
			s.until("the signature", func() bool { return s.attested != nil && s.attested.Head == s.before })
		})
	}
}

func TestACopiedKeyStaysMuteThoughItsJournalCouldNotNoteThat(t *testing.T) {
	s := alone(t)
	// If the disk were full before its first signature, the node would follow without its key, and have none to mute.
	_, err := s.Await(t.Context(), s.before.Size)
	s.must(err)
	twin, keys := &single{t: t, node: s.node, stamp: s.stamp + 1000}, t.TempDir()
	s.must(os.CopyFS(keys, os.DirFS(s.cfg.Keys)))
	twin.begin(s.cfg.Founded, keys, t.TempDir(), func(string, []byte) {})
	twin.write()
	signed, err := twin.Await(t.Context(), twin.before.Size)
	s.must(errors.Join(err, twin.Close()))

	s.fillDisk(disk.Writes)
	s.must(s.Deliver(s.cfg.Self, attest.Message{View: signed.View, Statements: signed.Statements()}.Encode()))
	s.untilDriver("the copy to be noticed", func(d *driver) bool { return d.muted != "" })
	s.must(s.Restart())
	disk.Watch(nil)
	for _, remembers := range []string{"the service", "the journal"} {
		s.must(s.Restart())
		s.write()
		s.in(func(*driver) {}) // twice: the driver has then done all that the entry asks for
		s.in(func(*driver) {})
		if s.Size() >= signed.Head.Size {
			t.Fatalf("%s forgot: two logs are signed", remembers)
		}
		s.in(func(d *driver) { d.muted = ""; s.must(d.closeJournal()) })
	}
}

// An epoch begins from the state, which may be ahead of what the service has heard.
func TestTheEndOfTheEpochBeforeDoesNotEndThisOne(t *testing.T) {
	s := alone(t)
	s.Applied(fsm.Outcome{Checkpoint: machine.Checkpoint{Size: s.base.Size, Root: s.base.Root}, Records: []fsm.Record{{Type: machine.EpochEvent}}})
	s.write()
	if s.closing.Size > 0 {
		t.Errorf("the epoch is to end at %s", s.closing)
	}
}

// The voters change faster than they sign: each epoch's key is still needed.
func TestAKeyStaysUntilItsEpochIsClosed(t *testing.T) {
	s := alone(t)
	self := s.node.Public().PeerID()
	var outcomes []fsm.Outcome
	var named []string
	other := s.key()
	for epoch := range 3 {
		x, err := s.NextKey()
		s.must(err)
		named = append(named, x)
		outcomes = append(outcomes, s.act(s.node, self, string(membership.KindAnnounce), membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, AttestKey: x, AttestProof: s.KeyProof()}))
		if id := other.Public().PeerID(); epoch == 1 {
			outcomes = append(outcomes, s.act(s.operator, "op", string(membership.KindRemove), membership.Remove{Node: id}))
			other = s.key()
			continue
		}
		outcomes = append(outcomes, s.admit(other)...)
	}
	later, err := bftpath.NewAttestKey(rand.Reader, s.cfg.Keys) // named in an entry that this node has yet to apply
	s.must(err)
	named = append(named, later.X())
	s.Applied(outcomes...)
	s.reaches(2)
	keys, err := bftpath.AttestKeys(s.cfg.Keys)
	s.must(err)
	for i, x := range named {
		if !slices.Contains(keys, x) {
			t.Errorf("the key for epoch %d is gone", i+2)
		}
	}
	if len(keys) != len(named) {
		t.Errorf("%d keys are left, want %d", len(keys), len(named))
	}
}

// admit applies the entries that make a node a voter. It never signs anything.
func (s *single) admit(node sign.Key) []fsm.Outcome {
	invited, id := s.key(), node.Public().PeerID()
	inv := membership.Invitation{Genesis: s.cfg.Genesis, Seed: base64.RawURLEncoding.EncodeToString(invited.Seed()), Role: membership.RoleVoter}
	body, err := inv.Join(node.Public(), s.key().Public(), s.key().Public().X(), []string{"/ip4/127.0.0.1/tcp/2"})
	s.must(err)
	return []fsm.Outcome{
		s.act(s.operator, "op", string(membership.KindInvite), membership.Invite{Key: invited.Public().X(), Role: membership.RoleVoter, ExpiresInMS: 60_000}),
		s.act(node, id, string(membership.KindJoin), body), s.act(node, id, string(membership.KindReady), membership.Ready{}),
	}
}
