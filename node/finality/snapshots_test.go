package finality

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// table is the snapshot signatures of one of four voters.
type table struct {
	*Service
	own *dumped
	out bytes.Buffer
}

func newTable(t *testing.T) *table {
	b := &table{own: &dumped{seq: 7, head: attest.Head{Size: 80}, sum: [32]byte{1}}}
	b.Service = &Service{log: slog.New(slog.NewTextHandler(&b.out, nil)), voters: fourVoters(t, 1)}
	return b
}

func (b *table) say(voter int, view attest.View, leaves uint64, state byte) {
	b.signedDump(attest.Signed{Statement: attest.Statement{View: view, Kind: attest.Dump, Head: attest.Head{Size: leaves}, State: [32]byte{state}}, Voter: voter})
}

func (b *table) provers() (voters []int) {
	for _, one := range b.own.hashes.proof {
		voters = append(voters, one.Voter)
	}
	return voters
}

func TestASignatureOfAnotherGenerationRemovesNone(t *testing.T) {
	b, first, other := newTable(t), attest.View{Epoch: 1}, attest.View{Epoch: 1, Generation: 1}
	b.say(0, first, 80, 1)
	b.say(3, other, 80, 1)
	b.addDump(b.own)
	b.say(1, first, 80, 1)
	b.say(3, other, 80, 1)
	if got := b.provers(); !slices.Equal(got, []int{0, 1}) {
		t.Errorf("the snapshot is proven by the voters %v", got)
	}
}

func TestAProofLastsUntilTheNextEpochHasAWholeOne(t *testing.T) {
	b := newTable(t)
	b.addDump(b.own)
	b.say(0, attest.View{Epoch: 1}, 80, 1)
	b.say(1, attest.View{Epoch: 1}, 80, 1)
	b.voters = fourVoters(t, 2)
	b.say(3, attest.View{Epoch: 2}, 80, 1)
	if got := b.provers(); !slices.Equal(got, []int{0, 1}) {
		t.Errorf("after one signature of the next epoch, it is proven by %v", got)
	}
	b.say(2, attest.View{Epoch: 2}, 80, 1)
	if got := b.provers(); !slices.Equal(got, []int{3, 2}) {
		t.Errorf("after two, it is proven by %v", got)
	}
}

func TestReplaysOfAVotersOldSignaturesDoNotDisplaceItsNewest(t *testing.T) {
	b, view := newTable(t), attest.View{Epoch: 1}
	b.say(1, view, 80, 1)
	for old := range uint64(2 * keptDumps) {
		b.say(1, view, 1+old, 2)
	}
	b.addDump(b.own)
	b.say(0, view, 80, 1)
	if got := b.provers(); len(got) != 2 {
		t.Errorf("the snapshot is proven by the voters %v", got)
	}
}

func TestAVoterThatAlternatesTwoHashesIsLoggedOnce(t *testing.T) {
	b := newTable(t)
	b.addDump(b.own)
	for i := range 100 {
		b.say(3, attest.View{Epoch: 1}, 80, byte(2+i%2))
	}
	if lines := strings.Count(b.out.String(), "\n"); lines != 1 {
		t.Errorf("%d lines are logged", lines)
	}
}

func TestAnOfferHasOnlyTheSizeThatIsSignedForItsHash(t *testing.T) {
	s := alone(t)
	signed := func(sum byte, size uint64) (state, length []byte) {
		out := s.apply()
		s.Applied(out)
		s.DumpedWithSize(out.Checkpoint.Seq, [32]byte{sum}, size)
		for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(time.Millisecond) {
			if state, ok := s.ProveState(out.Checkpoint.Seq, 1); ok {
				return state, s.ProveSize(out.Checkpoint.Seq)
			}
		}
		t.Fatal("the snapshot is not signed")
		return nil, nil
	}
	_, otherLength := signed(1, 9000)
	state, length := signed(2, 500)
	if leaves, sum, size, err := s.CheckOffer(state, length); err != nil || leaves != s.now().Size || sum != [32]byte{2} || size != 500 {
		t.Errorf("%d leaves, hash %x, %d bytes: %v", leaves, sum, size, err)
	}
	if _, _, size, err := s.CheckOffer(state, nil); size != 0 || (err != nil) != s.allSignSizes() {
		t.Errorf("without a size: %d bytes, %v", size, err)
	}
	repeated, err := proof.ParseState(state)
	s.must(err)
	repeated.Signed = append(repeated.Signed, repeated.Signed...)
	for name, offer := range map[string][2][]byte{
		"the size of another snapshot": {state, otherLength},
		"a changed size":               {state, bytes.Replace(length, []byte(":500"), []byte(":900"), 1)},
		"a size as the hash":           {length, length},
		"a hash as the size":           {state, state},
		"a repeated signature":         {repeated.Encode(), length},
		"no proof":                     {nil, length},
	} {
		if _, _, _, err := s.CheckOffer(offer[0], offer[1]); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestAProofThatCostsMoreThanAnHonestOneIsRefused(t *testing.T) {
	s := alone(t)
	s.Applied(s.admit(s.key())...)
	s.reaches(2)
	links, err := s.links(1, 2)
	s.must(err)
	s.must(s.follow(links))
	if err := s.follow(slices.Repeat(links, 3)); err == nil {
		t.Error("repeated links are followed")
	}
	err = s.CheckLog([]byte(`{"links":[`+strings.Repeat("{},", maxProofValues+1)+`{}]}`), machine.Checkpoint{})
	if err == nil || !strings.Contains(err.Error(), "values") {
		t.Errorf("a proof of empty links: %v", err)
	}
}
