package coalitions

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/api/mcp"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/machine"
)

// Seats refers to the hosted seats in a cluster's replicated state. Package node makes one.
type Seats = seats.Ref

// guestPrefix begins the name of a token that a node has issued to a guest under state-machine version 1, and may still
// store. The Coalition's id follows.
const guestPrefix = "guest/"

// Host is what a [Node] asks of the Coalition host.
type Host interface {
	// Ended reports whether a Coalition is dissolved.
	Ended(coalitionID string) (bool, error)
}

// NodeConfig makes a [Node].
type NodeConfig struct {
	Config // its Account is not used
	Host   Host
	// Authenticate finds the member behind a token that was redeemed with a card.
	Authenticate func(ctx context.Context, token string) (a2a.Caller, error)
	Tokens       *hosted.Store
	Seats        Seats
	OnCall       func(path, code string) // hears of each call under /v1/agent
	Log          *slog.Logger
}

// Node serves the hosted members of one node: their admission, their MCP tools and /v1/agent.
type Node struct {
	cfg   NodeConfig
	calls *service
	seats *seats.Service
	// waiting bounds the requests under /v1/agent, which queue for their token's turn.
	waiting *api.Gate
}

// NewNode makes the part of one node.
func NewNode(cfg NodeConfig) *Node {
	n := &Node{cfg: cfg, seats: seats.Of(cfg.Seats), waiting: api.NewGate("requests of hosted members", 1024, 32, 32)}
	cfg.Account = func(p *mcp.Participant) Account { return n.account(p.Hosted) }
	n.calls = newService(cfg.Config)
	n.calls.vaults, n.calls.ended, n.calls.views = n.seats.Private, cfg.Host.Ended, n.packViews
	if host, ok := cfg.Host.(roomHost); ok {
		n.calls.rooms = host.Rooms()
	}
	return n
}

func (n *Node) account(who *hosted.Participant) Account {
	a := Hosted(who)
	if secret := who.Viewer(); secret != nil {
		a.store = &replicated{who: who, viewer: n.seats.Viewer(secret)}
	}
	return a
}

// Toolset is the tool set "coalition" for the holders of this node's tokens and of viewer tokens.
func (n *Node) Toolset() mcp.Toolset { return n.calls.toolset() }

// Redeem trades an invitation that comes without an agent card for a viewer token.
// With an idempotency key, the same request gets the same token at any node.
func (n *Node) Redeem(ctx context.Context, r a2a.Redemption) (a2a.Admission, error) {
	var secret []byte
	if r.Key != "" {
		secret = []byte(r.Key + "\x00" + r.Invitation + r.Code)
	}
	text := hosted.NewViewerToken(secret)
	s, err := n.seats.Viewer(hosted.ViewerSecret(text)).Redeem(ctx, r)
	if err != nil {
		return a2a.Admission{}, err
	}
	return a2a.Admission{CoalitionID: s.Coalition, HostCardURL: s.HostCard, Participant: s.Participant, Token: text}, nil
}

// Route adds /v1/agent to a node's routes. It makes the AG-UI sessions, the log and the skills accept
// hosted members' tokens, and makes /mcp say why it refuses the tokens of other members.
func (n *Node) Route(routes map[string]http.Handler) {
	for pattern, next := range routes {
		switch {
		case strings.HasSuffix(pattern, "/v1/feed"), strings.HasSuffix(pattern, "/v1/agent"), strings.HasSuffix(pattern, "/v1/log"),
			strings.HasSuffix(pattern, "/v1/skills"):
			routes[pattern] = n.asSeat(next)
		case pattern == mcp.Path:
			routes[pattern] = n.hostedOnly(next)
		}
	}
	routes["POST /v1/agent/offer"] = n.agent("your agent sends offers", (*call).postOffer)
	routes["POST /v1/agent/answers"] = n.agent("your agent sends your decisions", (*call).postAnswer)
	routes["POST /v1/agent/vault"] = n.agent("your agent keeps your vault", (*call).postVault)
	routes["GET /v1/agent/vault"] = n.agent("your agent keeps your vault", (*call).getVault)
}

