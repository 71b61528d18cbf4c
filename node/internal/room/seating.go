package room

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
)

// SeatRequest is the body of POST /v1/room/release, /v1/room/remove and /v1/room/reissue.
type SeatRequest struct {
	Seat string `json:"seat"`
}

// Reissued is the response of POST /v1/room/reissue.
type Reissued struct {
	Token string `json:"token"`
}

// leave also serves a member who has left, so that a repeated request erases a vault that the first did not.
func (h *routes) leave(ctx context.Context, r request) (any, error) {
	seat, err := h.firstSeat(ctx, r)
	if err == nil {
		err = r.decode(&struct{}{})
	}
	if err != nil {
		return nil, err
	}
	from, err := h.load(ctx, seat.Coalition)
	if err != nil {
		return nil, err
	}
	if seat.Participant == from.owner() {
		return nil, notOpen("end the room instead", "the owner cannot leave")
	}
	if m := from.member(seat.Participant); m != nil && !m.left {
		if _, err := from.submit(ctx, m.id, from.idOf("leave", m.id), everybody, coalition.Leave{}); err != nil {
			return nil, err
		}
	}
	return struct{}{}, seat.Release(ctx)
}

// guest is the member whose seat the owner wants to change.
func (c *caller) guest(seat string) (*member, error) {
	m := c.member(seat)
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case m == nil:
		return nil, machine.Refuse(machine.CodeNotFound, "use a seat from room.seats", "nobody has the seat %.64q", seat)
	case m == c.me:
		return nil, notOpen("name somebody else's seat", "this is your own seat")
	}
	return m, nil
}

// remove ends a guest's access first, so the room is never told of a removal that has not happened.
func (c *caller) remove(ctx context.Context, in SeatRequest) (any, error) {
	m, err := c.guest(in.Seat)
	if err == nil {
		_, err = c.cfg.Act(ctx, string(host.KindRemoveSeat), host.RemoveSeat{Coalition: c.id, Participant: m.id})
	}
	if err == nil {
		_, err = c.submit(ctx, c.me.id, c.idOf("remove", m.id), everybody, document{Release: 1, To: m.id, Status: "removed"}.observe())
	}
	return struct{}{}, err
}

// removes reports whether an event tells of a removal, which has withdrawn offers without an event of its own.
func (e *event) removes() bool {
	d, ok := e.body.(*document)
	return ok && d.Release == 1 && d.Status == "removed"
}

// reissue tells the room first: the owner could use the new token, so there must be no secret one.
func (c *caller) reissue(ctx context.Context, in SeatRequest) (any, error) {
	m, err := c.guest(in.Seat)
	if err != nil {
		return nil, err
	}
	if m.left || m.kind != kindPerson {
		return nil, notOpen("name a person who is in the room", "only the seat of somebody who joined in the room's pages, and has not left, can be reissued")
	}
	if _, err := c.submit(ctx, c.me.id, newID(), everybody, document{Reissue: 1, To: m.id}.observe()); err != nil {
		return nil, err
	}
	token := hosted.NewViewerToken(nil)
	for {
		seat, err := c.seat(m.id)
		if err == nil {
			err = seat.Reissue(ctx, c.cfg.Seats.Viewer(hosted.ViewerSecret(token)), keyInputs, keyBrowsers, keyTold)
		}
		if codeOf(err) != string(coalition.StaleSubject) {
			return Reissued{token}, err
		}
		if err := c.cfg.CatchUp(ctx); err != nil {
			return nil, err
		}
	}
}

func (c *caller) replaceCode(ctx context.Context, _ struct{}) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	c.secrets.Code = seats.NewCode()
	key, err := c.cfg.Host.Prove(a2a.Redemption{Code: c.secrets.Code}, "")
	if err != nil {
		return nil, err
	}
	body := host.ReplaceCode{Coalition: c.id, Code: key.Invitation, Seats: coalitionstart.MaxPeople, Planned: c.freeSeats("")}
	if body.SeatKey, body.Secrets, err = c.cfg.Seats.Seal(ctx, c.id, c.secrets); err != nil {
		return nil, err
	}
	_, err = c.cfg.Act(ctx, string(host.KindReplaceCode), body)
	return c.door(), err
}

// freeSeats are the planned seats to which the code admits: not those whose invitations the owner
// has asked for. The last is first, since the author of a draft hands out its invitations from the first.
func (r *room) freeSeats(role string) (ids []string) {
	for _, p := range slices.Backward(r.settings.Seats[1:]) {
		if r.member(p.Participant) == nil && (role == "" || role == p.Role) && !r.taken("invited/"+p.Participant) {
			ids = append(ids, p.Participant)
		}
	}
	return ids
}
