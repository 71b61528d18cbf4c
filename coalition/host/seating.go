package host

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// The actions by which a voter changes, for a room's owner, who has access to the room.
var (
	KindRemoveSeat = machine.DeclareAction(table, "remove_seat", nodes, "Remove a participant from a room, and end its token.",
		(*step).removeSeat, machine.Since(feature.Seating))
	KindReissueSeat = machine.DeclareAction(table, "reissue_seat", nodes, "Move a hosted seat of a room to a new viewer token.",
		(*step).reissueSeat, machine.Since(feature.Seating))
	KindReplaceCode = machine.DeclareAction(table, "replace_code", nodes, "Replace the short code of a room.", (*step).replaceCode, machine.Since(feature.Seating))
)

// RemoveSeat is the body of coalition.remove_seat.
type RemoveSeat struct {
	Coalition   string `json:"coalition" is:"ulid"`
	Participant string `json:"participant" minLength:"1" maxLength:"128"`
}

// ReissueSeat is the body of coalition.reissue_seat.
type ReissueSeat struct {
	Coalition string `json:"coalition" is:"ulid"`
	From      string `json:"from" is:"sha256" doc:"ID of the viewer token that has the seat."`
	Viewer    string `json:"viewer" is:"sha256" doc:"ID of the new viewer token."`
	Token     string `json:"token" is:"sha256" doc:"Hash of the seat's new bearer token."`
	Keys      string `json:"keys" minLength:"1" maxLength:"1024" doc:"The seat's keys, encrypted for the new viewer."`
	Revision  uint64 `json:"revision" minimum:"1" doc:"One more than the vault's stored revision."`
	Vault     string `json:"vault" minLength:"1" maxLength:"49152" doc:"The vault, encrypted for the new viewer."`
}

// ReplaceCode is the body of coalition.replace_code.
type ReplaceCode struct {
	Coalition string   `json:"coalition" is:"ulid"`
	Code      string   `json:"code" is:"key" doc:"x of the new code's public key"`
	Seats     int      `json:"seats" minimum:"1" maximum:"256" doc:"How many it admits."`
	SeatKey   string   `json:"seat_key" is:"sha256" doc:"Hash of the key that encrypts the secrets."`
	Secrets   string   `json:"secrets" minLength:"1" maxLength:"16384" doc:"The room's secrets with the new code, encrypted."`
	Planned   []string `json:"planned,omitempty" minLength:"1" maxLength:"128" maxItems:"256" doc:"Named seats to which the old code also admitted."`
}

