package deliberatic

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// Progress is one round for one reader: its view, and what the reader is asked in
// it. The view has those arguments that wanted accepts; nil wants none. The asks
// lack their schemas. tx is this machine's. It refuses with not_found.
func (m *Machine) Progress(tx machine.Tx, ctx machine.Ctx, reader, round string, wanted func(argument string) bool) (View, []machine.Ask, error) {
	s := m.step(&machine.Step{Tx: tx, Ctx: ctx, Actor: reader})
	v, err := s.view(round, wanted)
	if err != nil {
		return View{}, nil, err
	}
	asks, err := s.asks()
	return v, asks, err
}

// RoundsOf lists, oldest first, the latest rounds that a principal has opened, takes
// part in or is a named reviewer of. There is no index for this: it scans all
// rounds, and decodes those that mention the principal. tx is this machine's.
func RoundsOf(tx machine.Tx, principal string, most int) ([]string, error) {
	quoted, err := json.Marshal(principal)
	if err != nil {
		return nil, err
	}
	var mentioned, ids []string
	err = machine.Each(tx, key('d'), "", func(id string, text []byte) (bool, error) {
		if bytes.Contains(text, quoted) {
			mentioned = append(mentioned, id)
		}
		return true, nil
	})
	for i := len(mentioned) - 1; i >= 0 && len(ids) < most && err == nil; i-- {
		var r Round
		_, err = machine.Read(tx, key('d', mentioned[i]), &r)
		if _, in := r.Participant(principal); in || r.Opener == principal || slices.Contains(r.Reviewers, principal) {
			ids = append(ids, r.ID)
		}
	}
	slices.Reverse(ids)
	return ids, err
}
