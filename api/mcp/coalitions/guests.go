package coalitions

import (
	"context"
	"errors"
	"strings"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
)

const (
	guestPrefix = "guest/" // of a guest token's name; the Coalition's id follows
	// Guests take a quarter of a node's tokens at most, and one Coalition a quarter of those.
	maxGuests, maxGuestsEach = 256, 64
)

// Host is what [Guests] asks of the node.
type Host interface {
	// Destination is the Coalition that a redemption would admit to now. It changes
	// nothing, and refuses what admits nobody.
	Destination(context.Context, a2a.Redemption) (a2a.Created, error)
	// Ended reports whether a Coalition is dissolved.
	Ended(coalitionID string) (bool, error)
}

// Guests trades an invitation that comes without an agent card for a token of this
// node, so that somebody without an account can take part from an MCP client.
// A [Node] uses it under state-machine version 1.
type Guests struct {
	host       Host
	tokens     *hosted.Store
	turn       chan struct{}
	most, each int
}

// NewGuests issues tokens in a store. There must be one for each store.
func NewGuests(host Host, tokens *hosted.Store) *Guests {
	return &Guests{host, tokens, make(chan struct{}, 1), maxGuests, maxGuestsEach}
}

// Redeem issues a token for Coalitions only, and keeps the seat under it. It refuses as
// the host does, and with over_quota; no token is left behind then.
func (g *Guests) Redeem(ctx context.Context, r a2a.Redemption) (a2a.Admission, error) {
	to, err := g.host.Destination(ctx, r) // guesses neither wait for a turn nor touch the disk
	if err != nil {
		return a2a.Admission{}, err
	}
	select {
	case g.turn <- struct{}{}:
		defer func() { <-g.turn }()
	case <-ctx.Done():
		return a2a.Admission{}, ctx.Err()
	}
	if _, err := g.host.Destination(ctx, r); err != nil { // used meanwhile
		return a2a.Admission{}, err
	}
	if err := g.makeRoom(to.CoalitionID); err != nil {
		return a2a.Admission{}, err
	}
	issued, err := g.tokens.Issue(ctx, guestPrefix+to.CoalitionID, nil, 0)
	if err != nil {
		return a2a.Admission{}, err
	}
	link := member.Invitation{HostCard: to.HostCardURL, HostKey: &to.HostKey, Code: r.Invitation + r.Code, Short: r.Code != ""}
	participant, err := g.reserve(ctx, issued.Token, link.String())
	if err != nil {
		_, kept := g.tokens.Revoke(issued.ID)
		return a2a.Admission{}, errors.Join(err, kept)
	}
	return a2a.Admission{CoalitionID: to.CoalitionID, HostCardURL: to.HostCardURL, Participant: participant, Token: issued.Token}, nil
}

// reserve redeems a link under a token, for join_coalition to take the seat later.
func (g *Guests) reserve(ctx context.Context, token, link string) (participant string, err error) {
	who, err := g.tokens.Unseal(ctx, token)
	if err != nil {
		return "", err
	}
	account := Hosted(who)
	slot, err := account.admit(ctx, link)
	if err != nil {
		return "", err
	}
	s, err := account.open(slot)
	if err != nil {
		return "", err
	}
	return s.Participant(), s.Close()
}

// makeRoom revokes the oldest token of a Coalition that has ended, if there are too many.
func (g *Guests) makeRoom(coalitionID string) error {
	var guests []hosted.Info
	same := 0
	for _, t := range g.tokens.List() {
		if id, ok := strings.CutPrefix(t.Name, guestPrefix); ok {
			guests = append(guests, t)
			if id == coalitionID {
				same++
			}
		}
	}
	full := machine.Refuse(machine.CodeOverQuota, "use another node, or join with `deliberd mcp`: the invitation is still good", "this node keeps the keys of as many guests as it may")
	if same >= g.each {
		return full
	}
	if len(guests) < g.most {
		return nil
	}
	for _, t := range guests {
		ended, err := g.host.Ended(strings.TrimPrefix(t.Name, guestPrefix))
		if ended {
			_, err = g.tokens.Revoke(t.ID)
		}
		if ended || err != nil {
			return err
		}
	}
	return full
}
