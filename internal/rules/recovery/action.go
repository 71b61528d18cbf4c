package recovery

import (
	"bytes"
	"encoding/json"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Kind is the kind of action that carries a record.
const Kind = "membership.recover"

// Body is that action's body.
type Body struct {
	Record json.RawMessage `json:"record" type:"object" doc:"The signed record from deliberd recover make."`
}

// CheckAtDoor implements machine.DoorChecker: the action is never ordered by a leader.
func (Body) CheckAtDoor() error {
	return machine.Refuse(machine.CodeNotAuthorized, "hand the record to the survivors with `deliberd recover apply`", "%s cannot be submitted", Kind)
}

// Action is the action that carries the record. Every survivor computes the same bytes:
// the ID and the signing key derive from the record. That key is public and proves nothing.
// The authority is in the signatures inside the record.
func (r *Record) Action() ([]byte, error) {
	seed := canon.Hash(r.payload())
	key, err := sign.KeyFromSeed(seed[:])
	if err != nil {
		return nil, err
	}
	id, err := ulid.New(uint64(r.Stamp()), bytes.NewReader(seed[:]))
	if err != nil {
		return nil, err
	}
	a, err := key.Sign(r.Epoch.Cluster, id.String(), Kind, key.Public().PeerID(), Body{r.Encode()})
	if err != nil {
		return nil, err
	}
	return a.Encode()
}
