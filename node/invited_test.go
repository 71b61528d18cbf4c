package node

import (
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/p2p"
)

// Whoever finds or steals an invitation reads nothing of the cluster with it,
// neither its state nor its log, before a node has joined by it.
func TestAnUnusedInvitationReadsNothing(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	inv := s.Invite(membership.RoleObserver, time.Hour)
	key, err := inv.Key()
	s.Must(err)
	thief, err := p2p.New(p2p.Config{Key: key.Private(), Genesis: inv.Genesis, Admit: func(string) bool { return true }})
	s.Must(err)
	defer thief.Close()
	s.Must(thief.SetAddrs(s.Node.parts.Host.ID(), s.Node.Addrs()))
	for _, proto := range p2p.Protocols {
		stream, err := thief.Open(s.Ctx, s.Node.parts.Host.ID(), proto)
		s.Must(err)
		stream.SetDeadline(time.Now().Add(nodetest.Patience))
		s.Must(stream.Send([]byte("{}")))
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
