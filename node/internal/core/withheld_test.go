// A follower may apply an entry before its commit, but no client may see it then.

package core

import (
	"context"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

func TestClientsSeeAnEntryAppliedOnAppendOnlyAfterItsCommit(t *testing.T) {
	s := newStaged(t)
	s.register("ada")
	s.attest(1)
	s.withhold = true
	action := s.registration("ben")
	seq := s.apply(action).Seq
	ctx := api.WithFinality(t.Context(), api.Ordered)
	ended, cancel := context.WithCancel(ctx)
	cancel()
	stream := s.n.feed.subscribe("op", s.size(1)-1, api.Ordered)
	for _, committed := range []bool{false, true} {
		var end machine.Checkpoint
		s.Must(s.n.reads.view(ctx, "op", true, func(tx machine.Tx) (err error) { end, err = lastEntry(tx); return err }))
		answer, _, err := s.n.admission.rule(action, nil)
		s.Must(err)
		_, noEvent := stream.Next(ended)
		for way, shown := range map[string]bool{
			"a read": end.Seq == seq, "a repeated action": answer != nil, "a stream": noEvent == nil,
			"the wait of an attested read": s.n.attestation.settle(ended) != nil,
		} {
			if shown != committed {
				t.Errorf("committed: %t; included in %s: %t", committed, way, shown)
			}
		}
		s.n.store.Release(seq)
	}
}
