package takeover

import (
	"cmp"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// After a restore or a recovery, an approval in the state may have been used in entries that are lost, and
// a standing approval may have been revoked there. So one record marks the entry, and the holds, reports and
// standing approvals from before it are voided as they are read.
//
// The first retry of a voided call takes its hold over, and is told so. A refusal could not record that,
// and would have to be repeated until the hold expires. The next retry opens a new decision, which
// tells its approvers that the call may have run.

// CodeVoided refuses to use a decision from before a restore or a recovery.
const CodeVoided = "voided"

const keyVoidMark = "v"

// voidMark is the latest entry that has voided what came before it.
type voidMark struct {
	Seq  uint64 `json:"seq"`
	Leaf uint64 `json:"leaf"` // the last of the decision log before that entry
}

// VoidedError is the refusal of a call whose decision is voided.
func VoidedError(subject string) error {
	return machine.Refuse(CodeVoided, "find out whether it ran; if it did not, make the call again, which asks the approvers anew",
		"a restore or recovery of the cluster has voided the decision %s: the call may already have run, and its outcome is unknown", subject)
}

func (s *step) markVoid() error {
	leaf, err := s.lastLeaf()
	if err != nil {
		return err
	}
	return machine.Save(s, keyVoidMark, voidMark{s.Seq, leaf})
}

// beforeVoid reports whether an entry is voided. It is 0 for one from before [feature.Voiding].
func beforeVoid(tx machine.Tx, seq uint64) (bool, error) {
	mark, err := machine.Load[voidMark](tx, keyVoidMark)
	return mark != nil && seq <= mark.Seq, err
}

// readHold is nil if there is none. Its state is [Void] if that applies, whatever is stored.
func readHold(tx machine.Tx, gate, call string) (*Hold, error) {
	h, err := machine.Load[Hold](tx, byCall+name(gate, call))
	if h == nil {
		return nil, err
	}
	voided, err := h.newlyVoided(tx)
	if voided {
		h.State = Void
	}
	return h, err
}

// newlyVoided reports whether a stored hold is voided, and does not say so yet.
func (h *Hold) newlyVoided(tx machine.Tx) (bool, error) {
	if h.State != Waiting && h.State != Away {
		return false, nil
	}
	mark, err := machine.Load[voidMark](tx, keyVoidMark)
	if mark == nil || h.Since > mark.Leaf {
		return false, err
	}
	_, p, err := findProposal(tx, h.Gate, h.Subject)
	return !p.Refused, err
}

// holdVoided is gate.hold for a key whose hold is voided.
func (s *step) holdVoided(h *Hold, b HoldBody) (Hold, error) {
	if h.Subject == "" || h.Told {
		return s.start(b, cmp.Or(h.Subject, h.Repeats))
	}
	h.Attempt, h.Told = b.Attempt, true
	s.Emit("gate.resumed", h.Subject, h.Status, h.Gate)
	err := s.reschedule(h, s.Now+machine.Stamp(h.TimeoutMS))
	return *h, err
}

// expireHold deletes a hold. A voided one gets its timeout once more, because it may have passed
// while the cluster was down.
func (s *step) expireHold(name string) error {
	s.Work.Spend(50)
	h, err := machine.Load[Hold](s, byCall+name)
	if h == nil {
		return err
	}
	voided, err := h.newlyVoided(s.Tx)
	switch {
	case err != nil:
		return err
	case voided:
		h.State = Void
		return s.reschedule(h, s.Now+machine.Stamp(h.TimeoutMS))
	}
	return s.remove(h)
}

// noteRefusal records that a decision lets no call run, so that a later restore leaves its outcome certain.
func (s *step) noteRefusal(e machine.Event) error {
	if s.Version < feature.Voiding {
		return nil
	}
	key := reportKey(e.Subject, archive.Protocol(e.Type))
	p, err := machine.Load[proposal](s, key)
	if p == nil {
		return err
	}
	if voided, err := beforeVoid(s.Tx, p.Seq); err != nil || voided {
		return err
	}
	data, err := canon.Marshal(e.Data)
	if end := approval.Read(e.Type, data); err != nil || end == nil || end.Approved || end.Emergency != nil {
		return err
	}
	p.Refused = true
	return machine.Save(s, key, p)
}

// resultOf is what is known of a proposed call. If its report may have been lost, that is [Unknown].
func (s *step) resultOf(p proposal) (Result, error) {
	if p.Gate == "" || p.Result != "" || p.Refused {
		return p.Result, nil
	}
	if voided, err := beforeVoid(s.Tx, p.Seq); err != nil || !voided {
		return "", err
	}
	return Unknown, nil
}
