package raftpath

import (
	"log/slog"
	"testing"

	"github.com/deliberd/deliberd/raftpath/internal/catchup"
)

// grownProver knows that four voters have followed a founder.
type grownProver struct{ Prover }

func (grownProver) Overtaken() bool { return true }

func (grownProver) Successors(epoch uint64) []string {
	if epoch >= 4 {
		return nil
	}
	return []string{"founder", "b", "c", "d"}
}

func TestAFounderAloneNeitherRemovesNorHaltsANodeThatKnowsLaterVoters(t *testing.T) {
	for _, g := range []Group{{}, {Epoch: 4}, {Epoch: 1, Voters: []string{"founder"}}} {
		p := &Path{id: "d", group: g, log: slog.New(slog.DiscardHandler), cfg: Config{Founders: []string{"founder"}, Prover: grownProver{}}}
		p.connect()
		f := &catchup.Follower{Client: p.fetcher}
		f.Refuted("founder")
		if p.hearRemoved("founder"); p.gone || p.Fatal() != nil {
			t.Fatalf("in epoch %d the founder is believed: removed %v, halted %v", g.Epoch, p.gone, p.Fatal())
		}
		if p.hearRemoved("b"); !p.gone {
			t.Errorf("in epoch %d two of the later voters are not believed", g.Epoch)
		}
	}
}
