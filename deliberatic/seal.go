package deliberatic

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/merkle"
)

// A round's evidence chain (§5.1) is built from its stored JSON records, not from the
// Go types that read them. An ended round therefore keeps its root when such a type
// gains a field. The types in this file select parts of those records; a field added to
// one of them must be omitted for rounds that ended without it.

// sealedVerdict is what other leaves repeat of the verdict.
type sealedVerdict struct {
	sealedVote
	Dissents json.RawMessage `json:"dissents"`
}

// sealedVote writes the leaf that [ConsensusVote] reads.
type sealedVote struct {
	Path        json.RawMessage   `json:"path,omitempty"`
	Why         json.RawMessage   `json:"why,omitempty"`
	ClosedBy    json.RawMessage   `json:"closed_by"`
	Count       json.RawMessage   `json:"confirmations,omitempty"`
	Reviewer    json.RawMessage   `json:"reviewer,omitempty"`
	Votes       []json.RawMessage `json:"votes"`
	Freeze      *sealedFreeze     `json:"freeze,omitempty"`
	Certificate json.RawMessage   `json:"certificate,omitempty"`
	Phases      []sealedPhase     `json:"phases,omitempty"`
}

// sealedFreeze and sealedPhase come from [State], which is stored again when an outcome is reported.
type (
	sealedFreeze struct {
		Generation  uint64 `json:"generation"`
		Epoch       uint64 `json:"epoch"`
		Seq         uint64 `json:"seq"`
		OutcomeHash string `json:"outcome_hash"`
	}
	sealedPhase struct {
		Phase Phase `json:"phase"`
		At    Stamp `json:"at_ms"`
	}
)

// sealedContent is the part of a signed action that an argument's leaf includes.
type sealedContent struct {
	Answer json.RawMessage `json:"answer,omitempty"`
	Text   string          `json:"text,omitempty"`
	Facts  json.RawMessage `json:"facts,omitempty"`
}

// seal stores the graded semantics that the chain holds and puts the chain's root into the verdict.
func (s *step) seal(v *Verdict) error {
	if s.graded == nil {
		if err := s.regrade(); err != nil {
			return err
		}
	}
	if err := s.save(key('g', s.round.ID), s.graded); err != nil {
		return err
	}
	verdict, err := json.Marshal(v)
	if err != nil {
		return err
	}
	chain, err := s.chain(verdict)
	if err != nil {
		return corrupt(err)
	}
	v.EvidenceRoot = chain.Root().String()
	return nil
}

// sealed rebuilds the evidence chain of an ended round; nil while the round is open.
func (s *step) sealed() (*merkle.Chain, error) {
	var fields map[string]json.RawMessage
	if ended, err := s.load(key('v', s.round.ID), &fields); err != nil || !ended {
		return nil, err
	}
	root := string(fields["evidence_root"])
	delete(fields, "evidence_root")
	delete(fields, "shut_out")
	verdict, err := json.Marshal(fields)
	if err != nil {
		return nil, err
	}
	chain, err := s.chain(verdict)
	if err != nil {
		return nil, corrupt(err)
	}
	if `"`+chain.Root().String()+`"` != root {
		return nil, fmt.Errorf("deliberatic: the stored evidence of round %s gives root %s, its verdict says %s", s.round.ID, chain.Root(), root)
	}
	return chain, nil
}

// chain builds the evidence chain from the stored records and a verdict without its root.
func (s *step) chain(verdict json.RawMessage) (_ *merkle.Chain, err error) {
	var v sealedVerdict
	if err := canon.Unmarshal(verdict, &v); err != nil {
		return nil, err
	}
	rec := merkle.Record{Verdict: verdict, DissentRecords: map[string]any{"dissents": v.Dissents}}
	round, err := s.stored(key('d', s.round.ID))
	if err != nil {
		return nil, err
	}
	rec.RoundMetadata = round
	if rec.GradedSemantics, err = s.stored(key('g', s.round.ID)); err != nil {
		return nil, err
	}
	if rec.ConstitutionalCheck, err = s.checkLeaf(round); err != nil {
		return nil, err
	}
	if rec.Positions, rec.Challenges, err = s.argumentLeaves(); err != nil {
		return nil, err
	}
	if rec.ConsensusVote, err = s.voteLeaf(v.sealedVote); err != nil {
		return nil, err
	}
	return merkle.Build(rec)
}

