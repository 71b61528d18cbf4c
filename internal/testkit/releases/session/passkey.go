package session

import (
	"github.com/deliberd/deliberd/internal/testkit/authenticator"
)

// These people have passkeys of other algorithms than ES256.
const (
	EdDSAHolder = "eda"
	RSAHolder   = "rosa"
)

func passkeyOf(person string) *authenticator.Authenticator {
	switch person {
	case EdDSAHolder:
		return authenticator.NewEdDSA(person)
	case RSAHolder:
		return authenticator.NewRSA(person, 2048, 65537)
	}
	return authenticator.New(person)
}

// AddPasskey registers a person's first passkey. Its key follows from the person's id.
func (s *Session) AddPasskey(who string) {
	draft := s.draft(who, "registry.passkey")
	_, err := s.try(s.Ctx, draft.ID, who, draft.Kind, passkeyOf(draft.Actor).Registration(draft, "Phone"))
	s.check(err)
}

// DoWithPasskey submits an action with an assertion by the passkey of [Session.AddPasskey]. It must be accepted.
func (s *Session) DoWithPasskey(who, kind string, body Object) {
	draft := s.draft(who, kind)
	_, err := s.try(s.Ctx, draft.ID, who, kind, passkeyOf(draft.Actor).Confirm(draft, body))
	s.check(err)
}

func (s *Session) draft(who, kind string) authenticator.Draft {
	return authenticator.Draft{Cluster: s.Cluster, ID: s.newID(), Kind: kind, Actor: s.Client(who).Me().ID}
}
