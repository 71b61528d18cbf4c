package migrate

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// The keys used here are listed in deliberatic/store.go.

// idSize is the length of a round's or an argument's id.
const idSize = 26

// mark is the value of an index key.
var mark = []byte{1}

// convertDeliberatic converts the rounds' own records. Those that an evidence chain is
// built from keep their bytes. [roundHistory] adds ratings, phases, dissents and indexes.
func convertDeliberatic(from, to machine.Tx) error {
	return each(from, "", func(key string, v []byte) error {
		switch rest := key[1:]; key[0] {
		case 's', 'm', 'a', 'h', 'c', 'v', 'g', 't', 'o', 'w':
			return to.Put([]byte(key), v)
		case 'd':
			if err := to.Put([]byte("z"+rest), mark); err != nil {
				return err
			}
			return to.Put([]byte(key), v)
		case 'b': // an argument's content, now the body of its author's action
			a, err := load[deliberatic.Argument](from, "a"+rest)
			if err != nil {
				return err
			}
			return to.Put([]byte(key+a.Author), fmt.Appendf(nil, `{"body":%s}`, v))
		case 'u':
			return convertEdge(from, to, rest, v)
		case 'f': // frozen rounds, now by epoch
			var f deliberatic.FrozenRound
			if err := json.Unmarshal(v, &f); err != nil {
				return err
			}
			return to.Put(machine.Schedule("f").Key(machine.Stamp(f.Epoch), rest), v)
		case 'r':
			return nil
		}
		return fmt.Errorf("unknown key %.60q", key)
	})
}

// convertEdge files an edge to a position under the position's answer.
func convertEdge(from, to machine.Tx, key string, v []byte) error {
	if len(key) < 2*idSize {
		return fmt.Errorf("the edge %q is damaged", key)
	}
	target, err := load[deliberatic.Argument](from, "a"+key[:2*idSize])
	if err != nil {
		return err
	}
	if target.AnswerHash != "" {
		key = key[:idSize] + target.AnswerHash + key[2*idSize:]
	}
	return to.Put([]byte("u"+key), v)
}

// roundHistory replays the rounds' events into the converted keys of the machine.
type roundHistory struct{ tx machine.Tx }

func (h roundHistory) replay(e fsm.Record) error {
	switch e.Type {
	case "deliberatic.opened":
		return update(h.tx, "s"+e.Subject, func(s *deliberatic.State) error {
			s.Phases, s.Learned = []deliberatic.PhaseStart{{Phase: deliberatic.PhaseCollecting, At: e.Stamp}}, nil
			return nil
		})
	case "deliberatic.evaluated":
		var data deliberatic.Evaluated
		if err := json.Unmarshal(e.Data, &data); err != nil || data.Path != deliberatic.PathFast {
			return err
		}
		return h.enter(e, deliberatic.PhaseFast)
	case "deliberatic.prepared":
		return h.enter(e, deliberatic.PhasePrepare)
	case "deliberatic.frozen":
		return h.enter(e, deliberatic.PhaseFrozen)
	case "deliberatic.certified":
		r, err := load[deliberatic.Round](h.tx, "d"+e.Subject)
		if err != nil || r.Rule != deliberatic.Supermajority {
			return err
		}
		return h.enter(e, deliberatic.PhaseCertified)
	case "deliberatic.escalated":
		return h.enter(e, deliberatic.PhaseReview)
	case deliberatic.DecidedEvent:
		return h.decided(e)
	case "deliberatic.rated":
		return h.rated(e)
	case "deliberatic.learned":
		return h.learned(e)
	}
	return nil
}

// enter notes the start of a phase. A round is frozen again when the voters change.
func (h roundHistory) enter(e fsm.Record, phase deliberatic.Phase) error {
	return update(h.tx, "s"+e.Subject, func(s *deliberatic.State) error {
		if !slices.ContainsFunc(s.Phases, func(p deliberatic.PhaseStart) bool { return p.Phase == phase }) {
			s.Phases = append(s.Phases, deliberatic.PhaseStart{Phase: phase, At: e.Stamp})
		}
		if phase.Ended() {
			s.Ended = e.Seq
		}
		return nil
	})
}

// decided files a verdict's dissents and makes the round searchable.
func (h roundHistory) decided(e fsm.Record) error {
	r, v, err := h.ended(e.Subject)
	if err != nil {
		return err
	}
	for _, d := range v.Dissents {
		record := deliberatic.DissentRecord{Round: r.ID, Domain: r.Domain, Winner: v.Winner, Dissent: d, At: v.DecidedAt, Status: deliberatic.DissentOpen}
		if err := machine.Save(h.tx, "D"+r.ID+d.Agent, record); err != nil {
			return err
		}
		if err := h.tx.Put([]byte("J"+d.Agent+"\x00"+r.ID), mark); err != nil {
			return err
		}
	}
	terms := []string{"*", "a" + r.Opener}
	for _, id := range r.IDs() {
		terms = append(terms, "a"+id)
	}
	if v.Reviewer != "" {
		terms = append(terms, "a"+v.Reviewer)
	}
	if r.Domain != "" {
		terms = append(terms, "d"+r.Domain)
	}
	if err := h.index(v, terms...); err != nil {
		return err
	}
	return h.enter(e, v.Status)
}

// ended reads a round that has a verdict.
func (h roundHistory) ended(id string) (*deliberatic.Round, *deliberatic.Verdict, error) {
	r, err := load[deliberatic.Round](h.tx, "d"+id)
	if err != nil {
		return nil, nil, err
	}
	v, err := load[deliberatic.Verdict](h.tx, "v"+id)
	return r, v, err
}

func (h roundHistory) index(v *deliberatic.Verdict, terms ...string) error {
	for _, term := range terms {
		if err := h.tx.Put(machine.Schedule("e"+term+"\x00").Key(v.DecidedAt, v.Round), mark); err != nil {
			return err
		}
	}
	return nil
}
