// A node that lags may not know that cluster time has been set back.

package core

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

func TestANodeCatchesUpBeforeItRefusesAnIDAsTooOld(t *testing.T) {
	t.Parallel()
	s := founded(t)
	var ahead atomic.Int64
	s.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	s.start()
	n := s.Node
	ahead.Store(int64(8 * time.Hour))
	news := membership.Announce{Addrs: n.peers.announced(), Speaks: n.fsm.Speaks()}
	s.Must(n.author.act(s.Ctx, string(membership.KindAnnounce), news))
	lagging := &admission{attestation: n.attestation, cluster: n.cluster, verifier: n.verifier, now: n.cfg.now, unknown: &catchUps{
		do: func(context.Context) error { // brings the set-back
			ahead.Store(0)
			s.Await(func() bool { return n.clock.timeAhead() == 0 })
			return nil
		},
	}}
	action, err := s.Operator.Key().Sign(n.cluster, nodetest.NewULID(time.Now().Add(10*time.Second)), "agora.propose", "op", nodetest.OneVote)
	s.Must(err)
	text, err := action.Encode()
	s.Must(err)
	_, u, err := WellFormed(text)
	s.Must(err)
	if v, err := lagging.admit(s.Ctx, u); v.answered || err != nil {
		t.Errorf("got %+v, %v", v.before.Refusal, err)
	}
}
