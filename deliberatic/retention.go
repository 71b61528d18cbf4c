package deliberatic

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// These hooks let the state machine archive and erase rounds that have ended.
func init() {
	archive.Declare(Name, archive.Hooks{Ends: DecidedEvent, Ended: endedRound, Grounds: grounds})
}

// quoting marks a refusal whose data hold texts of the round. The state keeps a refusal's data for as long as the
// action can be repeated, and an erasure finds only those that name its subject.
func (s *step) quoting(err error) error {
	if refusal, refused := machine.IsRefusal(err); refused && s.Version >= feature.NamedRefusals {
		return refusal.With("round", s.round.ID)
	}
	return err
}

// roundPrefixes begin the keys in which a round's id comes next: see store.go.
const roundPrefixes = "dsmabhucvgxzSD"

// endedRound leaves out the rating changes, from which each rating can be replayed.
func endedRound(tx machine.Tx, id string) (*archive.Ended, error) {
	s := &step{Step: &machine.Step{Tx: tx}, book: book{tx}}
	if err := s.open(id); err != nil {
		return nil, err
	}
	v, err := s.verdict(id)
	if err != nil {
		return nil, err
	} else if v == nil {
		return nil, archive.NotEnded(id)
	}
	dissents, err := s.dissentsOf(id)
	if err != nil {
		return nil, err
	}
	e, terms := &archive.Ended{ID: id}, append(s.terms(v), termVindicated)
	if v.owesOutcome() {
		e.Add(string(v.unreportedKey()))
	}
	for _, d := range dissents {
		e.Add(string(key('J', d.Agent, "\x00", id)))
	}
	for _, agent := range s.round.IDs() {
		terms = append(terms, termVindicated+agent)
	}
	for _, term := range terms {
		e.Add(string(under(term).Key(v.DecidedAt, id)))
	}
	for i := 0; i < len(roundPrefixes) && err == nil; i++ {
		err = e.AddUnder(tx, string(key(roundPrefixes[i], id)))
	}
	return e, err
}
