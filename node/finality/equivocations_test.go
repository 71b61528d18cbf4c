package finality

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/attest"
)

// forks has a node and its twin sign different logs, and returns proofs of that.
func (s *single) forks(n int) (proofs []attest.Guilt) {
	twin := s.twin()
	for range n {
		own, other := s.signed(), twin.signed()
		proofs = append(proofs, attest.Guilt{Smaller: other.Statements()[0], Larger: own.Statements()[0], Root: own.Head.Root})
	}
	return proofs
}

// holds checks that a node lists exactly one proof, against itself.
func (s *single) holds(want attest.Guilt) {
	s.t.Helper()
	if got := s.Guilt(); len(got) != 1 || got[0].NodeID != s.cfg.Self || !reflect.DeepEqual(*got[0].Logs, want) {
		s.t.Errorf("got proofs %+v, want only %+v", got, want)
	}
}

func TestTheFirstProofAgainstAVoterIsOnDiskAtOnceAndSurvivesRestarts(t *testing.T) {
	t.Parallel()
	s := alone(t)
	proofs := s.forks(2)
	s.convict(s.cfg.Self, proofs[0])
	stored := s.read(equivocationsFile)
	for range 2 {
		s.convict(s.cfg.Self, proofs[1])
		s.holds(proofs[0])
		s.reopenMute()
	}
	s.holds(proofs[0])
	if now := s.read(equivocationsFile); !bytes.Equal(now, stored) {
		t.Errorf("the file has changed from\n%sto\n%s", stored, now)
	}
}

func TestProofsAreKeptForEachVoterAndEpoch(t *testing.T) {
	t.Parallel()
	var e equivocations
	var later attest.Guilt
	later.Smaller.View.Epoch = 2
	if !e.add("a", attest.Guilt{}) || !e.add("b", attest.Guilt{}) || !e.add("a", later) {
		t.Errorf("kept %d proofs, want 3", len(e.verified))
	}
}

func TestADamagedProofIsIgnoredAndTheOthersStay(t *testing.T) {
	t.Parallel()
	s := alone(t)
	good := s.forks(1)[0]
	forged := good
	forged.Smaller.Signature[0] ^= 1
	for name, damaged := range map[string][]byte{"a signature": lineOf(t, forged), "the syntax": lineOf(t, good)[1:]} {
		s.put(equivocationsFile, append(damaged, lineOf(t, good)...))
		if log := s.reopenMute(); !log.has("equivocation proof is ignored") {
			t.Errorf("no warning about damage to %s", name)
		}
		s.holds(good)
	}
}

// A node that fetches its state again does not know the later epochs yet.
func TestAProofOfAnUnknownEpochIsKeptButNotListed(t *testing.T) {
	t.Parallel()
	s := alone(t)
	good := s.forks(1)[0]
	later := good
	later.Smaller.View.Epoch = 2
	s.put(equivocationsFile, lineOf(t, later))
	log := s.reopenMute()
	s.convict(s.cfg.Self, good)
	s.holds(good)
	if !bytes.Contains(s.read(equivocationsFile), lineOf(t, later)) {
		t.Error("the proof of epoch 2 is gone from the file")
	}
	s.Applied(s.admit(s.key())...)
	if s.holds(good); !log.has("equivocation proof is ignored") {
		t.Error("the proof was not checked once its epoch was known")
	}
}

func TestAProofThatCouldNotBeWrittenIsWrittenLater(t *testing.T) {
	t.Parallel()
	s := alone(t)
	good := s.forks(1)[0]
	obstacle := s.file(equivocationsFile + ".new")
	s.must(os.Mkdir(obstacle, 0o700))
	s.convict(s.cfg.Self, good)
	s.holds(good)
	s.must(os.Remove(obstacle))
	s.reopenMute()
	s.holds(good)
}

func lineOf(t testing.TB, g attest.Guilt) []byte {
	text, err := json.Marshal(g)
	if err != nil {
		t.Fatal(err)
	}
	return append(text, '\n')
}

func FuzzDecodeEquivocations(f *testing.F) {
	f.Add(append(lineOf(f, attest.Guilt{}), "{\n"...))
	f.Fuzz(func(t *testing.T, text []byte) {
		proofs, _ := decodeEquivocations(text)
		for _, g := range proofs {
			if again, err := decodeEquivocations(lineOf(t, g)); err != nil || len(again) != 1 || !reflect.DeepEqual(again[0], g) {
				t.Errorf("%+v is read back as %+v (%v)", g, again, err)
			}
		}
	})
}
