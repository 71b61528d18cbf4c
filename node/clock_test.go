package node

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// steppedSolo runs a node at a state-machine version, and lets the test move its clock.
func steppedSolo(t *testing.T, version uint64) (*solo, *atomic.Int64) {
	t.Parallel()
	s, ahead := founded(t), new(atomic.Int64)
	next, voter := s.beside()
	g := s.genesis
	g.Nonce, g.Voters, g.Signatures = membership.Nonce(version, make([]byte, 32)), []membership.Voter{voter}, nil
	s.must(g.SignBy(s.operator.Key()))
	s.must(Found(next.cfg.Dir, g))
	next.genesis, next.operator = g, client.IdentityOf(g.Hash(), "op", s.operator.Key())
	next.cfg.Speaks, next.cfg.Clock = version, func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	next.start()
	return next, ahead
}

func (s *solo) writeAhead(ahead *atomic.Int64) {
	s.Helper()
	ahead.Store(int64(8 * time.Hour))
	s.must(s.node.act(s.ctx, string(membership.KindAnnounce), membership.Announce{Addrs: s.node.announced(), Speaks: s.node.fsm.Speaks()}))
}

var oneVote = object{"id": "one", "action": object{}, "voters": []string{"op"}, "quorum": object{"type": "count", "value": 1}}

func TestARestoreSetsBackTheTimeOfAnEarlierVersion(t *testing.T) {
	for _, version := range []uint64{1, 2} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			s, ahead := steppedSolo(t, version)
			s.writeAhead(ahead)
			ahead.Store(0)
			_, err := s.as(s.operator).Do(s.ctx, "agora.propose", oneVote)
			wantCode(t, "a write before the restore", err, machine.CodeIDTooOld)

			s.cfg.Speaks = 0
			restored := (&fixture{solo: s}).restored(s.backup())
			await(restored.solo, func() bool { return len(restored.node.problems()) == 0 })
			answer, err := restored.as(restored.operator).Do(s.ctx, "agora.propose", oneVote)
			if s.must(err); time.Until(time.UnixMilli(int64(answer.StampMS))) > 0 {
				t.Errorf("the write is dated %d", answer.StampMS)
			}
		})
	}
}

func TestANodeCatchesUpBeforeItRefusesAnIDAsTooOld(t *testing.T) {
	s, ahead := steppedSolo(t, fsm.Version)
	s.writeAhead(ahead)
	n := s.node
	lagging := &admission{attestation: n.attestation, cluster: n.cluster, verifier: n.verifier, now: n.cfg.now, unknown: &catchUps{
		do: func(context.Context) error { // brings the set-back
			ahead.Store(0)
			await(s, func() bool { return n.timeAhead() == 0 })
			return nil
		},
	}}
	action, err := s.operator.Key().Sign(n.cluster, newULID(time.Now().Add(10*time.Second)), "agora.propose", "op", oneVote)
	s.must(err)
	text, err := action.Encode()
	s.must(err)
	_, u, err := wellFormed(text)
	s.must(err)
	if v, err := lagging.admit(s.ctx, u); v.answered || err != nil {
		t.Errorf("got %+v, %v", v.before.Refusal, err)
	}
}
