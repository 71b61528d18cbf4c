package rehearsal

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/pack"
)

// actor is a scripted participant: an agent, its owner and their vault.
type actor struct {
	id, name     string
	kind         string // "" for a member; otherwise as it is enrolled
	roles        []string
	vault        pack.Vault
	agent, owner coalition.Key
}

func (s *stage) cast(a actor) *actor {
	a.agent, a.owner = speaker(newKey()), speaker(newKey())
	s.actors = append(s.actors, &a)
	return &a
}

func (s *stage) actor(id string) *actor {
	for _, a := range s.actors {
		if a.id == id {
			return a
		}
	}
	return nil
}

// deciders are the members whose roles may decide plans.
func (s *stage) deciders() (ids []string) {
	for _, a := range s.actors {
		if a.kind == "" && s.pack.Grants(a.roles, pack.MayDecide) {
			ids = append(ids, a.id)
		}
	}
	return ids
}

func (a *actor) cardURL() string { return "https://" + a.id + ".invalid/card" }

func (a *actor) channel() string {
	if a.kind != "" {
		return "the exchanges with " + a.id
	}
	return "the agent channel of " + a.id
}

func (a *actor) card() ([]byte, error) {
	text, err := card.ForHost("https://"+a.id+".invalid/a2a", coalition.Version, a.agent)
	var fields map[string]any
	if err == nil {
		err = json.Unmarshal(text, &fields)
	}
	if err != nil {
		return nil, err
	}
	fields["name"] = a.name
	delete(fields, "signatures")
	return card.Sign(rawJSON(fields), a.agent)
}

// admit invites an actor, which redeems the invitation with a signed card and joins.
func (s *stage) admit(a *actor) (err error) {
	invitation := newKey()
	x := invitation.Public().JWK().X
	if a.kind == "" {
		_, err = do(s, operator, host.KindInvite, host.Invite{Coalition: s.id, Invitations: []host.Invited{{Participant: a.id, Key: x, Roles: a.roles}}})
	} else {
		_, err = do(s, operator, host.KindEnroll, host.Enroll{Coalition: s.id, Participant: a.id, Key: x, Enrollment: host.Enrollment{Kind: a.kind, Roles: a.roles}})
	}
	if err == nil {
		err = s.redeem(a, invitation)
	}
	if err != nil {
		return fmt.Errorf("%s was not admitted: %w", a.id, err)
	}
	join, err := a.owner.SignJoin(s.id, a.id, coalition.Join{CardURL: a.cardURL(), RolesRequested: append([]string{}, a.roles...), Surfaces: []string{}, Vault: "local"})
	if err != nil {
		return err
	}
	_, err = s.send(a, everybody, join)
	return err
}

func (s *stage) redeem(a *actor, invitation sign.Key) (err error) {
	b := host.Redeem{Invitation: invitation.Public().JWK().X, CardURL: a.cardURL()}
	if b.Token, err = canon.HexHash(b.Invitation); err != nil {
		return err
	}
	if b.Card, err = a.card(); err != nil {
		return err
	}
	s.heard.add(a.channel(), b.Card)
	payload, err := host.RedeemPayload(cluster, b.Token, b.CardURL, b.Card)
	if err != nil {
		return err
	}
	if b.Proof, err = invitation.Detached(sign.TypSeat, payload); err == nil {
		_, err = do(s, voterID(), host.KindRedeem, b)
	}
	return err
}

// seat admits all actors. Then each accepts the charter, if its role may.
func (s *stage) seat() error {
	for _, a := range s.actors {
		if err := s.admit(a); err != nil {
			return err
		}
	}
	charter := coalition.Subject{Kind: coalition.SubjectCharter, ID: s.id, Revision: 1}
	for _, a := range s.actors {
		if s.pack.Grants(a.roles, pack.Needed(coalition.Decide{Subject: charter})...) {
			if err := s.consent(a, a.owner, everybody, charter, s.id); err != nil {
				return err
			}
		}
	}
	return nil
}

// consent sends a yes under a key, which should be the owner's.
func (s *stage) consent(a *actor, key coalition.Key, scope coalition.Scope, subject coalition.Subject, choice string) error {
	yes, err := key.SignConsent(s.id, a.id, coalition.Decide{Subject: subject, Choice: choice, Consent: true, DecidedAt: s.clock().Format(time.RFC3339)})
	if err == nil {
		_, err = s.send(a, scope, yes)
	}
	return err
}

// send submits a payload and returns the event as the log has it, with the redactions of
// policies in its scope. If the host refuses, the error wraps a [*coalition.Refusal].
func (s *stage) send(a *actor, scope coalition.Scope, body any) (coalition.Message, error) {
	scope.Redact = nil // of a need whose audience is reused
	m, err := a.agent.Sign(coalition.Envelope{CoalitionID: s.id, EventID: s.newID(), Sender: a.cardURL(), OnBehalfOf: a.id, Scope: scope}, body)
	if err != nil {
		return m, err
	}
	s.heard.add(a.channel(), json.RawMessage(m.Text()))
	s.askSteward(m)
	received := host.Received{Coalition: s.id, Participant: a.id}
	if received.Envelope, err = host.Pack(m.Text()); err != nil {
		return m, err
	}
	judged, err := do(s, voterID(), host.KindSubmit, host.Submit{Envelopes: []host.Received{received}})
	if err != nil {
		return m, err
	}
	if why := judged.Answers[0].Refused; why != nil {
		s.refused++
		if err = s.read().Explain(received, *why); host.RefusalOf(err, m.EventID) != nil {
			err = host.RefusalOf(err, m.EventID)
		}
		s.heard.add(a.channel(), err.Error())
		return m, fmt.Errorf("the %s of %s was refused: %w", m.Type, a.id, err)
	}
	d, _, err := s.read().Event(s.id, coalition.HostParticipant, m.EventID)
	if err == nil {
		_, err = s.speak()
	}
	return d.Message, err
}
