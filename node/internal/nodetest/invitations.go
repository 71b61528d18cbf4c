// Tests of joins need valid invitations, and changed ones.

package nodetest

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
)

// Invite makes an invitation through the door.
func (s *Solo[N]) Invite(role membership.Role, life time.Duration) membership.Invitation {
	s.Helper()
	invitation, _ := s.InviteFor("", role, life)
	return invitation
}

// InviteFor is Invite for another operator's node. It also returns the change, which that operator has to approve.
func (s *Solo[N]) InviteFor(operator string, role membership.Role, life time.Duration) (membership.Invitation, string) {
	s.Helper()
	key, err := sign.NewKey(rand.Reader)
	s.Must(err)
	answer, err := s.As(s.Operator).Do(s.Ctx, string(membership.KindInvite), membership.Invite{
		Key: key.Public().X(), Role: role, ExpiresInMS: life.Milliseconds(), Operator: operator,
	})
	s.Must(err)
	var view membership.InvitationView
	s.Must(json.Unmarshal(answer.Result, &view))
	inv := membership.Invitation{
		Genesis: s.Node.Cluster(), Seed: base64.RawURLEncoding.EncodeToString(key.Seed()), Role: role,
		ExpiresMS: view.ExpiresMS,
	}
	for _, addr := range s.Node.Addrs() {
		inv.Addrs = append(inv.Addrs, addr+"/p2p/"+s.Node.ID())
	}
	return inv, view.Change
}

// Invited is where an invitation stands.
func (s *Solo[N]) Invited(inv membership.Invitation) (state membership.InvitationState) {
	s.Helper()
	key, err := inv.Key()
	s.Must(err)
	var out membership.InvitationsAnswer
	s.Must(s.As(s.Operator).Query(s.Ctx, "membership.invitations", nil, &out))
	for _, i := range out.Invitations {
		if i.Key == key.Public().X() {
			state = i.State
		}
	}
	return state
}

// Elsewhere is the invitation with another cluster.
func Elsewhere(inv membership.Invitation) membership.Invitation {
	inv.Genesis = hex.EncodeToString(make([]byte, 32))
	return inv
}

// WithRole is the invitation with another role.
func WithRole(inv membership.Invitation, role membership.Role) membership.Invitation {
	inv.Role = role
	return inv
}
