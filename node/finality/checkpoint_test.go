package finality

import (
	"bytes"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// warnings collects a service's log.
type warnings struct {
	mu   sync.Mutex
	text strings.Builder
}

func (w *warnings) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.Write(b)
}

func (w *warnings) has(text string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Contains(w.text.String(), text)
}

// reopenMute starts the service again without its attestation keys. Like a node whose
// quorum is gone, it gets no new checkpoint.
func (s *single) reopenMute() *warnings {
	s.t.Helper()
	s.must(s.Close())
	log, cfg := &warnings{}, s.cfg
	cfg.Keys, cfg.Logger = s.t.TempDir(), slog.New(slog.NewTextHandler(log, nil))
	var err error
	s.Service, err = Open(cfg)
	s.must(err)
	return log
}

// signed applies an entry and waits for its checkpoint.
func (s *single) signed() *Attested {
	s.t.Helper()
	s.write()
	a, err := s.Await(s.t.Context(), s.now().Size)
	s.must(err)
	return a
}

func (s *single) read(name string) []byte {
	s.t.Helper()
	text, err := os.ReadFile(s.file(name))
	s.must(err)
	return text
}

func (s *single) put(name string, text []byte) {
	s.t.Helper()
	s.must(os.WriteFile(s.file(name), text, 0o600))
}

// proves checks that the node proves its last leaf under a checkpoint, from the genesis.
func (s *single) proves(want *Attested) {
	s.t.Helper()
	p, err := s.Prove("", want.Head.Size-1, "")
	s.must(err)
	p.Links, err = s.Links(1)
	s.must(err)
	trust, err := proof.NewTrust(s.cfg.Founded)
	s.must(err)
	_, err = trust.Check(p)
	s.must(err)
	if p.Leaf.Note != want.Note() {
		s.t.Errorf("proved under\n%swant\n%s", p.Leaf.Note, want.Note())
	}
}

func TestWhatANodeCouldProveItProvesAfterARestart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		synced, latest string // what the files hold at the restart
		want           string
	}{
		"a clean stop":                        {"as left", "as left", "new"},
		"a clean stop, then a power cut":      {"as left", "old", "new"},
		"kill -9":                             {"old", "new", "new"},
		"a power cut that tears the latest":   {"old", "torn", "old"},
		"a power cut that empties the latest": {"old", "empty", "old"},
		"damage to the synced file":           {"torn", "new", "new"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := alone(t)
			signed := map[string]*Attested{"old": s.signed()}
			s.flush()
			texts := map[string][]byte{"old": s.read(syncedFile), "empty": {}}
			signed["new"] = s.signed()
			texts["new"] = s.read(latestFile) // as soon as anybody knows of the checkpoint
			texts["torn"] = texts["new"][:len(texts["new"])-20]
			s.must(s.Close())
			for file, holds := range map[string]string{syncedFile: c.synced, latestFile: c.latest} {
				if text, changed := texts[holds]; changed {
					s.put(file, text)
				}
			}
			log := s.reopenMute()
			s.proves(signed[c.want])
			if got, want := log.has("checkpoint is ignored"), c.synced == "torn" || c.want == "old"; got != want {
				t.Errorf("warned: %v, want %v", got, want)
			}
			s.must(s.Close())
			s.must(os.Remove(s.file(latestFile)))
			s.reopenMute() // the synced file has been brought up to date
			s.proves(signed[c.want])
		})
	}
}

func TestARunningNodeSyncsItsCheckpointAtIntervals(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := alone(t)
		go s.Run(t.Context())
		want := s.signed().Note()
		time.Sleep(flushEvery)
		synctest.Wait()
		if got := string(s.read(syncedFile)); got != want {
			t.Errorf("the synced file holds\n%swant\n%s", got, want)
		}
	})
}

// Without the closing notes of all earlier epochs, no verifier could be led to its voters.
func TestACheckpointOfAnEpochThatTheNodeHasNotReachedIsRefused(t *testing.T) {
	t.Parallel()
	s := alone(t)
	s.signed()
	s.must(s.Close())
	if _, err := s.readCheckpoint(syncedFile, 0); err == nil || !strings.Contains(err.Error(), "not reached") {
		t.Errorf("got %v, want an error about the epoch", err)
	}
}

func TestAShorterCheckpointOverwritesALongerOneAndALowerOneDoesNot(t *testing.T) {
	t.Parallel()
	s := alone(t)
	lower := s.signed()
	s.put(latestFile, bytes.Repeat([]byte("x"), 4096))
	want := s.signed()
	s.grow(lower) // as when attestation begins anew
	s.must(s.Close())
	s.must(os.Remove(s.file(syncedFile)))
	s.reopenMute()
	s.proves(want)
}

func TestACheckpointThatIsNotThisLogsIsIgnoredWithAWarning(t *testing.T) {
	t.Parallel()
	s := alone(t)
	twin := s.twin()
	s.write()
	forked, ahead := twin.signed(), twin.signed()
	foreign := alone(t).signed()
	s.must(s.Close())
	for name, a := range map[string]*Attested{"of another log": forked, "ahead of the log": ahead, "of another cluster": foreign} {
		s.put(syncedFile, []byte(a.Note()))
		s.put(latestFile, []byte(a.Note()))
		if log := s.reopenMute(); s.Attested() != nil || !log.has("checkpoint is ignored") {
			t.Errorf("a checkpoint %s: attested %v, warned %v", name, s.Attested(), log.has("checkpoint is ignored"))
		}
	}
}

// twin is a copy of a node that has only the genesis. It writes another log.
func (s *single) twin() *single {
	twin, keys := &single{t: s.t, node: s.node, stamp: s.stamp + 1000}, s.t.TempDir()
	s.must(s.Close())
	s.must(os.CopyFS(keys, os.DirFS(s.cfg.Keys)))
	var err error
	s.Service, err = Open(s.cfg)
	s.must(err)
	twin.begin(s.cfg.Founded, keys, s.t.TempDir(), func(string, []byte) {})
	s.t.Cleanup(func() { s.must(twin.Close()) })
	return twin
}

func TestAnyChangedByteOfAStoredCheckpointIsNoticed(t *testing.T) {
	t.Parallel()
	s := alone(t)
	note := []byte(s.signed().Note())
	s.must(s.Close())
	for at := 0; at < len(note); at += testmode.Size(5, 1) {
		note[at] ^= 1
		s.put(latestFile, note)
		if _, err := s.readCheckpoint(latestFile, 1); err == nil {
			t.Errorf("accepted with byte %d changed", at)
		}
		note[at] ^= 1
	}
}

// The node stops after the last checkpoint of an epoch, before it has moved on.
func TestARestoredCheckpointThatEndsAnEpochOpensTheNext(t *testing.T) {
	t.Parallel()
	s := alone(t)
	s.Applied(s.admit(s.key())...)
	s.reaches(2)
	closing := s.Attested()
	s.must(s.cfg.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Delete(noteKey(1)) }))
	s.reopenMute()
	s.reaches(2)
	s.proves(closing)
}

func TestOfTwoCheckpointsOfOneSizeThatOfTheLaterEpochIsKept(t *testing.T) {
	t.Parallel()
	at := func(size, epoch uint64) *Attested {
		return &Attested{Certificate: &attest.Certificate{Statement: attest.Statement{View: attest.View{Epoch: epoch}, Head: attest.Head{Size: size}}}}
	}
	if !at(7, 2).supersedes(at(7, 1)) || at(7, 1).supersedes(at(7, 2)) || at(6, 2).supersedes(at(7, 1)) {
		t.Error("want checkpoints ordered by size, then by epoch")
	}
}
