package hosting

import (
	"context"
	"errors"
	"strings"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

var _ a2a.Admitter = (*Service)(nil)

// Admit implements a2a.Admitter. The state never holds the code.
func (s *Service) Admit(ctx context.Context, id string, how a2a.Admittance) (out a2a.Admitted, err error) {
	body := host.Admit{Coalition: id, Seats: how.Seats, Listed: how.Listed, Roles: how.Roles}
	if how.Seats != nil && *how.Seats > 0 {
		out.Code = seats.NewCode()
		key, err := host.CodeKey(s.cfg.Cluster, out.Code)
		if err != nil {
			return out, err
		}
		body.Code = key.Public().X()
	}
	if _, err := act(ctx, s, host.KindAdmit, body); err != nil {
		return a2a.Admitted{}, err
	}
	known, err := s.invited(id, nil)
	out.HostCardURL, out.HostKey = known.HostCardURL, known.HostKey
	return out, err
}

// codeKey is the key of a code that is as long as those of [seats.NewCode].
func (s *Service) codeKey(code string) (sign.Key, error) {
	if plain := strings.NewReplacer("-", "", " ", "").Replace(code); len(plain) != 8 {
		return sign.Key{}, errors.New("a short code has 8 letters and digits")
	}
	return host.CodeKey(s.cfg.Cluster, code)
}

// Respond implements a2a.Admitter.
func (s *Service) Respond(ctx context.Context, id, knock string, yes bool) error {
	_, err := act(ctx, s, host.KindRespond, host.Respond{Coalition: id, Knock: knock, Yes: yes})
	return err
}

// listingsPage is how many listed Coalitions are looked at for one answer.
const listingsPage = 50

// Listed implements a2a.Admitter.
func (s *Service) Listed(ctx context.Context, after string) (a2a.Listings, error) {
	out := a2a.Listings{Coalitions: []a2a.Listing{}}
	if err := s.cfg.CatchUp(ctx); err != nil {
		return out, err
	}
	err := s.cfg.Read(func(r host.Reader) error {
		all, next, err := r.Listed(after, listingsPage)
		for _, l := range all {
			out.Coalitions = append(out.Coalitions, a2a.Listing{CoalitionID: l.Coalition, Goal: l.Goal})
		}
		out.Next = next
		return err
	})
	return out, err
}

// Knock implements a2a.Admitter.
func (s *Service) Knock(ctx context.Context, id string, k a2a.Knock) error {
	body := host.Knock{Coalition: id, Key: k.Key, Name: k.Name}
	if err := s.judge(ctx, func(r host.Reader) error { return r.Knock(body) }); err != nil {
		return err
	}
	_, err := act(ctx, s, host.KindKnock, body)
	return err
}

// Answer implements a2a.Admitter. The knock's secret is itself the invitation that
// a yes makes of it, and is looked up by its public key: no comparison could tell
// how much of a guess is right.
func (s *Service) Answer(ctx context.Context, id, secret string) (a2a.Answered, error) {
	key, err := invitationKey(secret)
	if err != nil {
		return a2a.Answered{}, machine.Malformed("secret: %v", err)
	}
	if err := s.cfg.CatchUp(ctx); err != nil {
		return a2a.Answered{}, err
	}
	out := a2a.Answered{Answer: "no"}
	err = s.cfg.Read(func(r host.Reader) error {
		waits, admitted, err := r.Knocks(id, key.Public().X())
		if waits {
			out.Answer = "waiting"
		} else if admitted {
			out = a2a.Answered{Answer: "yes", Invitation: secret}
		}
		return err
	})
	return out, err
}
