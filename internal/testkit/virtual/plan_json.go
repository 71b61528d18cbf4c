//go:build byzantine

package virtual

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"
)

// A plan is stored as JSON, in which each move and fault is an object with its kind as the only key.

var (
	moveKinds = []Move{
		Withhold{}, HoldReset{}, Lie{}, Lag{}, Starve{}, Vanish{}, Witness{}, Flood{}, Bundle{}, Refuse{}, Delay{}, Pad{},
		Stamp{}, Offer{}, ShutOut{}, Falsify{}, Fork{}, Stutter{}, Rebuff{}, Twin{}, Backdate{}, Echo{}, When{},
	}
	faultKinds = []Fault{
		PowerCut{}, Restart{}, Break{}, Slow{}, ClockStep{}, Removal{}, Replacement{}, Join{}, Upgrade{}, FullDisk{}, LostState{}, Round{},
	}
)

// Moves are played together.
type Moves []Move

func (ms Moves) String() string {
	var texts []string
	for _, m := range ms {
		texts = append(texts, describe(m))
	}
	return fmt.Sprint(texts)
}

func (ms Moves) MarshalJSON() ([]byte, error) {
	tagged := []object{}
	for _, m := range ms {
		tagged = append(tagged, object{kindOf(m): m})
	}
	return json.Marshal(tagged)
}

func (ms *Moves) UnmarshalJSON(text []byte) error {
	var tagged []map[string]json.RawMessage
	if err := json.Unmarshal(text, &tagged); err != nil {
		return err
	}
	for _, one := range tagged {
		m, err := untag(one, moveKinds)
		if err != nil {
			return err
		}
		*ms = append(*ms, m)
	}
	return nil
}

func (t Timed) MarshalJSON() ([]byte, error) {
	return json.Marshal(object{"At": t.At, "Fault": object{kindOf(t.Fault): t.Fault}})
}

func (t *Timed) UnmarshalJSON(text []byte) (err error) {
	var tagged struct {
		At    time.Duration
		Fault map[string]json.RawMessage
	}
	if err := json.Unmarshal(text, &tagged); err != nil {
		return err
	}
	t.At = tagged.At
	t.Fault, err = untag(tagged.Fault, faultKinds)
	return err
}

func untag[T any](tagged map[string]json.RawMessage, kinds []T) (none T, _ error) {
	for _, kind := range kinds {
		if text, ok := tagged[kindOf(kind)]; ok {
			value := reflect.New(reflect.TypeOf(kind))
			err := decodeStrictly(text, value.Interface())
			return value.Elem().Interface().(T), err
		}
	}
	return none, fmt.Errorf("%q is no kind of move or fault", slices.Sorted(maps.Keys(tagged)))
}

// decodeStrictly refuses unknown fields, so that a renamed one does not make a stored plan harmless.
func decodeStrictly(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	return d.Decode(into)
}
