// Package spare keeps one principal from blocking another's action by using its id first.
//
// Action ids are unique only for each actor, but many things are named by the id of the action that
// creates them, and a node sees an action before it is ordered. When such a name is taken, the
// refusal names a spare id, which the cluster reserves for the sender. The sender signs the same
// body again under that id.
//
// The action is refused, and not given another name, because clients and verifiers rely on the name
// being the action's id. A client that knows nothing of spare ids would otherwise wait for, and
// trust, the other principal's decision.
package spare

import (
	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Field is the name of the spare id in a refusal's data.
const Field = "spare_id"

const (
	timeBytes = 6  // of a ULID
	timeChars = 10 // of its text
)

// ID derives an id for the current action, with the time of the action's own. Nobody can have used
// it: it depends on every earlier action, so an action under that id would have changed it.
func ID(s *machine.Step) string {
	var history [32]byte
	if s.History != nil {
		history = s.History.Digest()
	}
	hash := canon.Hash(append(history[:], s.ID+s.Actor...))
	id, _ := ulid.Parse(s.ID) // checked with the action
	copy(id[timeBytes:], hash[:])
	return id.String()
}

// Offer adds a spare id to the refusal of an action whose id already names something. The
// dispatcher reserves it. A sender's own earlier action never leads here, because the table of
// ids responds to that.
func Offer(s *machine.Step, taken *machine.Refusal) error {
	if s.Version < feature.SpareIDs {
		return taken
	}
	id := ID(s)
	taken.Fix = "send it again under the id " + id + ", which is reserved for you"
	return taken.With(Field, id)
}

// Offered returns the spare id in the data of the refusal of the action with this id, or "".
func Offered(data map[string]any, action string) string {
	id, _ := data[Field].(string)
	if len(id) != ulid.EncodedSize || len(action) != len(id) || id == action || id[:timeChars] != action[:timeChars] {
		return ""
	}
	return id
}

// Retry calls send with an action's id, and once more with the spare id if its refusal offers one.
// It is for nodes, which can trust the refusals that they have computed.
func Retry[A any](id string, send func(id string) (A, error)) (A, error) {
	answer, err := send(id)
	if refusal, ok := machine.IsRefusal(err); ok {
		if id = Offered(refusal.Data, id); id != "" {
			return send(id)
		}
	}
	return answer, err
}
