package coalitions

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/coalition"
)

// Join redeems an invitation for a hosted member and joins it in a role. It returns the member's token.
func (n *Node) Join(ctx context.Context, invitation, role string) (token string, err error) {
	admitted, err := n.Redeem(ctx, a2a.Redemption{Invitation: invitation})
	if err != nil {
		return "", err
	}
	return admitted.Token, n.TakeSeat(ctx, admitted.Token, admitted.CoalitionID, []string{role})
}

// TakeSeat joins a Coalition in which a token has redeemed an invitation. It can be repeated.
func (n *Node) TakeSeat(ctx context.Context, token, coalitionID string, roles []string) error {
	who, err := n.cfg.Tokens.Unseal(ctx, token)
	if err != nil {
		return err
	}
	c := n.calls.begin(&mcp.Participant{Credential: who.ID, Hosted: who}, nil)
	_, err = c.join(ctx, joinArgs{Invite: coalitionID, Roles: append([]string{}, roles...)}) // nil would mean member
	return explain(advise(err, coalition.StageMismatch, "tell the opener: nobody joins once planning has begun"))
}
