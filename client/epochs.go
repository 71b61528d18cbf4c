package client

import (
	"context"
	"log/slog"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/service/knownvoters"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/proof"
)

// ProveCurrent is [Client.Prove] for a proof that is passed on. If the user's clients remember a change of the voters,
// it verifies the proof's checkpoint, and passes over nodes as [Proven] does. A proof under a wanted checkpoint is not checked.
func (c *Client) ProveCurrent(ctx context.Context, want api.Wanted) (*proof.Proof, error) {
	want.Epoch = 0 // with all links
	if want.Note != "" {
		return c.Prove(ctx, want)
	}
	p, err := c.proveChecked(ctx, want, func(p *proof.Proof) error { return c.checkRemembered(ctx, p) })
	if err != nil {
		return nil, err
	}
	return p, nil
}

// proveChecked gets a proof and checks it, and passes over the nodes that answer for other voters.
// It returns a proof that fails the check together with the error.
func (c *Client) proveChecked(ctx context.Context, want api.Wanted, check func(*proof.Proof) error) (*proof.Proof, error) {
	var search epochSearch
	for {
		p, err := c.Prove(ctx, want)
		if err != nil {
			return nil, err
		}
		at := c.at.Load()
		if err := check(p); !search.passOver(ctx, c, at, err) {
			return p, err
		}
	}
}

func (c *Client) checkRemembered(ctx context.Context, p *proof.Proof) error {
	cluster, err := c.Cluster(ctx)
	if err != nil || knownvoters.Of(cluster).Empty() {
		return err
	}
	genesis, err := c.genesis(ctx)
	if err != nil {
		return err
	}
	return fromRefusal(knownvoters.Of(cluster).Check(genesis, p.Links, p.Leaf.Note))
}

// ofOtherVoters reports whether a proof was refused because the client knows later or other voters.
func ofOtherVoters(err error) bool {
	code := CodeOf(err)
	return code == proof.CodeEpochEnded || code == proof.CodeEpochConflict
}

// epochSearch takes one call past the nodes that answer for other voters than the client knows.
// A node in an earlier epoch may only lag, so it is asked again while the client's patience lasts.
type epochSearch struct {
	deadline  time.Time
	pause     time.Duration
	passed    int
	conflicts int
}

// passOver leaves the node at a position if err is such an answer, and reports whether to ask again.
func (s *epochSearch) passOver(ctx context.Context, c *Client, at uint32, err error) bool {
	if !ofOtherVoters(err) {
		return false
	}
	c.leave(at)
	if CodeOf(err) == proof.CodeEpochConflict {
		if s.conflicts++; s.conflicts >= len(c.endpoints) {
			return false
		}
		// The call may succeed elsewhere, but the voters that the client knows could be the false ones.
		slog.Warn("deliberd: a node shows conflicting voters; tell the cluster's operators",
			"node", c.endpoint(at).url, "error", err)
	}
	if s.passed++; s.passed == 1 {
		s.deadline, s.pause = time.Now().Add(c.patience), firstPause
	}
	if s.passed%len(c.endpoints) != 0 {
		return ctx.Err() == nil
	}
	return s.rest(ctx)
}

// rest pauses between two rounds, unless no time would remain for the second.
func (s *epochSearch) rest(ctx context.Context) bool {
	pause := s.pause
	s.pause = min(2*pause, longPause)
	if end, ok := ctx.Deadline(); time.Until(s.deadline) < pause || ok && time.Until(end) < 2*pause {
		return false
	}
	return sleep.For(ctx, pause) == nil
}