// asSeat replaces a hosted member's token with that of its seat.
func (n *Node) asSeat(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !hosted.IsToken(httpapi.Bearer(r)) {
			next.ServeHTTP(w, r)
			return
		}
		who, inner, err := n.seatToken(r)
		if err != nil {
			n.cfg.OnCall(r.Pattern, httpapi.New(httpapi.Coalitions, n.cfg.Log).Refuse(w, explain(err)))
			return
		}
		ctx, cancel := who.Watch(r.Context())
		defer cancel()
		r = r.Clone(surface.WithSigner(ctx, n.signer(who)))
		r.Header.Set("Authorization", "Bearer "+inner)
		next.ServeHTTP(w, r)
	})
}

func (n *Node) seatToken(r *http.Request) (who *hosted.Participant, inner string, err error) {
	ctx, cancel := context.WithTimeout(r.Context(), recordTime)
	defer cancel()
	if who, err = n.cfg.Tokens.Unseal(ctx, httpapi.Bearer(r)); err != nil {
		return nil, "", err
	}
	a := n.account(who)
	first, err := a.first(ctx)
	if err == nil {
		inner, err = member.TokenOf(a.config(first.slot))
	}
	return who, inner, err
}

// first is the seat for routes that name no Coalition: the one that the token was issued for.
func (a Account) first(ctx context.Context) (held, error) {
	if err := a.load(ctx); err != nil {
		return held{}, err
	}
	all, err := a.held()
	if err != nil {
		return held{}, err
	}
	all = slices.DeleteFunc(all, func(h held) bool { return h.coalition == "" })
	if i := slices.IndexFunc(all, func(h held) bool { return a.name == guestPrefix+h.coalition }); i >= 0 {
		return all[i], nil
	}
	_, ordered := a.store.(*replicated)
	switch {
	case len(all) == 0:
		return held{}, machine.Refuse(hosted.CodeUnauthenticated, "join with join_coalition at /mcp, or redeem an invitation for a viewer token", "the token is valid, but holds no seat in a Coalition")
	case len(all) > 1 && !ordered:
		return held{}, machine.Refuse(hosted.CodeUnauthenticated, "use /mcp, where each call names its Coalition, or redeem an invitation for a viewer token", "the token holds seats in %d Coalitions, and this route serves one", len(all))
	}
	return all[0], nil
}

const codeOwnAgent = "own_agent"

// ownAgent refuses with own_agent if a token is that of a member with keys of its own.
func (n *Node) ownAgent(r *http.Request, what string) error {
	ctx, cancel := context.WithTimeout(r.Context(), recordTime)
	defer cancel()
	if _, err := n.cfg.Authenticate(ctx, httpapi.Bearer(r)); err != nil {
		if is(err, machine.CodeNotFound) {
			return machine.Refuse(hosted.CodeUnauthenticated, "send Authorization: Bearer and the token that redeeming your invitation returned", "the request has no token that this cluster knows")
		}
		return err
	}
	return machine.Refuse(codeOwnAgent, "use this token at /a2a and /v1/feed; a token for hosted keys comes from an invitation that is redeemed without a card",
		"%s: the token was redeemed with an agent card, so the host has no keys to sign with", what)
}

// memberTokenLength is that of the tokens that come with a card; no OAuth token has it.
const memberTokenLength = 43

func (n *Node) hostedOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(httpapi.Bearer(r)) == memberTokenLength {
			if err := n.ownAgent(r, "your agent sends your messages"); is(err, codeOwnAgent) {
				httpapi.New(httpapi.MCP, n.cfg.Log).Refuse(w, err)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// privateValues are what no search in a Coalition may hold: see [Config.Private].
func (c *call) privateValues(ctx context.Context, s *seat) ([]string, error) {
	all := slices.Concat(c.cfg.Private, s.private())
	if c.vaults == nil {
		return all, nil
	}
	hosted, err := c.vaults(ctx, s.Coalition())
	if local, ok := c.account.store.(sealed); ok && err == nil {
		var own seats.Values
		own, err = local.vault(ctx, s.slot, nil)
		hosted = append(hosted, own.Private()...)
	}
	return append(all, hosted...), err
}
