package conformance

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/psi"
)

// The elements that the target and Peer have in common, by code point, and one that only Peer has.
var (
	common   = []string{"Thu 19:00", "Wed 18:00 – früh"}
	peerOnly = "Sun 12:00"
)

// compare carries out one exchange in each direction between Peer and the target.
func (r *run) compare(ctx context.Context) error {
	key, err := r.agentKey()
	if err != nil {
		return err
	}
	cfg := r.config(Peer)
	cfg.Vault = &member.Vault{Sets: []member.Set{{Task: r.setup.Task, Elements: append([]string{peerOnly}, common...), Peers: map[string]coalition.OwnerKey{target: key.JWK()}}}}
	peer, err := member.Open(cfg)
	if err != nil {
		return err
	}
	defer peer.Close()
	ctx, cancel := context.WithTimeout(ctx, r.Patience)
	defer cancel()
	go func() {
		select {
		case <-r.ended:
			cancel()
		case <-ctx.Done():
		}
	}()
	waitsFor := "offer peer the overlap of its set"
	for e, err := range peer.Events(ctx) {
		match, isMatch := e.Body.(coalition.Match)
		switch {
		case err != nil:
			return err
		case !isMatch:
		case e.Problem != nil:
			return fmt.Errorf("its %s is refused: %w", match.Round, e.Problem)
		case e.Shared != nil && !slices.Equal(e.Shared.Elements, common):
			return fmt.Errorf("peer has learned the overlap %q, not %q", e.Shared.Elements, common)
		case e.Shared != nil:
			waitsFor = "request the overlap that peer has offered"
			if err := peer.Compare(ctx, r.setup.Task, target, psi.Overlap); err != nil {
				return err
			}
		case e.From == Peer && match.Round == psi.RoundRequest:
			waitsFor = "respond to the request of peer"
		case e.From == Peer && match.Round == psi.RoundResponse:
			return nil
		}
	}
	return errors.New("it did not " + waitsFor)
}
