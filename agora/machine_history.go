package agora

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/listing"
	"github.com/deliberd/deliberd/machine"
)

// From state-machine version 2 on, rounds are indexed by time: all together, and for each
// party. Until the indexes have the rounds of version 1, their readers scan all rounds.

const stampSize = 8

// moment is a round's key in these indexes, without their prefixes.
func (r *record) moment() string {
	return string(machine.Schedule("").Key(machine.Stamp(r.Proposal.CreatedAt), r.id()))
}

// indexHistory indexes a new round, and some of the rounds opened under version 1.
func (s *step) indexHistory(r *record, parties []string) error {
	if s.Version < feature.RoundIDs {
		return nil
	}
	if err := s.markHistory(r, parties); err != nil {
		return err
	}
	upTo, err := s.Get([]byte(keyHistoryUpTo))
	if err != nil || string(upTo) == allIndexed {
		return err
	}
	done := string(upTo)
	older, next, err := machine.Page(s.Tx, keyRound, done, indexAtOnce)
	if err != nil {
		return err
	}
	for _, name := range older {
		if s.Work.Over() {
			return s.Put([]byte(keyHistoryUpTo), []byte(done))
		}
		if err := s.indexOlder(name); err != nil {
			return err
		}
		done = name
	}
	return s.Put([]byte(keyHistoryUpTo), []byte(cmp.Or(next, allIndexed)))
}

func (s *step) indexOlder(name string) error {
	r, err := s.round(name)
	if err != nil {
		return err
	}
	parties := []string{r.Proposal.ProposerID}
	for _, seats := range []string{keyVoter, keyVetoer} {
		ids, _, err := machine.Page(s.Tx, seats+name+nul, "", -1)
		if err != nil {
			return err
		}
		parties = append(parties, ids...)
	}
	s.Work.Spend(20 + 5*len(parties))
	return s.markHistory(r, parties)
}

func (s *step) markHistory(r *record, parties []string) error {
	moment := r.moment()
	keys := append(make([]string, 0, 1+len(parties)), keyByTime+moment)
	for _, id := range parties {
		keys = append(keys, keyByParty+id+nul+moment)
	}
	return s.mark(keys...)
}

func (s *step) historyIndexed() (bool, error) {
	upTo, err := s.Get([]byte(keyHistoryUpTo))
	return string(upTo) == allIndexed, err
}

// history is the moments of all rounds, or of the pending ones.
func (s *step) history(pending bool) (listing.Source, error) {
	if pending {
		return s.moments(keyStatus+string(Pending)+nul, nil)
	}
	if indexed, err := s.historyIndexed(); err != nil || indexed {
		return listing.Under(s.Tx, keyByTime), err
	}
	return s.moments(keyRound, nil)
}

// moments reads the rounds that are named under a prefix, and that wanted accepts if it is not nil.
func (s *step) moments(prefix string, wanted func(name string) (bool, error)) (listing.Source, error) {
	var moments []string
	err := machine.Each(s.Tx, prefix, "", func(name string, _ []byte) (bool, error) {
		if wanted != nil {
			if ok, err := wanted(name); err != nil || !ok {
				return true, err
			}
		}
		r, err := s.round(name)
		if err == nil {
			moments = append(moments, r.moment())
		}
		return true, err
	})
	return listing.Of(moments), err
}

// historyOf is the moments of the rounds of which a principal is the proposer, a voter or a vetoer.
func (s *step) historyOf(principal string) (listing.Source, error) {
	if indexed, err := s.historyIndexed(); err != nil || indexed {
		return listing.Under(s.Tx, keyByParty+principal+nul), err
	}
	return s.moments(keyRound, func(name string) (in bool, err error) {
		in = name == principal+"/"+idOf(name)
		for _, seats := range []string{keyVoter, keyVetoer} {
			if !in && err == nil {
				in, err = machine.Has(s.Tx, seats+name+nul+principal)
			}
		}
		return in, err
	})
}

// LatestRoundsOf lists by name the latest rounds of which a principal is the proposer, a
// voter or a vetoer. tx is the machine's.
func LatestRoundsOf(tx machine.Tx, principal string, most int) ([]string, error) {
	history, err := (&step{&machine.Step{Tx: tx}}).historyOf(principal)
	if err != nil {
		return nil, err
	}
	names, err := history.Last(most)
	for i, moment := range names {
		names[i] = moment[stampSize:]
	}
	slices.Sort(names)
	return names, err
}
