package core

import (
	"crypto/rand"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/nodetest"
	"github.com/deliberd/deliberd/proof"
)

// servingAt runs one node that serves an old version, as a release of that time did.
func servingAt(t *testing.T, version uint64) *solo {
	s := foundedWith(t, func(g *membership.Genesis) { g.Nonce = membership.Nonce(version, []byte(rand.Text())) })
	s.servesOldVersions = true
	s.start()
	return s
}

// restartTogether stops all nodes, and starts them as this build does.
func restartTogether(nodes ...*solo) {
	for _, s := range nodes {
		s.stop()
	}
	for _, s := range nodes {
		s.servesOldVersions = false
		s.launch()
	}
	for _, s := range nodes {
		s.awaitQuiet()
	}
}

func (s *solo) members() membership.MembersAnswer {
	members, err := client.Query(s.Ctx, s.As(s.Operator), membership.QueryMembers, membership.None{})
	s.Must(err)
	return members
}

func TestAnOldClusterSwitchesItselfAndVersion6StillNeedsAnOperator(t *testing.T) {
	t.Parallel()
	for version := uint64(1); version < feature.OldestServed; version++ {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			s := servingAt(t, version)
			s.AddAda()
			restartTogether(s)
			if got := s.members().FSMVersion; got != 5 {
				t.Fatalf("the node serves version %d, want 5", got)
			}
			s.Do("ada", "acp.submit", nodetest.Proposal("observation"))

			_, _, err := client.Do(s.Ctx, s.As(s.Operator), membership.KindUpgrade, membership.Upgrade{Version: fsm.Version})
			if s.Must(err); s.members().FSMVersion != fsm.Version {
				t.Errorf("the upgrade leads to version %d", s.members().FSMVersion)
			}
		})
	}
}

// voterFor starts a voter that the founder has invited in the name of a new operator.
func (s *solo) voterFor(operator string) *solo {
	other, err := client.NewIdentity(operator)
	s.Must(err)
	s.Do("op", string(membership.KindAddOperator), membership.AddOperator{ID: operator, Key: other.PublicJWK().X})
	invitation, change := s.InviteFor(operator, membership.RoleVoter, time.Hour)
	other.Cluster = s.Genesis.Hash()
	_, _, err = client.Do(s.Ctx, s.As(other), membership.KindApprove, membership.Approve{Change: change})
	s.Must(err)
	return s.secondVoter(invitation)
}

// secondVoter starts a node with an invitation, and waits until it votes.
func (s *solo) secondVoter(invitation membership.Invitation) *solo {
	next := &solo{Solo: nodetest.Solo[*served]{TB: s.TB, Ctx: s.Ctx}, cfg: s.cfg, servesOldVersions: s.servesOldVersions}
	next.cfg.Dir, next.cfg.Listen = s.TempDir(), []string{fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", freeport.Find(s))}
	s.Cleanup(next.stop)
	s.Must(join(s.Ctx, next.cfg, invitation))
	next.start()
	s.Await(func() bool { return len(s.Node.Members().Voters) == 2 && len(next.Node.Members().Voters) == 2 })
	return next
}

func TestAfterTheSwitchProofsCountAnUnconfirmedVoterAsItsInviters(t *testing.T) {
	t.Parallel()
	s := servingAt(t, 3)
	unconfirmed := s.voterFor("e")
	before := s.members().Epoch
	restartTogether(s, unconfirmed)
	s.Await(func() bool { return s.Node.Members().Epoch > before })

	answer := s.Do("op", "agora.propose", nodetest.OneVote)
	p, err := s.Node.Prove(s.Ctx, "op", api.Wanted{Action: answer.ActionID})
	s.Must(err)
	trust, err := proof.NewTrust(s.Genesis)
	s.Must(err)
	got, err := trust.Check(p)
	s.Must(err)
	if got.Epoch != before+1 || len(got.Signers) != 2 || !slices.Equal(got.Operators, []string{"op"}) {
		t.Errorf("in epoch %d, %v have signed for %v", got.Epoch, got.Signers, got.Operators)
	}
}

// A recovery leaves the same state as this removal, which is quicker to arrange.
func TestTheSwitchHappensIfFewerVotersMakeTheStoredRequestsAQuorum(t *testing.T) {
	t.Parallel()
	s := servingAt(t, 4)
	leaving := s.secondVoter(s.Invite(membership.RoleVoter, time.Hour))
	s.Must(s.Node.author.act(s.Ctx, string(membership.KindSwitch), membership.None{}))
	s.Do("op", string(membership.KindRemove), membership.Remove{Node: leaving.Node.ID()})
	if members := s.members(); members.FSMVersion != 4 || len(members.Members) != 1 {
		t.Fatalf("before the restart: %+v", members)
	}
	leaving.stop()
	restartTogether(s)
	if got := s.members().FSMVersion; got != 5 {
		t.Errorf("the node serves version %d, want 5", got)
	}
}
