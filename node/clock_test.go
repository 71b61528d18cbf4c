package node

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

// steppedSolo runs a node at a state-machine version, and lets the test move its clock.
func steppedSolo(t *testing.T, version uint64) (*solo, *atomic.Int64) {
	t.Parallel()
	s, ahead := founded(t), new(atomic.Int64)
	next, voter := s.beside()
	g := s.Genesis
	g.Nonce, g.Voters, g.Signatures = membership.Nonce(version, make([]byte, 32)), []membership.Voter{voter}, nil
	s.Must(g.SignBy(s.Operator.Key()))
	s.Must(Found(next.cfg.Dir, g))
	next.Genesis, next.Operator = g, client.IdentityOf(g.Hash(), "op", s.Operator.Key())
	next.cfg.Speaks, next.cfg.Clock = version, func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	next.start()
	return next, ahead
}

func (s *solo) writeAhead(ahead *atomic.Int64) {
	s.Helper()
	ahead.Store(int64(8 * time.Hour))
	_, err := s.Node.core.Act(s.Ctx, string(membership.KindAnnounce), membership.Announce{Addrs: s.Node.Addrs(), Speaks: s.Node.parts.FSM.Speaks()})
	s.Must(err)
}

func TestARestoreSetsBackTheTimeOfAnEarlierVersion(t *testing.T) {
	for _, version := range []uint64{1, 2} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			s, ahead := steppedSolo(t, version)
			s.writeAhead(ahead)
			ahead.Store(0)
			_, err := s.As(s.Operator).Do(s.Ctx, "agora.propose", nodetest.OneVote)
			wantCode(t, "a write before the restore", err, machine.CodeIDTooOld)

			s.cfg.Speaks = 0
			restored := (&fixture{solo: s}).restored(s.backup())
			restored.Await(func() bool { return len(restored.Node.monitor.Problems()) == 0 })
			answer, err := restored.As(restored.Operator).Do(s.Ctx, "agora.propose", nodetest.OneVote)
			if s.Must(err); time.Until(time.UnixMilli(int64(answer.StampMS))) > 0 {
				t.Errorf("the write is dated %d", answer.StampMS)
			}
		})
	}
}
