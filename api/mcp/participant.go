package mcp

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

// Participant is who calls: the owner of a local key, or the holder of a token.
type Participant struct {
	// Credential tells apart all who call one server, also two tokens of one
	// principal. It is no secret. Sessions and consent are bound to it.
	Credential string
	// Client signs and reads as the participant; Client.Me is its identity. It is nil
	// for one who has no account, as in Coalitions.
	Client *client.Client
	// Hosted is the opened token; nil over stdio.
	Hosted *hosted.Participant
	// Toolsets names the tool sets that it has chosen, or [CoreProfile]; none means all.
	Toolsets []string
	// EscapeStructured escapes and pages the structured content like the text, for a client
	// that gives it to a model. Claude Code and Codex get that in any case.
	EscapeStructured bool

	kind      atomic.Value // machine.PrincipalKind, once it is known
	secondary atomic.Bool  // its key is not the primary one; known with kind
}

// Kind says whether the participant is an agent, a human or an operator. It refuses
// with no_principal, and errs as a query does.
func (p *Participant) Kind(ctx context.Context) (machine.PrincipalKind, error) {
	if kind, known := p.kind.Load().(machine.PrincipalKind); known {
		return kind, nil
	}
	if p.Client == nil {
		return "", machine.Refuse(hosted.CodeNoPrincipal, "ask an operator for the key or a token of a registered agent", "this tool needs an account, and you take part in Coalitions only")
	}
	// A principal's kind never changes, so any node's own state will do.
	me, err := client.Query(ctx, p.Client, registry.QueryGet, registry.GetParams{ID: p.Client.Me().ID}, client.Stale())
	if err != nil {
		return "", err
	}
	p.secondary.Store(me.JWK != nil && me.JWK.X != p.Client.Me().PublicJWK().X)
	p.kind.Store(me.Kind)
	return me.Kind, nil
}

func (p *Participant) chose(a access) bool {
	return a.toolset == "" || len(p.Toolsets) == 0 || slices.ContainsFunc(p.Toolsets, a.chosenBy)
}

// chosenBy reports whether the name of a tool set or a profile includes the tool.
func (a access) chosenBy(name string) bool {
	return name == a.toolset || a.core && (name == CoreProfile || name == CoreProfile+"."+a.toolset)
}

type participantKey struct{}

// ParticipantOf is who calls, in the context of any request that a [Server] answers.
func ParticipantOf(ctx context.Context) *Participant {
	p, _ := ctx.Value(participantKey{}).(*Participant)
	return p
}

func withParticipant(ctx context.Context, p *Participant) context.Context {
	return context.WithValue(ctx, participantKey{}, p)
}
