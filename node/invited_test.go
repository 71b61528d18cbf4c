package node

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
)

// Whoever finds or steals an invitation reads nothing of the cluster with it,
// neither its state nor its log, before a node has joined by it.
func TestAnUnusedInvitationReadsNothing(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	inv := s.invite(membership.RoleObserver, time.Hour)
	key, err := inv.Key()
	s.must(err)
	thief, err := p2p.New(p2p.Config{Key: key.Private(), Genesis: inv.Genesis, Admit: func(string) bool { return true }})
	s.must(err)
	defer thief.Close()
	s.must(thief.SetAddrs(s.node.host.ID(), s.node.announced()))
	for _, proto := range p2p.Protocols {
		stream, err := thief.Open(s.ctx, s.node.host.ID(), proto)
		s.must(err)
		stream.SetDeadline(time.Now().Add(patience))
		s.must(stream.Send([]byte("{}")))
		answer, err := stream.Recv()
		stream.Reset()
		r, _ := machine.IsRefusal(err)
		if proto == p2p.Join {
			if err != nil || len(answer) == 0 {
				t.Errorf("%s: %v", proto, err)
			}
		} else if r == nil || r.Code != p2p.CodeNotAdmitted {
			t.Errorf("%s answers %q, %v", proto, answer, err)
		}
	}
}

func TestAJoinWhoseAnswerWasLostIsFinishedLater(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	inv, cfg := s.invite(membership.RoleObserver, time.Hour), Config{Dir: t.TempDir()}
	s.must(Join(s.ctx, cfg, inv))
	await(s, func() bool { return len(s.node.peers.Load().shut) == 1 })
	s.node.joining.forget()
	s.must(errors.Join(os.Remove(cfg.path(genesisFile)), os.Remove(cfg.path(peersFile))))

	s.must(Join(s.ctx, cfg, inv))
	_, err := LoadGenesis(cfg.Dir)
	s.must(err)
	if joined, err := loadJoin(cfg); err != nil || len(joined.Peers) != 1 {
		t.Errorf("it knows %v: %v", joined.Peers, err)
	}
}
