package room

import (
	"cmp"
	"context"

	"github.com/deliberd/deliberd/internal/service/coalitionstart"
	"github.com/deliberd/deliberd/machine"
)

// The title and people's names can be corrected. Nobody is asked again, so the room keeps showing what they were.

// TitleRequest is the body of POST /v1/room/title (the owner). The response is [Sent].
type TitleRequest struct {
	Title string `json:"title"`
}

// NameRequest is the body of POST /v1/room/name. The response is [Sent].
type NameRequest struct {
	Name string `json:"name"`
	Seat string `json:"seat,omitempty"` // "": the caller's
}

// retitling is empty until the owner corrects the title.
type retitling struct {
	newTitle  string
	plannedAs string // the title at the first plan, if it was corrected after that
}

func (s *snapshot) noteTitle(title string) {
	if s.planned() {
		s.plannedAs = cmp.Or(s.plannedAs, s.title())
	}
	s.newTitle = clip(title, coalitionstart.MaxTitle)
}

// mayRename leaves out a seat with its own keys, since nobody else speaks for it.
func (s *snapshot) mayRename(by, m *member) bool {
	return m != nil && !m.left && (m == by || by.id == s.owner() && m.kind == kindPerson)
}

func (s *snapshot) noteName(by, m *member, name string) {
	if s.mayRename(by, m) {
		m.joinedAs = cmp.Or(m.joinedAs, m.name)
		m.name = cmp.Or(s.distinctName(m.id, clip(name, maxName)), m.name)
	}
}

func (c *caller) retitle(ctx context.Context, in TitleRequest) (any, error) {
	if err := c.checkOwner(); err != nil {
		return nil, err
	}
	title, err := coalitionstart.CheckTitle(in.Title)
	if err != nil {
		return nil, err
	}
	return c.state(ctx, everybody, document{Retitle: 1, Title: title})
}

func (c *caller) rename(ctx context.Context, in NameRequest) (any, error) {
	m := c.member(cmp.Or(in.Seat, c.me.id))
	name, err := displayName(in.Name)
	switch {
	case m == nil || m.left:
		return nil, machine.Refuse(machine.CodeNotFound, "use a seat from room.seats", "nobody has the seat %.64q", in.Seat)
	case !c.mayRename(c.me, m):
		return nil, notYours("that member, or the owner for a guest of the page,")
	case err != nil:
		return nil, err
	case lookOf(name) == "":
		return nil, machine.Refuse(machine.CodeMalformed, "use a first name or a nickname", "the name is empty")
	case c.nameTaken(m.id, name):
		return nil, notOpen("add an initial, or use a nickname", "somebody else in the room has or had this name")
	}
	return c.state(ctx, everybody, document{Rename: 1, To: m.id, Name: name})
}
