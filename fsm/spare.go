package fsm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/machine"
)

// reservationKey holds a [Kept] whose Hash is that of the only actor who may use a spare id. It is
// in the table of ids, so it is pruned with the refusal that has offered the id.
func reservationKey(buffer []byte, id string) []byte { return appendIDKey(buffer[:0], id, " ") }

// Digest implements [machine.Ctx.History]. The log's root covers earlier entries, and the kept
// responses cover this one.
func (r *run) Digest() [32]byte {
	r.digest = canon.Hash(slices.Concat(r.digest[:], []byte(r.head.Root), r.kept[r.digested:]))
	r.digested = len(r.kept)
	return r.digest
}

// reserve keeps the spare id that a refusal offers, if any, for the action's sender.
func (r *run) reserve(a sign.Action, refusal *machine.Refusal) error {
	if refusal == nil {
		return nil
	}
	id := spare.Offered(refusal.Data, a.ID)
	if id == "" {
		return nil
	}
	actor := canon.Hash([]byte(a.Actor))
	text, err := json.Marshal(Kept{Hash: actor[:], Seq: r.head.Seq, Stamp: r.head.Stamp})
	if err != nil {
		return err
	}
	r.tail.oldest = min(r.tail.oldest, id)
	return r.top.Put(reservationKey(nil, id), text)
}

// reservedForAnother refuses an action under a spare id that was offered to somebody else.
func (s *screen) reservedForAnother(a sign.Action) (*machine.Refusal, error) {
	if s.version < feature.SpareIDs {
		return nil, nil
	}
	raw, err := s.tx.Get(reservationKey(s.buffer, a.ID))
	if raw == nil || err != nil {
		return nil, err
	}
	var k Kept
	if err := json.Unmarshal(raw, &k); err != nil {
		return nil, fmt.Errorf("reservation of %s: %w", a.ID, err)
	}
	if actor := canon.Hash([]byte(a.Actor)); bytes.Equal(k.Hash, actor[:]) {
		return nil, nil
	}
	return machine.Refuse(machine.CodeIDReused, "use a new ULID", "id %s is reserved for another principal", a.ID), nil
}
