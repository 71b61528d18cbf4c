package agora

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// From state-machine version 2 on, a round's id serves as its name while no other
// round has that id. An id of data format 1 stays reserved for its round.
const (
	allIndexed    = "\xff" // under keyIndexed: sorts after every name
	indexAtOnce   = 256    // rounds of version 1 that each new round adds to the index
	maxCandidates = 10     // that a refusal names
)

// idOf is the id in a round's name.
func idOf(name string) string { return name[strings.LastIndexByte(name, '/')+1:] }

// find reads the round that a request names. A name with a slash is never another
// proposer's later id. It refuses with not_found or ambiguous_id.
func (s *step) find(name string) (*record, error) {
	if s.Version < feature.RoundIDs {
		return s.round(name)
	}
	if r, err := machine.Load[record](s.Tx, keyRound+name); err != nil || r != nil {
		return r, err
	}
	reserved, err := s.reserved(name)
	if err != nil {
		return nil, err
	}
	if reserved != "" || strings.Contains(name, "/") {
		return s.round(cmp.Or(reserved, name))
	}
	return s.onlyRoundWith(name)
}

// reserved is the name of the round that had an id in data format 1, or "".
func (s *step) reserved(id string) (string, error) {
	name, err := s.Get([]byte(keyReserved + id))
	return string(name), err
}

// onlyRoundWith reads the one round that has an id. It refuses with not_found or ambiguous_id.
func (s *step) onlyRoundWith(id string) (*record, error) {
	names, err := s.roundsWith(id)
	switch {
	case err != nil:
		return nil, err
	case len(names) == 0:
		return s.round(id)
	case len(names) == 1:
		return s.round(names[0])
	}
	return nil, machine.Refuse(CodeAmbiguousID, "name one of them as PROPOSER/ID", "several rounds have the id %q: %s", id, strings.Join(names, ", ")).With("rounds", names)
}

// roundsWith lists the names of up to maxCandidates rounds that have an id.
// It scans the rounds that the index does not cover yet.
func (s *step) roundsWith(id string) (names []string, err error) {
	err = machine.Each(s.Tx, keyByID+id+nul, "", func(name string, _ []byte) (bool, error) {
		names = append(names, name)
		return len(names) < maxCandidates, nil
	})
	if err != nil {
		return nil, err
	}
	upTo, err := s.indexedUpTo()
	if err != nil || upTo == allIndexed {
		return names, err
	}
	if err := s.Work.Busy(); err != nil {
		return nil, err
	}
	err = machine.Each(s.Tx, keyRound, upTo, func(name string, _ []byte) (bool, error) {
		s.Work.Spend(1)
		if idOf(name) == id && !slices.Contains(names, name) && len(names) < maxCandidates {
			names = append(names, name)
		}
		return true, nil
	})
	slices.Sort(names)
	return names, err
}

func (s *step) indexedUpTo() (string, error) {
	name, err := s.Get([]byte(keyIndexed))
	return string(name), err
}

// indexIDs indexes a new round by its ids. Version 1 kept no such index, so each
// new round also adds some of the rounds opened then.
func (s *step) indexIDs(r *record) error {
	if s.Version < feature.RoundIDs {
		return nil
	}
	names := []string{r.id()}
	upTo, err := s.indexedUpTo()
	if err != nil {
		return err
	}
	if upTo != allIndexed {
		older, next, err := machine.Page(s.Tx, keyRound, upTo, indexAtOnce)
		if err != nil {
			return err
		}
		if err := s.Put([]byte(keyIndexed), []byte(cmp.Or(next, allIndexed))); err != nil {
			return err
		}
		s.Work.Spend(5 * len(older))
		names = append(names, older...)
	}
	var keys []string
	for _, name := range names {
		keys = append(keys, keyByID+idOf(name)+nul+name)
	}
	if r.FreeID != "" {
		keys = append(keys, keyByID+r.FreeID+nul+r.id())
	}
	return s.mark(keys...)
}