// removeSeat has the effect of a coalition.leave, which only the participant could sign.
// It adds no event to the Coalition's log, and can be repeated.
func (s *step) removeSeat(b RemoveSeat) (Done, error) {
	if err := s.runningRoom(b.Coalition); err != nil {
		return Done{}, err
	}
	seat, err := s.seat(b.Coalition, b.Participant)
	if err != nil {
		return Done{}, err
	}
	if seat == nil || !seat.Joined {
		return Done{}, machine.Refuse(machine.CodeNotFound, "name a member of the room", "%s has not joined", b.Participant)
	}
	r, err := s.room(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	if !seat.Left {
		leave := lifecycle.Event{Seq: r.Size, At: s.Now, Type: coalition.TypeLeave, From: seat.Participant, Scope: coalition.Scope{Audience: coalition.Everybody}, Payload: coalition.Leave{}}
		if err := s.life(r.ID).Apply(leave); err != nil {
			return Done{}, refusal(err)
		}
	}
	if seat.WasHosted, err = (Reader{Tx: s.Tx}).EverHosted(r.ID, seat.Participant); err != nil {
		return Done{}, err
	}
	err = s.revoke(r.ID, *seat)
	seat.Left, seat.Token = true, ""
	return Done{}, errors.Join(err, s.saveSeat(seat))
}

// revoke ends the tokens of seats, and erases the keys and vaults of those that are hosted.
func (s *step) revoke(id string, seats ...Seat) error {
	var viewers []string
	err := machine.EachRecord(s.Tx, prefixHosted+id+"/", "", func(viewer string, h *HostedSeat) (bool, error) {
		s.Work.Spend(10)
		if slices.ContainsFunc(seats, func(seat Seat) bool { return seat.Participant == h.Participant }) {
			viewers = append(viewers, viewer)
		}
		return true, nil
	})
	for _, viewer := range viewers {
		name := id + "/" + viewer
		for _, key := range []string{prefixHosted + name, prefixSecrets + name, prefixHostedCard + name, prefixViewer + viewer + "/" + id} {
			err = errors.Join(err, s.Delete([]byte(key)))
		}
	}
	for _, seat := range seats {
		err = errors.Join(err, s.Delete([]byte(prefixToken+seat.Token)))
	}
	return err
}

// reissueSeat keeps the participant and its keys, so what it has signed still counts.
func (s *step) reissueSeat(b ReissueSeat) (Done, error) {
	if err := s.runningRoom(b.Coalition); err != nil {
		return Done{}, err
	}
	read := Reader{Tx: s.Tx, Now: s.Now}
	link, seat, err := read.hosted(b.Coalition, b.From)
	if err != nil {
		return Done{}, err
	}
	if seat == nil || seat.Left {
		return Done{}, machine.Refuse(machine.CodeNotFound, "name a member whose keys the cluster keeps", "there is no such hosted seat")
	}
	for _, prefix := range []string{prefixToken + b.Token, prefixViewer + b.Viewer} {
		if n, err := machine.Count(s.Tx, prefix, 1); err != nil {
			return Done{}, err
		} else if n > 0 {
			return Done{}, machine.Refuse(machine.CodeAlreadyExists, "make a new token", "the token has a seat already")
		}
	}
	secrets, err := read.SeatSecrets(b.Coalition, b.From)
	if err != nil {
		return Done{}, err
	}
	if secrets == nil || b.Revision != secrets.Revision+1 {
		return Done{}, machine.Refuse(string(coalition.StaleSubject), "try again", "the seat's vault has changed meanwhile")
	}
	card, err := s.Get([]byte(prefixHostedCard + b.Coalition + "/" + b.From))
	card = bytes.Clone(card)
	if err := errors.Join(err, s.revoke(b.Coalition, *seat)); err != nil {
		return Done{}, err
	}
	link.Viewer, link.Token, seat.Token = b.Viewer, b.Token, b.Token
	return Done{}, errors.Join(
		s.saveHosted(*link, SeatSecrets{SeatKey: secrets.SeatKey, Keys: b.Keys, Vault: b.Vault, Revision: b.Revision}, card),
		machine.Save(s.Tx, prefixToken+b.Token, place{b.Coalition, seat.Participant}),
		s.saveSeat(seat))
}

// replaceCode also ends the tokens that the old code has given to those who have not joined.
// The owner cannot see them, and they could otherwise join later.
func (s *step) replaceCode(b ReplaceCode) (Done, error) {
	if err := s.runningRoom(b.Coalition); err != nil {
		return Done{}, err
	}
	if _, err := s.admit(Admit{Coalition: b.Coalition, Code: b.Code, Seats: &b.Seats}); err != nil {
		return Done{}, err
	}
	record, err := Reader{Tx: s.Tx}.Room(b.Coalition)
	if err != nil {
		return Done{}, err
	}
	record.SeatKey, record.Secrets = b.SeatKey, b.Secrets
	seats, err := s.seats(b.Coalition)
	s.Work.Spend(10 * len(seats))
	arrivals := slices.DeleteFunc(seats, func(seat Seat) bool {
		return seat.Joined || !strings.HasPrefix(seat.Participant, guest) && !slices.Contains(b.Planned, seat.Participant)
	})
	for _, seat := range arrivals {
		err = errors.Join(err, s.Delete([]byte(prefixSeat+b.Coalition+"/"+seat.Participant)))
	}
	return Done{}, errors.Join(err, s.revoke(b.Coalition, arrivals...), machine.Save(s.Tx, prefixHostedRoom+b.Coalition, record))
}
