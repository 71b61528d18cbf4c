package hosting

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/steward"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Redeem implements a2a.Host.
func (s *Service) Redeem(ctx context.Context, r a2a.Redemption) (a2a.Admission, error) {
	key, err := s.redemptionKey(r)
	if err != nil {
		return a2a.Admission{}, err
	}
	if len(r.Card) == 0 {
		return a2a.Admission{}, machine.Refuse(host.CodeBadInvitation, "send your agent's signed card with it", "the invitation came without a card")
	}
	token, err := s.token(key, r)
	if err != nil {
		return a2a.Admission{}, err
	}
	body := host.Redeem{Invitation: key.Public().X(), Token: hashOf(token), CardURL: r.CardURL, Card: r.Card}
	var at host.Seated
	err = s.judge(ctx, func(state host.Reader) error {
		seat, err := state.Holder(body.Token)
		if err != nil {
			return err
		}
		if seat != nil { // the answer was lost
			at = host.Seated{Coalition: seat.Coalition, Participant: seat.Participant}
			return nil
		}
		_, err = state.Admits(body.Invitation, r.Code != "")
		return err
	})
	if err == nil && at.Coalition == "" {
		at, err = s.redeem(ctx, key, body)
	}
	if err != nil {
		return a2a.Admission{}, err
	}
	known, err := s.invited(at.Coalition, nil)
	return a2a.Admission{CoalitionID: at.Coalition, HostCardURL: known.HostCardURL, Participant: at.Participant, Token: token}, err
}

// redemptionKey is the key that an invitation or a short code stands for.
func (s *Service) redemptionKey(r a2a.Redemption) (sign.Key, error) {
	key, err := invitationKey(r.Invitation)
	if r.Code != "" {
		key, err = s.codeKey(r.Code)
	}
	if err != nil {
		return key, machine.Refuse(host.CodeBadInvitation, "copy the whole invitation or code again", "this is no invitation, or only a part of one: %v", err)
	}
	return key, nil
}

// redeem orders a redemption with the proof that its key was there.
func (s *Service) redeem(ctx context.Context, key sign.Key, body host.Redeem) (host.Seated, error) {
	body, err := s.proven(key, body)
	if err != nil {
		return host.Seated{}, err
	}
	return act(ctx, s, host.KindRedeem, body)
}

func (s *Service) proven(key sign.Key, body host.Redeem) (host.Redeem, error) {
	payload, err := host.RedeemPayload(s.cfg.Cluster, body.Token, body.CardURL, body.Card)
	if err != nil {
		return body, machine.Malformed("card: %s", canon.Detail(err))
	}
	body.Proof, err = key.Detached(sign.TypSeat, payload)
	return body, err
}

// token is a new participant's bearer token. With an idempotency key the same
// request has the same token at every node. Neither the invitation nor the card
// could replace that key: others may know a short code or a link that was used, and
// everybody may read the card.
func (s *Service) token(invitation sign.Key, r a2a.Redemption) (string, error) {
	if r.Key == "" {
		return secret(), nil
	}
	request, err := host.RedeemPayload(s.cfg.Cluster, "", r.CardURL, r.Card)
	if err != nil {
		return "", machine.Malformed("card: %s", canon.Detail(err))
	}
	mac := hmac.New(sha256.New, []byte(r.Key))
	mac.Write(invitation.Seed())
	mac.Write(request)
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)), nil
}

// judge keeps out of the log what this node's state refuses. Another node may have
// changed it a moment ago, so it is asked again once this one has caught up.
func (s *Service) judge(ctx context.Context, f func(host.Reader) error) error {
	err := s.cfg.Read(f)
	if _, refused := machine.IsRefusal(err); refused {
		if err = s.cfg.CatchUp(ctx); err == nil {
			err = s.cfg.Read(f)
		}
	}
	return err
}

// secret is a new code or token: 32 bytes in base64url, random but for the first
// bit. So it begins with a letter, and no command line takes it for a flag.
func secret() string {
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // never fails
	raw[0] &= 0x7f
	return base64.RawURLEncoding.EncodeToString(raw[:])
}

// invitationKey is the key that a code stands for.
func invitationKey(code string) (sign.Key, error) {
	raw, err := base64.RawURLEncoding.Strict().DecodeString(strings.TrimSpace(code))
	if err != nil || len(raw) != 32 {
		return sign.Key{}, errors.New("it is not 43 characters of base64url")
	}
	return sign.KeyFromSeed(raw)
}

// Create implements a2a.Host: every decider of the charter is invited.
func (s *Service) Create(ctx context.Context, charter json.RawMessage) (out a2a.Created, err error) {
	if _, err := s.Card(ctx); err != nil { // makes the host's key if there is none
		return out, err
	}
	if err := s.speaks(""); err != nil {
		return out, err
	}
	var c struct {
		Deciders []string `json:"deciders"`
	}
	if err := json.Unmarshal(charter, &c); err != nil {
		return out, machine.Malformed("charter: deciders is no list of participants")
	}
	invited, codes, err := invite(c.Deciders)
	if err != nil {
		return out, err
	}
	created, err := act(ctx, s, host.KindCreate, host.Create{Charter: charter, Invitations: invited})
	if err != nil {
		return out, err
	}
	spoken, err := s.speak(ctx, created.Coalition, created.Event)
	if err != nil {
		return out, err
	}
	if spoken.Refused != nil {
		return out, spoken.Refused
	}
	return s.invited(created.Coalition, codes)
}