// stored returns a record that must exist.
func (s *step) stored(k []byte) (json.RawMessage, error) {
	text, err := s.Get(k)
	if err == nil && text == nil {
		err = fmt.Errorf("deliberatic: round %s lacks the record %s", s.round.ID, k)
	}
	return text, err
}

// checkLeaf writes the leaf that [ConstitutionalCheck] reads.
func (s *step) checkLeaf(round json.RawMessage) (any, error) {
	leaf := struct {
		Constitution json.RawMessage   `json:"constitution"`
		Violations   []json.RawMessage `json:"violations"`
	}{Violations: []json.RawMessage{}}
	if s.round.Constitution != nil {
		if err := json.Unmarshal(round, &leaf); err != nil {
			return nil, err
		}
	}
	err := machine.Each(s.Tx, key('x', s.round.ID), "", func(_ string, rejection []byte) (bool, error) {
		leaf.Violations = append(leaf.Violations, slices.Clone(rejection))
		return true, nil
	})
	return leaf, err
}

// argumentLeaves writes the leaves that [ArgumentRecord] reads.
func (s *step) argumentLeaves() (positions, others []any, err error) {
	args, err := s.record()
	if err != nil {
		return nil, nil, err
	}
	for _, a := range args {
		argument, err := s.stored(key('a', s.round.ID, a.ID))
		if err != nil {
			return nil, nil, err
		}
		var signed struct{ Body sealedContent }
		if _, err := s.load(key('b', s.round.ID, a.ID, a.Author), &signed); err != nil {
			return nil, nil, err
		}
		leaf, err := withFields(argument, signed.Body)
		if err != nil {
			return nil, nil, err
		}
		if a.Kind == PositionKind {
			positions = append(positions, leaf)
		} else {
			others = append(others, leaf)
		}
	}
	return positions, others, nil
}

// voteLeaf completes what the verdict says with the votes, the certificate and the phases.
func (s *step) voteLeaf(leaf sealedVote) (_ sealedVote, err error) {
	if leaf.Certificate, err = s.Get(key('c', s.round.ID)); err != nil { // the verdict has only its summary
		return leaf, err
	}
	if f := s.state.Freeze; f != nil {
		leaf.Freeze = &sealedFreeze{Generation: f.Generation, Epoch: f.Epoch, Seq: f.Seq, OutcomeHash: f.OutcomeHash}
	}
	unsigned, err := s.unsigned(s.round.ID)
	if err != nil {
		return leaf, err
	}
	if !unsigned {
		for _, p := range s.state.Phases {
			//lint:ignore S1016 PhaseStart may gain fields, which must not enter the chain.
			leaf.Phases = append(leaf.Phases, sealedPhase{Phase: p.Phase, At: p.At})
		}
	}
	leaf.Votes = []json.RawMessage{}
	err = machine.EachRecord(s.Tx, key('m', s.round.ID), "", func(agent string, m *struct{ Vote json.RawMessage }) (bool, error) {
		if m.Vote == nil {
			return true, nil
		}
		vote, err := withFields(m.Vote, map[string]string{"agent": agent})
		leaf.Votes = append(leaf.Votes, vote)
		return true, err
	})
	return leaf, err
}

// withFields adds the fields of more to a stored JSON object, which is never empty.
func withFields(object json.RawMessage, more any) (json.RawMessage, error) {
	fields, err := json.Marshal(more)
	if err != nil || string(fields) == "{}" {
		return object, err
	}
	return slices.Concat(object[:len(object)-1], []byte{','}, fields[1:]), nil
}
