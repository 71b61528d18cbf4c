package finality

import (
	"bytes"
	"crypto/rand"
	"log/slog"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
)

func TestAStateIsOutvotedOnlyByEnoughVotersWhoAgreeAndOutnumberItsSide(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		signed string // by each voter; this node is the first, "=" is its state and "-" none
		early  bool   // the signatures come before this node has made its snapshot
		by     string
	}{
		{"=x", false, ""}, {"=x-", false, ""}, {"=xx", false, "b, c"}, {"xx-", false, ""}, {"=xy-", false, ""}, {"=xx-", false, "b, c"},
		{"==xx", false, ""}, {"=xx=", true, ""}, {"=xxx", true, "b, c, d"}, {"=xx----", false, ""}, {"=xyxx--", false, "b, d, e"},
	} {
		members := make([]machine.Member, len(c.signed))
		for i := range members {
			key, _ := sign.NewKey(rand.Reader)
			members[i] = machine.Member{Node: string(rune('a' + i)), Key: [32]byte(key.Public().Bytes())}
		}
		committee, err := pbft.NewCommittee(machine.Committee{Epoch: 1, Members: members})
		if err != nil {
			t.Fatal(err)
		}
		var got error
		var log bytes.Buffer
		cfg := Config{Self: "a", OnOutvoted: func(err error) { got = err }}
		s := &Service{cfg: cfg, log: slog.New(slog.NewTextHandler(&log, nil)), voters: attest.NewVoters("", committee)}
		s.epoch = 1
		own := &dumped{sum: [32]byte{'='}}
		if !c.early {
			s.addDump(own)
		}
		for i, sum := range []byte(c.signed + c.signed) {
			if sum != '-' {
				s.signedDump(attest.Signed{Statement: attest.Statement{View: attest.View{Epoch: 1}, Kind: attest.Dump, State: [32]byte{sum}}, Voter: i % len(members)})
			}
		}
		s.addDump(own)
		if (got != nil) != (c.by != "") || got != nil && !strings.Contains(got.Error(), "voters "+c.by+" have") {
			t.Errorf("%s: got %v, want it outvoted by %q", c.signed, got, c.by)
		}
		if c.signed[1] == 'x' && strings.Count(log.String(), "voter=b") != 1 {
			t.Errorf("%s: the log does not name voter b once:\n%s", c.signed, &log)
		}
	}
}
