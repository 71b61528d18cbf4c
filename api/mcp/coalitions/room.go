package coalitions

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/service/roomview"
)

// roomHost is a node's host, whose rooms act for the seats that the voters hold.
type roomHost interface {
	Rooms() roomview.Rooms
}

// roomActs reports whether a room can send messages for the caller. Other seats send their own.
func (c *call) roomActs() bool {
	_, held := c.account.store.(*replicated)
	return held && c.rooms != nil
}

// survey is [seat.look] that also reads the overview, if the Coalition is a room.
func (s *seat) survey(ctx context.Context) (err error) {
	if s.reading, err = roomview.Read(ctx, s.Member); err != nil {
		return err
	}
	s.view = s.reading.View
	return s.checkJoined()
}

// surveyed is the caller's seat, closed again, with what it has seen.
func (c *call) surveyed(ctx context.Context, coalitionID string) (seen *seat, err error) {
	err = c.seated(ctx, coalitionID, func(ctx context.Context, s *seat) error {
		seen = s
		return s.survey(ctx)
	})
	return seen, err
}

// inRoom is the part of a result that describes a room. It is empty in other Coalitions.
type inRoom struct {
	Room *roomview.Overview `json:"room,omitempty"`
	// OwnKeys marks a seat that the room cannot sign for. Its times cannot be private.
	OwnKeys bool   `json:"own_keys,omitempty"`
	Caveat  string `json:"caveat,omitempty"`
}

func (c *call) inRoom(s *seat) inRoom {
	out := inRoom{Room: s.reading.Room, Caveat: s.reading.Warning()}
	if out.Room != nil && !c.roomActs() {
		out.OwnKeys, out.Caveat = true, roomview.HostsWord
	}
	return out
}

func (r inRoom) text() string {
	if r.Room == nil {
		return r.Caveat
	}
	return paragraphs(r.Room.Text().String(), r.Caveat)
}

func paragraphs(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(p string) bool { return p == "" }), "\n\n")
}

// document is a public observation that a room reads (docs/reference/rooms.md).
func document(fields map[string]any) message {
	text, _ := json.Marshal(fields) // strings and numbers
	return message{body: coalition.Observe{Source: "document", Content: string(text)}}
}

// enter names a seat that has joined a room, and lets the room show its jobs. It does nothing in other Coalitions.
func (c *call) enter(ctx context.Context, coalitionID, name string) (inRoom, error) {
	s, err := c.surveyed(ctx, coalitionID)
	if err != nil {
		return inRoom{}, err
	}
	if s.reading.Room == nil || s.view.Ended != "" {
		return c.inRoom(s), nil
	}
	if !c.roomActs() {
		err = c.introduceOwn(ctx, coalitionID, name)
	} else if name != "" {
		err = c.rooms.Introduce(ctx, coalitionID, s.Participant(), name)
	}
	if err == nil {
		s, err = c.surveyed(ctx, coalitionID)
	}
	if err != nil {
		return inRoom{}, err
	}
	return c.inRoom(s), nil
}
