package mcp

import (
	"context"

	"github.com/deliberd/deliberd/client"
)

// Participant is who calls: the owner of a local key, or the holder of a token.
type Participant struct {
	// Credential tells apart all who call one server, also two tokens of one
	// principal. It is no secret. Sessions and consent are bound to it.
	Credential string
	// Client signs and reads as the participant; Client.Me is its identity.
	Client *client.Client
}

type participantKey struct{}

// ParticipantOf is who calls, in the context of any handler of a [Server].
func ParticipantOf(ctx context.Context) *Participant {
	p, _ := ctx.Value(participantKey{}).(*Participant)
	return p
}

func withParticipant(ctx context.Context, p *Participant) context.Context {
	return context.WithValue(ctx, participantKey{}, p)
}
