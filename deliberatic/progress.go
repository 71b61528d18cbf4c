package deliberatic

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/listing"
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
// part in or is a named reviewer of. An ended round that never needed a named reviewer is
// listed for that reviewer while it is among the cluster's latest 10,000. tx is this machine's.
func RoundsOf(tx machine.Tx, principal string, most int) ([]string, error) {
	ids, err := unindexedRoundsOf(tx, principal)
	if err != nil {
		return nil, err
	}
	ended, err := listing.Under(tx, under(termAgent+principal)).Last(most)
	for _, rest := range ended {
		ids = append(ids, rest[stampSize:])
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[len(ids)-min(max(most, 0), len(ids)):], err
}

// unindexedRoundsOf finds a principal's rounds that the search index lacks, among the
// pending and the latest rounds.
func unindexedRoundsOf(tx machine.Tx, principal string) (ids []string, err error) {
	pending, err := pendingRounds(tx)
	if err != nil {
		return nil, err
	}
	latest, err := listing.Under(tx, key('d')).Last(listing.MaxLooked)
	if err != nil {
		return nil, err
	}
	quoted, _ := json.Marshal(principal) // a string always encodes
	for i, id := range slices.Concat(pending, latest) {
		text, err := tx.Get(key('d', id))
		if err != nil {
			return nil, err
		}
		if !bytes.Contains(text, quoted) || i >= len(pending) && !bytes.Contains(text, []byte(`"reviewers":`)) {
			continue
		}
		var r Round
		if _, err := machine.Read(tx, key('d', id), &r); err != nil {
			return nil, err
		}
		if _, in := r.Participant(principal); in || r.Opener == principal || slices.Contains(r.Reviewers, principal) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}
