package oauth

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/seats"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/room"
)

// The browser takes a seat as any other hosted member does, and then calls these routes with its viewer token:
//
//	GET  /oauth/seats/{coalition}         the seat, and how many clients have it at this node
//	POST /oauth/seats/{coalition}/code    the redirect with the code, for the authorization request in the query
//	POST /oauth/seats/{coalition}/revoke  ends the grants of those clients

// Coalitions is what a [Server] needs to grant hosted seats.
type Coalitions struct {
	Host  seats.Host
	Seats *seats.Service
	Rooms *room.Service
	// Read hands over the final state of machine coalition at this node.
	Read func(func(host.Reader) error) error
	// CatchUp returns once this node has what the cluster had when it was called.
	CatchUp func(context.Context) error
	// Join sends the coalition.join of a redeemed seat.
	Join func(ctx context.Context, viewerToken, coalitionID string, roles []string) error
}

func (c Coalitions) viewer(token string) seats.Viewer {
	return c.Seats.Viewer(hosted.ViewerSecret(token))
}

// seat refuses with unauthenticated unless a viewer token has a seat in the Coalition now.
func (c Coalitions) seat(ctx context.Context, token, id string) (*seats.Seat, error) {
	all, err := c.viewer(token).Seats(ctx)
	if err != nil {
		return nil, err
	}
	for _, seat := range all {
		if seat.Coalition == id {
			return seat, nil
		}
	}
	return nil, machine.Refuse(hosted.CodeUnauthenticated, "ask the organizer for a new link",
		"the seat has been given up, removed or reissued, or its Coalition is over")
}

// heldSeat is the seat of a request's viewer token, and the response of /oauth/seats/{coalition}.
type heldSeat struct {
	place
	Joined  bool `json:"joined"`
	Clients int  `json:"clients"`
	ref     seatRef
	ended   bool
}

func (s *Server) heldSeat(r *http.Request) (heldSeat, error) {
	c, token := s.cfg.Coalitions, httpapi.Bearer(r)
	seat, err := c.seat(r.Context(), token, r.PathValue("coalition"))
	if err != nil {
		return heldSeat{}, err
	}
	held := heldSeat{Joined: seat.Joined, ref: seatRef{seat.Coalition, c.viewer(token).ID()}, ended: seat.Ended()}
	held.Clients = len(s.grantsOf(held.ref))
	err = c.Read(func(state host.Reader) error {
		record, err := state.Seat(seat.Coalition, seat.Participant)
		if record != nil {
			held.place, err = describePlace(state, record)
		}
		return err
	})
	return held, err
}

// grantSeat joins the Coalition if the seat has not, so that the client can use its tools at once.
func (s *Server) grantSeat(r *http.Request) (any, error) {
	req, err := s.readRequest(r)
	if err != nil {
		return nil, err
	}
	var body struct{ Roles []string }
	if json.NewDecoder(r.Body).Decode(&body) != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "send {roles}, or {}", "the body is not JSON")
	}
	held, err := s.heldSeat(r)
	if err == nil {
		err = s.checkGrantable(r.Context(), held)
	}
	if err == nil && !held.Joined {
		if len(body.Roles) == 0 && len(held.Roles) > 0 {
			body.Roles = held.Roles[:1]
		}
		err = s.cfg.Coalitions.Join(r.Context(), httpapi.Bearer(r), held.ref.coalition, body.Roles)
	}
	if err != nil {
		return nil, err
	}
	req.UserID, req.Scope = held.Participant, seatScope
	return s.redirectWithCode(req, consent{secret: httpapi.Bearer(r), coalition: held.ref.coalition})
}

func (s *Server) checkGrantable(ctx context.Context, held heldSeat) error {
	if held.ended {
		return machine.Refuse(string(coalition.StageMismatch), "choose another seat, or paste an invitation",
			"this room or Coalition has ended")
	}
	_, err := s.displacedBy(ctx, held.ref)
	return cmp.Or(s.cfg.Coalitions.Seats.CheckVoter(), err)
}

// revokeSeat disconnects a seat's clients. The person keeps the seat.
func (s *Server) revokeSeat(r *http.Request) (any, error) {
	held, err := s.heldSeat(r)
	if err != nil {
		return nil, err
	}
	s.issuing.Lock()
	defer s.issuing.Unlock()
	s.codes.drop(httpapi.Bearer(r))
	return struct{}{}, s.deleteGrants(s.grantsOf(held.ref))
}
