package room

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/machine"
)

// Where the event is, and how its people can be reached.

// PlaceRequest is the body of POST /v1/room/place (the owner). The response is [Sent].
type PlaceRequest struct {
	Place string `json:"place"`
}

// PhoneRequest is the body of POST /v1/room/phone. The response is [Sent].
type PhoneRequest struct {
	Phone string `json:"phone"`
}

const maxPhone = 32 // characters

func (c *caller) setPlace(ctx context.Context, in PlaceRequest) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	place, err := coalitionstart.CheckPlace(in.Place)
	if err != nil {
		return nil, err
	}
	return c.state(ctx, everybody, document{Place: 1, Text: place})
}

func (c *caller) setPhone(ctx context.Context, in PhoneRequest) (any, error) {
	// Address books put direction marks around a number.
	phone := strings.Join(strings.FieldsFunc(in.Phone, func(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cf) }), " ")
	foreign := func(r rune) bool {
		return !unicode.In(r, unicode.Nd, unicode.Pd) && !strings.ContainsRune("+＋()（）/. x#", r)
	}
	switch {
	case phone == "":
	case utf8.RuneCountInString(phone) > maxPhone || strings.ContainsFunc(phone, foreign) || !strings.ContainsFunc(phone, unicode.IsDigit):
		return nil, machine.Refuse(machine.CodeMalformed, "write it like +1 202 555 0123", "this is not a phone number")
	}
	return c.state(ctx, c.amongPeople(everybody), document{Contact: 1, Text: phone})
}

// amongPeople narrows the whole Coalition to the roles of its people, which later guests have too. The
// Steward lets contact details pass there, since the businesses that a room invites have no role.
func (s *snapshot) amongPeople(scope coalition.Scope) coalition.Scope {
	if scope.Audience != coalition.Everybody {
		return scope
	}
	var roles []string
	for _, m := range s.members {
		if (m.kind == kindPerson || m.kind == kindAgent) && !m.left {
			roles = append(roles, m.roles...)
		}
	}
	slices.Sort(roles)
	return coalition.Scope{Audience: coalition.Roles, Roles: slices.Compact(roles)}
}
