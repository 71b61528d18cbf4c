package finality

import (
	"log/slog"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/attest"
)

func TestOnlyWhoAsksGetsTheNoteOfAClosedEpoch(t *testing.T) {
	t.Parallel()
	s := alone(t)
	s.Applied(s.admit(s.key())...)
	s.reaches(2)
	closing, sent := s.Attested(), make(chan string, 64)
	s.in(func(d *driver) {
		d.cfg.Send = func(peer string, _ []byte) {
			if peer == "level" || peer == "behind" {
				sent <- peer
			}
		}
	})
	s.must(s.Deliver("level", attest.Message{View: closing.View, Statements: closing.Statements()}.Encode()))
	s.must(s.Deliver("behind", attest.Message{View: closing.View, Ask: true}.Encode()))
	if to := <-sent; to != "behind" {
		t.Errorf("the checkpoint went to %s", to)
	}
}

// One voter signs copies of the state that nobody has made.
func TestInventedCopiesOfTheStatePushOutNoTrueOnes(t *testing.T) {
	s := &Service{log: slog.New(slog.DiscardHandler), voters: fourVoters(t, 1)}
	view := attest.View{Epoch: 1}
	say := func(voter int, size uint64, state byte) {
		s.signedDump(attest.Signed{Statement: attest.Statement{View: view, Kind: attest.Dump, Head: attest.Head{Size: size}, State: [32]byte{state}}, Voter: voter})
	}
	flood := func() {
		for i := range uint64(1000) {
			say(3, 1_000_000+i, byte(i))
			say(3, 8, byte(i))
		}
	}
	say(1, 8, 1) // quicker than this node
	flood()
	own := &dumped{seq: 7, head: attest.Head{Size: 8}, sum: [32]byte{1}}
	s.addDump(own)
	flood()
	say(2, 8, 1)
	honest := slices.DeleteFunc(slices.Clone(own.hashes.signed), func(o attest.Signed) bool { return o.Voter == 3 })
	if !slices.Contains(s.dumps, own) || len(honest) != 2 || len(own.hashes.signed) > 3 || len(s.early) > keptDumps {
		t.Errorf("%d copies, signed by %+v, %d signatures wait", len(s.dumps), own.hashes.signed, len(s.early))
	}
}
