// An invitation lets one node join, and gives no other access.

package core

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/p2p"
)

func TestAJoinWhoseAnswerWasLostIsFinishedLater(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	inv, cfg := s.Invite(membership.RoleObserver, time.Hour), s.stranger(t)
	s.Must(join(s.Ctx, cfg, inv))
	s.Await(func() bool { return len(s.Node.Members().Shut) == 1 })
	s.Node.peers.joining.forget()
	s.Must(errors.Join(os.Remove(cfg.path(datadir.GenesisFile)), os.Remove(cfg.path(datadir.PeersFile))))

	s.Must(join(s.Ctx, cfg, inv))
	_, err := datadir.LoadGenesis(cfg.Dir)
	s.Must(err)
	if joined, err := datadir.LoadJoin(cfg.Dir); err != nil || len(joined.Peers) != 1 {
		t.Errorf("it knows %v: %v", joined.Peers, err)
	}
}

// forget ends every grace period now.
func (g *grace) forget() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.until = nil
}

func TestAnInvitationAdmitsOneNodeOnceInTimeAndToItsCluster(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	used, withdrawn, expired, open := s.Invite(membership.RoleObserver, time.Hour), s.Invite(membership.RoleObserver, time.Hour), s.Invite(membership.RoleObserver, time.Millisecond), s.Invite(membership.RoleObserver, time.Hour)
	joined := s.stranger(t)
	s.Must(join(s.Ctx, joined, used))
	key, err := withdrawn.Key()
	s.Must(err)
	_, err = s.As(s.Operator).Do(s.Ctx, string(membership.KindUninvite), membership.Uninvite{Key: key.Public().X()})
	s.Must(err)
	s.Must(join(s.Ctx, joined, used)) // finishes what an interrupted Join began
	s.Await(func() bool { return s.Invited(expired) == membership.Expired })
	s.Node.peers.joining.forget() // the grace period of whoever used an invitation is over
	before, head := s.machines(), s.head()

	for _, c := range []struct {
		name, code string
		inv        membership.Invitation
		dir        string // empty: a new folder
	}{
		{"another node with a used invitation", membership.CodeInvitationUsed, used, ""},
		{"a node with an expired invitation", membership.CodeInvitationExpired, expired, ""},
		{"a node with a withdrawn invitation", membership.CodeInvitationWithdrawn, withdrawn, ""},
		{"a node with an invitation to another cluster", p2p.CodeWrongGenesis, nodetest.Elsewhere(open), ""},
		{"a member of this cluster with an invitation to another", membership.CodeWrongGenesis, nodetest.Elsewhere(open), joined.Dir},
		{"a node with an invitation whose role was changed", machine.CodeNotAuthorized, nodetest.WithRole(open, membership.RoleVoter), ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			cfg := s.stranger(t)
			if c.dir != "" {
				cfg.Dir = c.dir
			}
			nodetest.RefusedWith(t, join(s.Ctx, cfg, c.inv), c.code)
			if _, err := os.Stat(cfg.path(datadir.PeersFile)); c.dir == "" && err == nil {
				t.Error("the folder looks as if it had joined")
			}
		})
	}
	t.Cleanup(func() { // after the parallel ones, before the node is stopped
		now := s.head()
		if s.machines() != before {
			t.Error("a refused node has changed the state")
		}
		if now.Seq > head.Seq+1 { // the changed role is refused by the state machine
			t.Errorf("%d entries for refused nodes", now.Seq-head.Seq)
		}
		if state := s.Invited(open); state != membership.Open {
			t.Errorf("the invitation that nobody used is %s", state)
		}
	})
}

func TestARemovedNodesFolderCannotJoinAgain(t *testing.T) {
	t.Parallel()
	s := founded(t)
	s.start()
	inv, gone := s.Invite(membership.RoleObserver, time.Hour), s.stranger(t)
	s.Must(join(s.Ctx, gone, inv))
	keys, err := datadir.LoadKeys(gone.Dir)
	s.Must(err)
	_, err = s.As(s.Operator).Do(s.Ctx, string(membership.KindRemove), membership.Remove{Node: keys.ID()})
	s.Must(err)
	s.Await(func() bool { return s.Node.peers.removedPeer(keys.ID()) })
	nodetest.RefusedWith(t, join(s.Ctx, gone, inv), membership.CodeRemoved)
	s.Node.peers.grace.forget()
	nodetest.RefusedWith(t, join(s.Ctx, gone, inv), membership.CodeRemoved)
	s.stop()
	s.Must(join(s.Ctx, gone, inv)) // nobody can say
}
