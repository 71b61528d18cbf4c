package room

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/rules/pack"
	"github.com/deliberd/deliberd/machine"
)

// The kinds of seat.
const (
	kindPerson = "person" // joined through the room's routes
	kindAgent  = "agent"  // a person's own agent, over MCP or A2A
	kindHelper = "helper"
	kindDevice = "device"
	kindHost   = "host"     // the owner of a standing room
	kindOther  = "business" // or another enrolled participant
)

// surfaceRoom in a join marks a person who answers in the room's own pages.
const surfaceRoom = "room"

// member is somebody who has joined.
type member struct {
	id, name, kind    string
	joinedAs          string // its first name, once that is corrected
	roles             []string
	late              bool // follows the room without deciding
	follows           bool // is late, but answers and may take jobs
	away              bool // cannot come at the time that is fixed
	left, removed     bool
	declined          bool     // has refused the present revision, even if it has rejoined since
	times             []string // the slots that it has told the room; nil: none told
	ownKeys           bool     // the cluster does not host its seat
	discloses         bool     // its part of every plan
	complete          uint64   // seq at which it last completed an answer with its own keys
	reissued          int
	accepted, refused bool              // the present charter
	answers           map[string]string // the status of each question, by id
	askedAt           time.Time         // when it joined, or was last asked again
	repliedAt         time.Time         // of its first answer since then
	answeredAt        time.Time         // of the last question that was open
	acted             uint64            // seq of its last offer or line

	latecomer  bool // joined after the first plan, and so never decides
	reopened   int  // how often its answer has put the time in question
	givenBack  int  // how often it has refused a job that a plan gave it
	returns    int  // how often it has made itself a decider again
	joined     *event
	contact    *event   // with its phone number
	advice     *event   // its agent's latest
	considered []string // the slots that it has answered about
	maybe      []string // those of times that suit it only if need be
	signed     uint64   // the revision of the charter that it has last accepted
	stated     uint64   // seq of its latest times, wish or terms
	terms      terms

	onlyChosen bool // gets no job that it has not named
	brings     int  // companions without seats of their own
	waiting    int  // its number on the waiting list; 0: it is not on it
}

func (m *member) label() string {
	switch {
	case m.kind == kindHelper:
		return "Helper " + strings.TrimPrefix(m.id, "helper-") + " (agent)"
	case m.kind == kindDevice:
		return cmp.Or(m.name, m.id) + deviceSuffix
	case m.kind == kindHost:
		return cmp.Or(m.name, "Host")
	}
	return cmp.Or(m.name, m.id)
}

// kindOf goes by the participant's name where it can, since only the host gives names.
func (s *snapshot) kindOf(e *event, join coalition.Join) string {
	id := e.from
	prefix, _, _ := strings.Cut(id, "-")
	switch {
	case id == s.owner() && s.record.Standing:
		return kindHost
	case prefix == kindHelper, prefix == kindDevice:
		return prefix
	case prefix == "business", prefix == "machine", prefix == "edge", len(join.RolesRequested) == 0:
		return kindOther
	case id == s.owner(), !e.ownKeys && slices.Contains(join.Surfaces, surfaceRoom):
		return kindPerson
	}
	return kindAgent
}

// people are those whose room it is: who came before it began, and have neither left nor refused.
func (s *snapshot) people() (all []*member) {
	for _, m := range s.members {
		if (m.kind == kindPerson || m.kind == kindAgent) && !m.late && !m.left && !m.refused {
			all = append(all, m)
		}
	}
	return all
}

// workers are the people and helpers who have accepted the charter, and for whom the room acts.
func (s *snapshot) workers() (all []*member) {
	for _, m := range s.members {
		if m.accepted && !m.left && (m.kind == kindHelper || m.kind == kindPerson && !m.out()) {
			all = append(all, m)
		}
	}
	return all
}

// capacity is how many people the room is meant for.
func (s *snapshot) capacity() int {
	if s.record.Standing {
		return len(s.settings.Seats) - 1
	}
	return len(s.settings.Seats)
}

func (s *snapshot) openSeats() int {
	if s.settings.OpenEnded {
		return 0
	}
	return max(0, s.capacity()-len(s.party())-s.seatedCompanions())
}

func (s *snapshot) allSigned() bool {
	return !s.settings.OpenEnded && s.openSeats() == 0 && !slices.ContainsFunc(s.people(), func(m *member) bool { return !m.accepted && s.maySign(m) })
}

// deciders are whom the charter should name.
func (s *snapshot) deciders() (ids []string) {
	for _, m := range s.people() {
		if s.may(m, pack.MayDecide) {
			ids = append(ids, m.id)
		}
	}
	slices.SortFunc(ids, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return ids
}

func (s *snapshot) namesDeciders() bool {
	ids := s.deciders()
	return len(ids) == len(s.charter.Deciders) && !slices.ContainsFunc(ids, func(id string) bool { return !slices.Contains(s.charter.Deciders, id) })
}

// agreed reports whether the charter names the seated people, and they have accepted it.
func (s *snapshot) agreed() bool {
	return s.namesDeciders() && !slices.ContainsFunc(s.charter.Deciders, func(id string) bool { return !s.member(id).accepted })
}

// out reports whether a member has no part in the plan.
func (m *member) out() bool {
	return m.left || m.refused || m.late && !m.follows && (m.kind == kindPerson || m.kind == kindAgent)
}

// anybody is a member who is in no narrower scope than the whole room.
var anybody = &member{id: "\x00"}

// lookOf is the same for names that a reader could not tell apart.
func lookOf(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.C, unicode.Z, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKC.String(name))
}

// nameTaken reports whether a name looks like one that another seat has or had.
func (s *snapshot) nameTaken(seat, name string) bool {
	holder, known := s.names[lookOf(name)]
	return known && holder != seat
}

// distinctName reserves a name for a seat, with a number if it is taken.
func (s *snapshot) distinctName(seat, name string) string {
	if lookOf(name) == "" {
		return ""
	}
	free := name
	for i := 2; s.nameTaken(seat, free); i++ {
		free = fmt.Sprint(name, " ", i)
	}
	s.names[lookOf(free)] = seat
	return free
}

// release has the room go on without somebody, who can still follow it and rejoin.
func (c *caller) release(ctx context.Context, in SeatRequest) (any, error) {
	m := c.member(in.Seat)
	switch err := c.checkOwner(); {
	case err != nil:
		return nil, err
	case m == nil || m.left || m.kind != kindPerson && m.kind != kindAgent:
		return nil, machine.Refuse(machine.CodeNotFound, "use a person's seat from room.seats", "nobody has the seat %.64q", in.Seat)
	case m == c.me || c.begun && slices.Equal(c.deciders(), []string{m.id}):
		return nil, notOpen("end the room instead", "the room cannot go on without this person")
	}
	return c.state(ctx, everybody, document{Release: 1, To: m.id})
}

func (c *caller) rejoin(ctx context.Context, _ struct{}) (any, error) {
	return c.state(ctx, everybody, document{Rejoin: 1})
}
