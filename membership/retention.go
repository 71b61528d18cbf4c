package membership

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// The bodies of membership.retain and membership.erase.
type (
	Retain = archive.Policy
	Erase  = archive.Subject
)

// The changes that remove data. The retention machine carries them out.
var (
	KindRetain = declareChange("retain", "Set the age at which ended decisions move to archive files.", rule[Retain]{
		event:   archive.PolicyEvent,
		subject: func(Retain) string { return "retention" },
		check:   (*step).checkRetain,
	})
	KindErase = declareChange("erase", "Erase a principal's names, or the texts of an ended decision, on every node.", rule[Erase]{
		event:   archive.EraseEvent,
		subject: func(b Erase) string { return b.Kind + ":" + b.ID },
		check:   (*step).checkErase,
	})
	KindEraseLeftBehind = declareChange("erase_left_behind", "Erase a decision that only the archive files of another history hold, as after a restore.", rule[Erase]{
		since:   feature.EraseLeftBehind,
		event:   archive.EraseEvent,
		subject: func(b Erase) string { return b.Kind + ":" + b.ID },
		check:   (*step).checkLeftBehind,
	})
)

// minRetentionMS is the shortest age other than 0.
const minRetentionMS = 1000

func (s *step) checkRetain(b Retain) error {
	if b.AfterMS > 0 && b.AfterMS < minRetentionMS {
		return machine.Refuse(machine.CodeOutOfRange, "give at least one second, or 0 to keep everything", "the age is %d ms", b.AfterMS)
	}
	return nil
}

func (s *step) checkErase(b Erase) error {
	if state, ok := s.World.(archive.State); ok {
		return state.Erasable(b)
	}
	return nil
}

// checkLeftBehind also allows a decision that the state does not know.
func (s *step) checkLeftBehind(b Erase) error {
	err := s.checkErase(b)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeNotFound && b.Kind != archive.Principal {
		return nil
	}
	return err
}

// These hooks name the heads that the links between epochs lead to.
func init() { archive.Declare(Name, archive.Hooks{Heads: linkedHeads}) }

func linkedHeads(tx machine.Tx) (seqs []uint64, err error) {
	last, err := Epoch(tx)
	for epoch := uint64(2); epoch <= last && err == nil; epoch++ {
		var e epochRecord
		_, err = machine.Read(tx, epochKey(epoch), &e)
		seqs = append(seqs, e.Seq, e.Certified)
	}
	return seqs, err
}
