package room

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/roomview"
	"github.com/deliberd/deliberd/internal/service/seats"
)

// What a room offers the surfaces that do not read its feed. The caller has authenticated the participant.

// Overview describes a room to a member. It is nil outside rooms, and for enrolled participants.
func (s *Service) Overview(ctx context.Context, id, participant string) (o *roomview.Overview, err error) {
	if err := s.cfg.CatchUp(ctx); err != nil {
		return nil, err
	}
	if _, err := s.load(ctx, id); err != nil && codeOf(err) != codeNotOpen { // it fetches the key of the vaults
		return nil, err
	}
	err = s.cfg.Read(func(r host.Reader) error {
		snap, err := s.snapshot(r, id)
		m := snap.viewer(participant)
		if err != nil || m == nil {
			return err
		}
		var vault seats.Values
		seat, err := s.cfg.Seats.Member(r, id, participant)
		if seat != nil {
			vault = seat.Peek()
		}
		o = snap.overview(m, vault, timeOf(r.Now))
		return err
	})
	return o, err
}

// Answer takes the answer of a hosted seat's person. It may sign for them, so it must come from that person.
func (s *Service) Answer(ctx context.Context, id, participant string, in roomview.Answer) (*roomview.Overview, error) {
	c, err := s.callerAt(ctx, id, participant)
	if err != nil {
		return nil, err
	}
	return c.answer(ctx, in)
}

// Agree signs what an overview asks of a hosted seat's person, so it must come from that person.
func (s *Service) Agree(ctx context.Context, id, participant string, in roomview.Agreement) (*roomview.Overview, error) {
	c, err := s.callerAt(ctx, id, participant)
	if err != nil {
		return nil, err
	}
	return c.agree(ctx, in)
}

// Introduce names a hosted seat, unless it has a name.
func (s *Service) Introduce(ctx context.Context, id, participant, name string) error {
	name, err := displayName(name)
	if err != nil || name == "" {
		return err
	}
	c, err := s.callerAt(ctx, id, participant)
	if err != nil {
		return err
	}
	return c.introduce(ctx, participant, name)
}

func (s *Service) callerAt(ctx context.Context, id, participant string) (*caller, error) {
	c := &caller{room: &room{snapshot: &snapshot{id: id}, service: s, cfg: &s.cfg}, me: &member{id: participant}}
	return c, c.refresh(ctx)
}

// ownOverview also serves an agent with its own keys, and a room that has ended.
func (h *routes) ownOverview(ctx context.Context, r request) (any, error) {
	id, participant, err := h.reader(ctx, r)
	if err != nil {
		return nil, err
	}
	leave, err := h.waiting.Enter(id+"/"+participant, id)
	if err != nil {
		return nil, err
	}
	defer leave()
	o, err := h.Overview(ctx, id, participant)
	if err == nil && o == nil {
		err = notOpen("read the Coalition's log", "this Coalition is no room, or you are not one of its people")
	}
	return o, err
}

func (h *routes) reader(ctx context.Context, r request) (id, participant string, err error) {
	if token := httpapi.Bearer(r.Request); token != "" && !hosted.IsToken(token) {
		if agent, err := h.cfg.Host.Authenticate(ctx, token); err == nil {
			api.Vouch(ctx)
			return agent.CoalitionID, agent.Participant, nil
		}
	}
	seat, err := h.firstSeat(ctx, r)
	if err != nil {
		return "", "", err
	}
	return seat.Coalition, seat.Participant, nil
}
