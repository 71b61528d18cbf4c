package bftpath

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/rules/views/signing"
	"github.com/deliberd/deliberd/internal/sys/disk/disktest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

// keyLife is an attestation key from its making to its end, as far as a crash lets it come.
type keyLife struct {
	dir    string
	seed   []byte // once the key has been handed out
	public sign.PublicKey
	known  bool             // it may be named in the log
	stored [2]attest.Signed // the last seen and final that may have been sent
	trying [2]attest.Signed // the last ones that may have reached the disk
	muted  bool
	ending bool // it may be erased
	erased bool
}

// live makes a key, signs with it through restarts and a rewriting, silences it
// if it is to be mute, and erases it. The first error ends it.
func (k *keyLife) live(log *leaves, mute bool) error {
	random := &tee{}
	public, err := NewAttestKey(random, k.dir)
	if k.seed = random.read; err != nil {
		return err
	}
	k.public, k.known = public, true
	for range 2 {
		j, err := OpenKeyJournal(k.dir, public.X(), nil)
		if err != nil {
			return err
		}
		if !j.State().Muted {
			err = k.sign(j, log)
		}
		if err == nil && mute {
			err = j.Store(views.Journal{Muted: true})
			k.muted = err == nil
		}
		if err = errors.Join(err, j.Close()); err != nil {
			return err
		}
	}
	k.ending = true
	err = EraseAttestKey(k.dir, public.X())
	k.erased = err == nil
	return err
}

func (k *keyLife) sign(j *KeyJournal, log *leaves) error {
	for i := range 2 {
		if i == 1 {
			j.used = compactFrom
		}
		end := log.append("honest")
		for at, kind := range []attest.Kind{attest.Seen, attest.Final} {
			k.trying[at] = attest.Signed{Statement: attest.Statement{View: attest.View{Epoch: 1}, Kind: kind, Head: end.Head}}
		}
		seen, final := k.trying[0], k.trying[1]
		proof := &attest.Certificate{Statement: seen.Statement, Votes: []attest.Vote{{}}}
		report := &views.Report{View: attest.View{Epoch: 1, Generation: end.Seq}, Highest: signing.ClaimOf(proof, attest.Head{}), Certificate: proof}
		if err := j.Store(views.Journal{Seen: &seen, Final: &final, Proof: proof, Report: report}); err != nil {
			return err
		}
		k.stored = k.trying
	}
	return nil
}

// tee remembers what was read: the seed of a key.
type tee struct{ read []byte }

func (t *tee) Read(b []byte) (int, error) {
	n, err := rand.Read(b)
	t.read = append(t.read, b[:n]...)
	return n, err
}

// A crash comes at every change of the disk in a key's life, and takes away what
// it can. Whatever may have been sent is still known, or the key cannot sign.
func TestACrashAtAnyWriteLosesNothingThatAKeyHasSigned(t *testing.T) {
	for i, loss := range disktest.Losses {
		for j, then := range []string{"signs on", "stays mute", "is erased unopened"} {
			step := testmode.Size(9, 1)
			crashes := (3*i + j) % step // the nine cases of the short form crash at each change once
			for crashed := true; crashed; crashes += step {
				d := disktest.New(t)
				d.CrashAfter(crashes)
				k := &keyLife{dir: filepath.Join(d.Dir(), "attest")}
				log := newLeaves()
				err := k.live(log, then == "stays mute")
				if crashed = d.Crashed(); crashed != (err != nil) {
					t.Fatalf("%s at change %d: %v", loss, crashes, err)
				}
				d.Restart(loss)
				if !t.Run("", func(t *testing.T) { k.check(t, log, then == "is erased unopened") }) {
					t.Fatalf("%s in place of change %d, and the key %s", loss, crashes, then)
				}
			}
			if crashes < 30 {
				t.Errorf("%d changes are too few for a key's life", crashes)
			}
		}
	}
}

// check holds what the disk has after a crash against what the key has done, and
// then erases the key: at once if nothing needs it any more.
func (k *keyLife) check(t *testing.T, log *leaves, unneeded bool) {
	if !k.known {
		return
	}
	if !k.erased && !unneeded {
		j, err := OpenKeyJournal(k.dir, k.public.X(), nil)
		if err == nil {
			before := j.State()
			k.compare(t, before)
			k.signNoOtherLog(t, attest.Restored{Seen: before.Seen, Final: before.Final, Muted: before.Muted}, log)
			err = j.Close()
		}
		if err != nil && !k.ending {
			t.Errorf("the key is lost: %v", err)
		}
	}
	left, err := AttestKeys(k.dir)
	for _, x := range left {
		err = errors.Join(err, EraseAttestKey(k.dir, x))
	}
	if err != nil {
		t.Error(err)
	}
	_ = filepath.WalkDir(k.dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		if text, err := os.ReadFile(path); err != nil || bytes.Contains(text, k.seed) {
			t.Errorf("the key has been erased, and %s still has it (%v)", e.Name(), err)
		}
		return nil
	})
}

// compare checks that the journal knows all that may have been sent.
func (k *keyLife) compare(t *testing.T, before views.Journal) {
	for at, found := range []*attest.Signed{before.Seen, before.Final} {
		var last attest.Signed
		if found != nil {
			last = *found
		}
		if last != k.stored[at] && last != k.trying[at] {
			t.Errorf("signed and stored was %+v, the journal knows %+v", k.stored[at], last)
		}
	}
	if before.Final != nil && before.Proof == nil {
		t.Error("a final has lost what it rests on")
	}
	if sent := k.stored[0].Head.Size; sent > 0 && (before.Report == nil || before.Report.Certificate.Head.Size < sent) {
		t.Errorf("a promise is lost: %+v", before.Report)
	}
	if k.muted && !before.Muted {
		t.Error("a key that signs nothing more may sign again")
	}
}

// signNoOtherLog has the key go on in its log, and in another one.
func (k *keyLife) signNoOtherLog(t *testing.T, before attest.Restored, log *leaves) {
	forged := newLeaves()
	for range log.tree.Size() {
		forged.append("forged")
	}
	log.append("one more")
	if signed := k.signs(t, before, log); signed == before.Muted {
		t.Errorf("in its own log it signs: %v, it is mute: %v", signed, before.Muted)
	}
	if k.stored[0].Head.Size > 0 && k.signs(t, before, forged) {
		t.Error("it signs a second log")
	}
}

// signs reports whether the only voter of a cluster signs anything in a log.
func (k *keyLife) signs(t *testing.T, before attest.Restored, log *leaves) bool {
	committee, err := pbft.NewCommittee(machine.Committee{Epoch: 1, Members: []machine.Member{{Node: "node", Key: [32]byte(k.public.Bytes())}}})
	if err != nil {
		t.Fatal(err)
	}
	root, _ := log.Root(1)
	e, err := attest.New(attest.Config{View: attest.View{Epoch: 1}, Voters: attest.NewVoters(attestGenesis, committee), Base: attest.Entry{Head: attest.Head{Size: 1, Root: root}}, Log: log, Restored: before})
	if err != nil {
		t.Fatal(err)
	}
	size := log.tree.Size()
	root, _ = log.Root(size)
	e.Applied(attest.Entry{Seq: size - 1, Head: attest.Head{Size: size, Root: root}})
	for range 100 {
		e.Tick()
	}
	return len(e.Ready().Sign) > 0
}
