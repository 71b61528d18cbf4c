package host

import (
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// A room is a Coalition that the voters run for its hosted members. Every voter directs it,
// so it survives its opener. The keys last as long as the members' tokens:
//
//	hostedroom/C       OpenRoom
//	roomstep/C/<key>   the id of the host's event for a step; "" if it has none
//	standing           the id of the latest standing room
const (
	prefixHostedRoom = "hostedroom/"
	prefixRoomStep   = "roomstep/"
	keyStanding      = "standing"
)

// The actions on rooms.
var (
	KindOpenRoom = machine.DeclareAction(table, "open_room", nodes, "Make a Coalition that you created a room, which every voter directs.",
		(*step).openRoom, machine.Since(feature.Rooms))
	KindRoomStep = machine.DeclareAction(table, "room_step", nodes, "Send a host message or propose plans in a room, at most once for each key.",
		(*step).roomStep, machine.Since(feature.Rooms))
)

// OpenRoom is the body of coalition.open_room, and the record of a room.
type OpenRoom struct {
	Coalition string          `json:"coalition" is:"ulid"`
	Settings  json.RawMessage `json:"settings" type:"object" maxBytes:"32768" doc:"The room's seats and time slots."`
	SeatKey   string          `json:"seat_key" is:"sha256" doc:"Hash of the key that encrypts the secrets."`
	Secrets   string          `json:"secrets" minLength:"1" maxLength:"16384" doc:"The room's short code and invitations, encrypted."`
	Standing  bool            `json:"standing,omitempty" doc:"It is the cluster's one standing room."`

	LateGuests bool `json:"late_guests,omitempty" since:"4" doc:"People can also join after planning has started."`
}

// RoomStep is the body of coalition.room_step. Without a message or a plan it only takes the key.
type RoomStep struct {
	Coalition string     `json:"coalition" is:"ulid"`
	Key       string     `json:"key" minLength:"1" maxLength:"128" doc:"Names the step."`
	Originate *Originate `json:"originate,omitempty"`
	Plan      *Plan      `json:"plan,omitempty"`
}

// Stepped is the answer of coalition.room_step.
type Stepped struct {
	Event    string `json:"event,omitempty"`
	Repeated bool   `json:"repeated,omitempty"` // the key was taken before, and nothing has changed
}

func (s *step) openRoom(b OpenRoom) (Done, error) {
	r, err := s.running(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	read := Reader{Tx: s.Tx}
	old, err := read.Room(b.Coalition)
	if err == nil && old == nil && b.Standing {
		old, err = read.StandingRoom()
	}
	if err != nil {
		return Done{}, err
	}
	if old != nil {
		return Done{}, machine.Refuse(machine.CodeAlreadyExists, "use the room that is open", "Coalition %s is that room already", old.Coalition)
	}
	if b.Standing {
		err = machine.Save(s.Tx, keyStanding, b.Coalition)
	} else if s.Version >= feature.LastingRooms {
		r.Lasting, r.LateGuests = true, b.LateGuests
		err = s.saveRoom(r)
	}
	return Done{}, errors.Join(err, s.limitRoom(b), machine.Save(s.Tx, prefixHostedRoom+b.Coalition, b))
}

func (s *step) roomStep(b RoomStep) (out Stepped, err error) {
	if err := s.runningRoom(b.Coalition); err != nil {
		return out, err
	}
	if out.Event, out.Repeated, err = (Reader{Tx: s.Tx}).RoomStep(b.Coalition, b.Key); err != nil || out.Repeated {
		return out, err
	}
	var planned Planned
	switch {
	case b.Originate != nil && b.Plan == nil && b.Originate.Coalition == b.Coalition:
		planned.Asked, err = s.originate(*b.Originate)
	case b.Plan != nil && b.Originate == nil && b.Plan.Coalition == b.Coalition:
		planned, err = s.plan(*b.Plan)
	case b.Originate != nil || b.Plan != nil:
		err = machine.Malformed("a step has one message or one plan, for its own Coalition")
	}
	if err != nil {
		return out, err
	}
	return Stepped{Event: planned.Event}, machine.Save(s.Tx, prefixRoomStep+b.Coalition+"/"+b.Key, planned.Event)
}

// runningRoom refuses unless the actor directs a room that has not ended.
func (s *step) runningRoom(id string) error {
	if _, err := s.running(id); err != nil {
		return err
	}
	if is, err := machine.Has(s.Tx, prefixHostedRoom+id); err != nil || is {
		return err
	}
	return machine.Refuse(machine.CodeNotFound, "use coalition.originate", "the Coalition is no room")
}

// directsRoom reports whether a Coalition is a room, and a node one of its voters.
func (s *step) directsRoom(id, node string) (bool, error) {
	if is, err := machine.Has(s.Tx, prefixHostedRoom+id); err != nil || !is {
		return false, err
	}
	voters, _, err := s.World.Committee(s.Epoch)
	return err == nil && votes(voters, node), err
}

// eraseRoom is part of the end of a Coalition's tokens.
func (s *step) eraseRoom(id string) error {
	return errors.Join(s.erase(prefixHostedRoom+id, nil), s.erase(prefixRoomStep+id+"/", nil), s.erasePictures(id))
}

// Room is nil for a Coalition that is no room.
func (r Reader) Room(id string) (*OpenRoom, error) {
	return machine.Load[OpenRoom](r.Tx, prefixHostedRoom+id)
}

// Rooms lists the rooms that have not ended.
func (r Reader) Rooms() (ids []string, err error) {
	err = machine.Each(r.Tx, prefixHostedRoom, "", func(id string, _ []byte) (bool, error) {
		head, err := r.Head(id)
		if head != nil && !head.Ended {
			ids = append(ids, id)
		}
		return true, err
	})
	return ids, err
}

// StandingRoom is nil unless a standing room is running.
func (r Reader) StandingRoom() (*OpenRoom, error) {
	id, err := machine.Load[string](r.Tx, keyStanding)
	if err != nil || id == nil {
		return nil, err
	}
	if head, err := r.Head(*id); err != nil || head == nil || head.Ended {
		return nil, err
	}
	return r.Room(*id)
}

// RoomStep reports whether a step was taken, and its event if it has one. A step whose
// message was refused when it was to be signed counts as not taken.
func (r Reader) RoomStep(id, key string) (name string, taken bool, err error) {
	at, err := machine.Load[string](r.Tx, prefixRoomStep+id+"/"+key)
	if err != nil || at == nil {
		return "", false, err
	}
	e, err := event(r.Tx, id, *at)
	if err != nil || e != nil && e.Refused != nil {
		return "", false, err
	}
	return *at, true, nil
}

// Enrolled reports whether a participant is a business, a machine or an edge.
func (r Reader) Enrolled(id, participant string) (bool, error) {
	as, err := enrollment(r.Tx, id, participant)
	return as != nil, err
}

// CoalitionOfCode is the Coalition that has a short code's key, even if the code admits nobody; otherwise "".
func (r Reader) CoalitionOfCode(x string) (id string, err error) {
	_, err = machine.Read(r.Tx, prefixCode+x, &id)
	return id, err
}
