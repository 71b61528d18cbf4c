package finality

import (
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"testing"
	"time"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

func fourVoters(t *testing.T, epoch uint64) *attest.Voters {
	members := make([]machine.Member, 4)
	for i := range members {
		key, err := sign.NewKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		members[i] = machine.Member{Node: string(rune('a' + i)), Key: [32]byte(key.Public().Bytes())}
	}
	c, err := pbft.NewCommittee(machine.Committee{Epoch: epoch, Members: members})
	if err != nil {
		t.Fatal(err)
	}
	return attest.NewVoters("", c)
}

// A copy of the state is proven once an honest voter has signed it, in one epoch.
func TestOnlyAlikeSignaturesOfOneViewProveAState(t *testing.T) {
	own := &dumped{seq: 7, head: attest.Head{Size: 8}, sum: [32]byte{1}}
	s := &Service{log: slog.New(slog.DiscardHandler), voters: fourVoters(t, 2), dumps: []*dumped{own}}
	for i, one := range []struct {
		epoch  uint64
		voter  int
		state  byte
		enough bool
	}{{1, 0, 1, false}, {2, 1, 1, false}, {2, 1, 1, false}, {2, 2, 9, false}, {2, 3, 1, true}} {
		s.signedDump(attest.Signed{Statement: attest.Statement{View: attest.View{Epoch: one.epoch}, Kind: attest.Dump, Head: own.head, State: [32]byte{one.state}}, Voter: one.voter})
		if (own.hashes.proof != nil) != one.enough {
			t.Errorf("after signature %d of %+v: enough is %v", i+1, own.hashes.signed, !one.enough)
		}
	}
}

func TestAStateEndsWithTheEntryThatCameWithIt(t *testing.T) {
	s := alone(t)
	seq := s.apply().Checkpoint.Seq
	genesis, err := hex.DecodeString(s.cfg.Genesis)
	s.must(err)
	entry := fsm.Entry{Genesis: [32]byte(genesis), Epoch: 1, Stamp: s.stamp}.Encode()
	s.must(s.cfg.Store.View(func(state machine.Tx) error {
		if err := endsWith(state, seq, entry); err != nil {
			t.Error(err)
		}
		if r, ok := machine.IsRefusal(endsWith(state, seq, append(entry, 0))); !ok || r.Code != attest.CodeWrongProof {
			t.Errorf("another entry: %v", r)
		}
		return nil
	}))
}

// The voter that needs the state may be the one without which nothing is attested.
func TestAStateIsProvenInAnEpochInWhichNothingIsAttestedYet(t *testing.T) {
	s := alone(t)
	outcomes := s.admit(s.key())
	s.Applied(outcomes...)
	s.reaches(2)
	seq, sum := outcomes[2].Checkpoint.Seq, [32]byte{1}
	s.DumpedWithSize(seq, sum, 100)
	text, signed := s.ProveState(seq, 1)
	for began := time.Now(); !signed && time.Since(began) < time.Minute; text, signed = s.ProveState(seq, 1) {
		time.Sleep(time.Millisecond)
	}
	p, err := proof.ParseState(text)
	s.must(err)
	s.must(s.trust.CheckState(p, s.now(), sum))
}

func TestWhatIsAttestedNeverShrinks(t *testing.T) {
	s := alone(t)
	s.write()
	last, err := s.Await(t.Context(), s.before.Size)
	s.must(err)
	earlier := *last.Certificate
	earlier.Head.Size--
	s.grow(&Attested{&earlier, last.Voters})
	if s.Attested() != last {
		t.Errorf("attested is %s after %s", s.Attested().Head, last.Head)
	}
}

func TestWhoAsksInThePresentEpochIsAnswered(t *testing.T) {
	s := alone(t)
	answers := make(chan string, 1)
	s.in(func(d *driver) { d.cfg.Send = func(peer string, _ []byte) { answers <- peer } })
	s.must(s.Deliver("observer", attest.Message{View: attest.View{Epoch: 1}, Ask: true}.Encode()))
	select {
	case <-answers:
	case <-time.After(time.Minute):
		t.Error("no answer")
	}
}

func TestReadsGoWithoutTheVotersOnlyAtAnEndlessEpoch(t *testing.T) {
	long := time.Now().Add(-time.Hour)
	if (&Service{behind: long}).unending() || !(&Service{behind: long, closing: attest.Head{Size: 1}}).unending() {
		t.Error("reads take the leader's word")
	}
}

func TestAKeyIsNamedOnce(t *testing.T) {
	s := alone(t)
	x, err := s.NextKey()
	s.must(err)
	s.act(s.node, s.cfg.Self, string(membership.KindAnnounce), membership.Announce{Addrs: []string{"/ip4/127.0.0.1/tcp/1"}, AttestKey: x, AttestProof: s.KeyProof()})
	if again, err := s.NextKey(); err != nil || x == "" || again != "" {
		t.Errorf("%q is named, and then %q, %v", x, again, err)
	}
}

func TestALogIsProvenAlsoBehindTheNewestNote(t *testing.T) {
	s := alone(t)
	s.write()
	early := s.apply()
	s.Applied(early)
	s.write()
	last := s.apply()
	s.Applied(last)
	_, err := s.Await(t.Context(), last.Checkpoint.Size)
	s.must(err)
	text, err := s.ProveLog(t.Context(), early.Checkpoint, 1)
	s.must(err)
	s.must(s.CheckLog(text, early.Checkpoint))
	other := early.Checkpoint
	other.Root[0]++
	if s.CheckLog(text, other) == nil {
		t.Error("another root is believed")
	}
}
