package bftpath

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/pbft"
)

func TestAnErasedAttestationKeyLeavesNothingToSignWith(t *testing.T) {
	dir := t.TempDir()
	key, err := NewAttestKey(rand.Reader, dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := EraseAttestKey(dir, key.X()); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left in the folder: %v, %v", left, err)
	}
	if _, err := OpenKeyJournal(dir, key.X(), nil); err == nil {
		t.Error("got a journal for the erased key, want an error")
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
