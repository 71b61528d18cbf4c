package hosting

import (
	"context"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// Destination is the Coalition that a redemption would admit to now. It orders nothing,
// and refuses as [Service.Redeem] does.
func (s *Service) Destination(ctx context.Context, r a2a.Redemption) (a2a.Created, error) {
	key, err := s.redemptionKey(r)
	if err != nil {
		return a2a.Created{}, err
	}
	var id string
	err = s.judge(ctx, func(state host.Reader) (err error) {
		id, err = state.Admits(key.Public().X(), r.Code != "")
		return err
	})
	if err != nil {
		return a2a.Created{}, err
	}
	return s.invited(id, nil)
}

// Prove makes the body that redeems r for a bearer token. It orders nothing. Without a
// card, only the body's Invitation is set.
func (s *Service) Prove(r a2a.Redemption, token string) (host.Redeem, error) {
	key, err := s.redemptionKey(r)
	if err != nil {
		return host.Redeem{}, err
	}
	if r.Card == nil {
		return host.Redeem{Invitation: key.Public().X()}, nil
	}
	return s.proven(key, host.Redeem{Invitation: key.Public().X(), Token: hashOf(token), CardURL: r.CardURL, Card: r.Card})
}

// Ended reports whether this node knows a Coalition to be dissolved.
func (s *Service) Ended(id string) (ended bool, err error) {
	err = s.cfg.Read(func(r host.Reader) error {
		head, err := r.Head(id)
		if ended = head != nil && head.Ended; head != nil || err != nil {
			return err
		}
		stubs, err := r.StubsHead(id)
		ended = stubs != nil
		return err
	})
	return ended, err
}

// Record has the host say what this node saw an agent do. A node speaks as the host only
// in its own operator's Coalitions; in others nothing is ordered. Such events carry no
// authority, and a host may leave them out ("Tool activity").
func (s *Service) Record(ctx context.Context, id string, activity coalition.Tool) {
	_, err := s.Coalitions(ctx, id)
	if err == nil {
		_, err = s.Originate(ctx, id, a2a.Event{Type: coalition.TypeTool, Payload: canon.MustMarshal(screened(activity))})
	}
	if err != nil {
		s.cfg.Log.Debug("a tool call was not recorded", "coalition", id, "err", err)
	}
}
