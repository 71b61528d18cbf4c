package host

import (
	"encoding/json"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// The byte limit of a room that was opened under state-machine version 3 or later. Each seat has a
// share that no other can use, and may borrow from a pool. All guests of one code together stay
// below the point at which the room is full for anybody else.
const (
	roomBytes   = 32 << 20  // of all envelopes, as they were sent
	roomReserve = 2 << 20   // of roomBytes, for each priority above the lowest
	seatBytes   = 192 << 10 // a seat's own share
	seatReserve = 48 << 10  // of seatBytes, for planning and again for deciding
	ownerShares = 16        // the owner's agent compares with all others
	poolBytes   = 6 << 20
	maxBorrowed = 1 << 20 // by one seat
	smallBytes  = 4 << 10 // a participant's larger envelopes have the lowest priority
)

// PolicyRoomBytes is the policy_id of a budget_exhausted for a room's byte limit. The same
// message will never fit later.
const PolicyRoomBytes = "room_bytes"

// prefixSpace begins the key of a [space]: C/ for the room's, C/<participant> for a seat's.
const prefixSpace = "space/"

// space is what a room or a seat has used.
type space struct {
	Bytes    int    `json:"bytes"`
	Borrowed int    `json:"borrowed,omitempty"` // those of Bytes that are from the pool
	Owner    string `json:"owner,omitempty"`    // of a room
}

// priority orders messages by how long they still fit.
type priority int

const (
	talking priority = iota
	planning
	deciding
	managing
	parting // always fits: it happens once for each seat, and once for the room
)

func priorityOf(m coalition.Message, owner string) priority {
	if m.OnBehalfOf != coalition.HostParticipant && len(m.Text()) > smallBytes {
		return talking
	}
	switch body := m.Body().(type) {
	case coalition.Leave, coalition.Dissolve:
		return parting
	case coalition.Charter:
		return managing
	case coalition.Query, coalition.Propose, coalition.Tension, coalition.Decide, coalition.Commit, coalition.Done:
		return deciding
	case coalition.Say, coalition.Tool, coalition.Match: // a room can compare without messages
		return talking
	case coalition.Observe:
		var d struct{ Release, Reissue int }
		if body.Source != "document" {
			return talking
		} else if m.OnBehalfOf == owner && json.Unmarshal([]byte(body.Content), &d) == nil && (d.Release == 1 || d.Reissue == 1) {
			return managing
		}
	}
	return planning
}

// limitRoom starts to count a room's bytes. Its owner has the first seat of its settings.
func (s *step) limitRoom(b OpenRoom) error {
	if s.Version < feature.LastingRooms {
		return nil
	}
	var room space
	var settings struct {
		Seats []struct{ Participant string }
	}
	if json.Unmarshal(b.Settings, &settings) == nil && len(settings.Seats) > 0 {
		room.Owner = settings.Seats[0].Participant
	}
	return machine.Save(s.Tx, prefixSpace+b.Coalition+"/", room)
}

// occupy charges a message to its room and its sender's seat, or refuses it.
func (s *step) occupy(m coalition.Message) error {
	key := prefixSpace + m.CoalitionID + "/"
	room, err := machine.Load[space](s.Tx, key)
	if err != nil || room == nil {
		return err
	}
	size, p := len(m.Text()), priorityOf(m, room.Owner)
	if s.isNotice(m) { // it must still fit when talk has filled the room
		p = planning
	}
	if room.Bytes += size; p != parting && room.Bytes > roomBytes-int(managing-p)*roomReserve {
		return noSpace("this room has no space left for such a message; finish the plan, or start another room")
	}
	if m.OnBehalfOf != coalition.HostParticipant && p < managing {
		var seat space
		if _, err := machine.Read(s.Tx, key+m.OnBehalfOf, &seat); err != nil {
			return err
		}
		share := seatBytes - int(deciding-p)*seatReserve
		if m.OnBehalfOf == room.Owner {
			share *= ownerShares
		}
		if !seat.take(size, share, room) {
			return noSpace("you have used up your space in this room for such a message; you can still read and leave")
		}
		if err := machine.Save(s.Tx, key+m.OnBehalfOf, seat); err != nil {
			return err
		}
	}
	return machine.Save(s.Tx, key, room)
}

// take adds to a seat's bytes, and reports whether they fit in its share or else in the room's pool.
func (x *space) take(size, share int, room *space) bool {
	if x.Bytes += size; x.Bytes-x.Borrowed <= share {
		return true
	}
	x.Borrowed += size
	room.Borrowed += size
	return x.Borrowed <= maxBorrowed && room.Borrowed <= poolBytes
}

func noSpace(message string) error {
	return refusal(&coalition.Refusal{Code: coalition.BudgetExhausted, Detail: coalition.Detail{Message: message, PolicyID: PolicyRoomBytes}})
}

// ByteLimit is how many bytes of envelopes a Coalition takes; 0 if it has no limit.
func (r Reader) ByteLimit(id string) (int, error) {
	if limited, err := machine.Has(r.Tx, prefixSpace+id+"/"); !limited {
		return 0, err
	}
	return roomBytes, nil
}
