package voiding

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// The open tool calls of a revoked requester end too, since nobody is left who may run them. A protocol
// asks [Why] before anything can decide a call, so this sweep only clears the inboxes, and can come last.

// RevokedReason is recorded with the end of a revoked requester's tool call.
const RevokedReason = "its requester has been revoked"

const keyRevoked = "!revoked" // in the keys of each protocol, while its sweep is unfinished

// Why is the reason for which an open decision from the entry opened must end if it is on a tool call, or "".
func Why(s *machine.Step, opened uint64, requester string) (string, error) {
	if covered, err := Covers(s.Tx, opened); err != nil || covered {
		return Reason, err
	}
	if opened == 0 { // a decision from before version 4 keeps its rules
		return "", nil
	}
	who, known, err := s.World.Principal(requester)
	if err != nil || !known || who.Active {
		return "", err
	}
	return RevokedReason, nil
}

// Revokes reports whether an event ends principals. Those of a retired operator have no event of their own.
func Revokes(ctx machine.Ctx, e machine.Event) bool {
	if ctx.Version < feature.Voiding || e.Type != "registry.revoked" && e.Type != "registry.retired" {
		return false
	}
	var only struct{ KID string }
	return json.Unmarshal(canon.MustMarshal(e.Data), &only) == nil && only.KID == ""
}

// BeginRevoked starts a sweep for revoked requesters. An unfinished one goes on and is then repeated,
// so that further revocations cannot keep it from its end.
func BeginRevoked(tx machine.Tx) error {
	s, err := machine.Load[sweep](tx, keyRevoked)
	if err != nil {
		return err
	}
	if s == nil {
		s = new(sweep)
	}
	s.Again = s.After != ""
	return machine.Save(tx, keyRevoked, s)
}

// ContinueRevoked is [Continue] for that sweep.
func ContinueRevoked(tx machine.Tx, work *machine.Work, visit func(id string) error, prefixes ...string) error {
	return advance(tx, keyRevoked, work, visit, prefixes)
}