// Invite implements a2a.Inviter.
func (s *Service) Invite(ctx context.Context, id string, participants []string) (a2a.Created, error) {
	invited, codes, err := invite(participants)
	if err != nil {
		return a2a.Created{}, err
	}
	if _, err := act(ctx, s, host.KindInvite, host.Invite{Coalition: id, Invitations: invited}); err != nil {
		return a2a.Created{}, err
	}
	return s.invited(id, codes)
}

// invite makes an invitation for each participant: a key for the state, and the
// code that stands for it.
func invite(participants []string) (keys []host.Invited, codes []a2a.Invitation, err error) {
	for i, p := range participants {
		if slices.Contains(participants[:i], p) {
			continue
		}
		code := secret()
		key, err := invitationKey(code)
		if err != nil {
			return nil, nil, err
		}
		keys = append(keys, host.Invited{Participant: p, Key: key.Public().X()})
		codes = append(codes, a2a.Invitation{Participant: p, Invitation: code})
	}
	return keys, codes, nil
}

// invited is what an opener hands on: the codes, and the host's key to pin.
func (s *Service) invited(id string, codes []a2a.Invitation) (a2a.Created, error) {
	out := a2a.Created{CoalitionID: id, Invitations: codes}
	err := s.cfg.Read(func(r host.Reader) error {
		head, err := r.Head(id)
		if err == nil && head != nil {
			out.HostCardURL = head.HostCardURL
			out.HostKey = coalition.OwnerKey{KTY: "OKP", CRV: "Ed25519", X: head.HostKey, KID: sign.Thumbprint(head.HostKey)}
		}
		return err
	})
	return out, err
}

// Originate implements a2a.Host.
func (s *Service) Originate(ctx context.Context, id string, e a2a.Event) (a2a.Answer, error) {
	if err := s.speaks(id); err != nil {
		return a2a.Answer{}, err
	}
	begun := time.Now()
	asked, err := act(ctx, s, host.KindOriginate, host.Originate{Coalition: id, Type: e.Type, Payload: e.Payload, Scope: e.Scope, Sources: e.Sources})
	if r := host.RefusalOf(err, ""); r != nil {
		defer s.stopped(ctx, id, e, r, begun)
		return s.Refuse(ctx, a2a.Caller{CoalitionID: id, Participant: coalition.HostParticipant}, *r)
	}
	if err != nil {
		return a2a.Answer{}, err
	}
	spoken, err := s.speak(ctx, id, asked.Event)
	if err != nil {
		return a2a.Answer{}, err
	}
	if spoken.Refused != nil {
		defer s.stopped(ctx, id, e, spoken.Refused, begun)
		return s.Refuse(ctx, a2a.Caller{CoalitionID: id, Participant: coalition.HostParticipant}, *spoken.Refused)
	}
	return s.said(ctx, id, asked.Event, begun)
}

// speaks refuses with not_ready where this node could not sign for the host in a
// Coalition, or with "" in new ones: before anything is ordered that would wait for
// a signature. What the node does not know the log will judge.
func (s *Service) speaks(id string) error {
	x := ""
	err := s.cfg.Read(func(r host.Reader) error {
		if id == "" {
			keys, _, err := r.HostKeys(s.cfg.Node, machine.Committee{})
			if len(keys) > 0 {
				x = keys[0].X
			}
			return err
		}
		head, err := r.Head(id)
		if head != nil {
			x = head.HostKey
		}
		return err
	})
	if err == nil && x != "" {
		_, err = s.key(x)
	}
	return err
}

// speak lends the host's key to an event that it is to say, and to what it is to
// say before.
func (s *Service) speak(ctx context.Context, id, event string) (host.Spoken, error) {
	for {
		var done *host.Spoken
		var next *host.Pending
		err := s.cfg.Read(func(r host.Reader) (err error) {
			if done, err = r.Spoken(id, event); err == nil && done == nil {
				next, err = r.Next(id)
			}
			return err
		})
		if err != nil {
			return host.Spoken{}, err
		}
		if done != nil {
			return *done, nil
		}
		if next == nil {
			return host.Spoken{}, fmt.Errorf("the host is not to say event %s of Coalition %s", event, id)
		}
		if err := s.say(ctx, *next); err != nil {
			return host.Spoken{}, err
		}
	}
}

// say signs one thing. Another node may be first: that is as good.
func (s *Service) say(ctx context.Context, p host.Pending) error {
	key, err := s.key(p.HostKey)
	if err != nil {
		return err
	}
	sig, err := host.NewVoice(key.Key, p.Envelope.Sender).Sign(p)
	if err != nil {
		return err
	}
	p.Envelope.Sig = sig
	m, err := coalition.Read(canon.MustMarshal(p.Envelope))
	if err != nil {
		return err
	}
	verdict, err := s.review(ctx, m)
	if err != nil {
		return err
	}
	err = s.settle(ctx, m.EventID, verdict, func(v *steward.Verdict) error {
		_, err := act(ctx, s, host.KindSign, host.Sign{Coalition: p.Envelope.CoalitionID, Event: p.Envelope.EventID, Sig: sig, Verdict: v})
		return err
	})
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeBusy {
		return nil
	}
	return err
}
