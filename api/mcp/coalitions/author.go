package coalitions

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/mcp"
)

// Join redeems an invitation for a hosted member and joins it in a role. It returns the member's token.
func (n *Node) Join(ctx context.Context, invitation, role string) (token string, err error) {
	admitted, err := n.Redeem(ctx, a2a.Redemption{Invitation: invitation})
	if err != nil {
		return "", err
	}
	who, err := n.cfg.Tokens.Unseal(ctx, admitted.Token)
	if err != nil {
		return "", err
	}
	c := n.calls.begin(&mcp.Participant{Credential: who.ID, Hosted: who}, nil)
	_, err = c.join(ctx, joinArgs{Invite: admitted.CoalitionID, Roles: []string{role}})
	return admitted.Token, err
}
