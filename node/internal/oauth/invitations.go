package oauth

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/host"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/room"
)

// codesPerHour limits the short codes that one address looks up, since they can be guessed.
const codesPerHour = 120

const defaultRole = "member"

// place is what the consent page shows of a seat, whether or not it has been taken.
type place struct {
	Coalition   string   `json:"coalition_id"`
	Participant string   `json:"participant"`
	Goal        string   `json:"goal"`
	Roles       []string `json:"roles"` // that it may take; the first is the default
	Room        bool     `json:"room"`
	enrolled    bool
}

// preview is the response of /oauth/consent/invitation.
type preview struct {
	place
	Door   *room.Door     `json:"door,omitempty"`
	Redeem a2a.Redemption `json:"redeem"` // the secret without its link
}

// readInvitation takes the secret out of what a person has pasted. A link's address is never contacted.
func readInvitation(text string) (a2a.Redemption, error) {
	secret := strings.Join(strings.Fields(text), "") // mail programs wrap long links
	short := len(secret) <= len("XXXX-XXXX")
	if strings.Contains(secret, "/") {
		link, _ := member.ParseInvitation(secret) // its advice is for commands
		secret, short = link.Code, link.Short
	}
	switch {
	case secret == "":
		return a2a.Redemption{}, machine.Refuse(host.CodeBadInvitation,
			"copy the whole link again, or type the short code", "this is not an invitation, or only a part of one")
	case short:
		return a2a.Redemption{Code: secret}, nil
	}
	return a2a.Redemption{Invitation: secret}, nil
}

// lookUp tells where an invitation leads, without using it. It refuses if this node could not
// grant the seat, so that nobody joins in vain.
func (s *Server) lookUp(r *http.Request) (any, error) {
	var body struct{ Invitation string }
	if json.NewDecoder(r.Body).Decode(&body) != nil {
		return nil, machine.Refuse(machine.CodeMalformed, "send {invitation}", "the body is not JSON")
	}
	how, err := readInvitation(body.Invitation)
	if err == nil && how.Code != "" {
		err = s.guesses.Charge(r, codesPerHour)
	}
	if err == nil {
		err = s.cfg.Coalitions.Seats.CheckVoter()
	}
	if err != nil {
		return nil, err
	}
	found, err := s.cfg.Coalitions.preview(r.Context(), how)
	if refusal, ok := machine.IsRefusal(err); ok && refusal.Code == host.CodeBadInvitation {
		err = machine.Refuse(host.CodeBadInvitation,
			"check it, or ask for a new one; if you have joined the room before, paste your own link",
			"this invitation is mistyped, used, closed or for another server")
	}
	if err != nil {
		return nil, err
	}
	_, err = s.displacedBy(r.Context(), seatRef{coalition: found.Coalition})
	return found, err
}

func (c Coalitions) preview(ctx context.Context, how a2a.Redemption) (preview, error) {
	out := preview{Redeem: how}
	key, err := c.Host.Prove(how, "")
	if err == nil {
		err = c.CatchUp(ctx)
	}
	if err != nil {
		return out, err
	}
	err = c.Read(func(state host.Reader) error {
		seat, err := state.Invitee(key.Invitation, how.Code != "")
		if err == nil {
			out.place, err = describePlace(state, seat)
		}
		return err
	})
	if err != nil || !out.Room || out.enrolled {
		return out, err
	}
	door, err := c.Rooms.Preview(ctx, out.Coalition)
	out.Door = &door
	return out, err
}

// describePlace shows nothing of the charter to an enrolled participant, such as a business,
// which sees less than a member.
func describePlace(state host.Reader, seat *host.Seat) (place, error) {
	p := place{Coalition: seat.Coalition, Participant: seat.Participant, Roles: append([]string{}, seat.Roles...)}
	record, roomErr := state.Room(p.Coalition)
	p.Room = record != nil
	enrolled, err := state.Enrolled(p.Coalition, p.Participant)
	p.enrolled = enrolled
	if err = cmp.Or(err, roomErr); err != nil || enrolled {
		return p, err
	}
	view, err := state.View(p.Coalition)
	if err != nil {
		return p, err
	}
	charter, err := view.Charter()
	if err != nil || charter == nil {
		return p, err
	}
	p.Goal = charter.Goal
	if len(p.Roles) == 0 {
		for _, role := range charter.Roles {
			p.Roles = append(p.Roles, role.ID)
		}
	}
	if i := slices.Index(p.Roles, defaultRole); i > 0 {
		p.Roles[0], p.Roles[i] = p.Roles[i], p.Roles[0]
	}
	return p, nil
}
