package bounce

import (
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// These hooks let the state machine archive and erase runs that have ended.
func init() { archive.Declare("bounce", archive.Hooks{Ends: "bounce.ended", Ended: endedRun}) }

func endedRun(tx machine.Tx, id string) (*archive.Ended, error) {
	h, err := machine.Load[header](tx, keyHeader+id)
	switch {
	case err != nil:
		return nil, err
	case h == nil:
		return nil, archive.Missing(tx, id, noRun(id))
	case h.Outcome == "":
		return nil, archive.NotEnded(id)
	}
	e := &archive.Ended{ID: id}
	e.Add(keyHeader+id, keyRun+id, keyConforming+id, keyDisputed+id)
	for _, party := range h.parties() {
		e.Add(keyParty + party + nul + id)
	}
	return e, e.AddUnder(tx, keyEntry+id, keyAction+id)
}
