package retention

import (
	"slices"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

func (s *step) queueErasure(subject archive.Subject) error {
	return s.change(func(st *State) error {
		if st.Approved++; st.EraseDue == 0 {
			st.EraseDue = s.Now + 1
		}
		return s.saveErasure(&archive.Erasure{Number: st.Approved, Subject: subject, Approved: s.Now})
	})
}

func (s *step) saveErasure(e *archive.Erasure) error {
	return machine.Save(s.Tx, numbered(prefixErasure, e.Number), e)
}

// Erasures lists the erasures after one number and up to another. tx is the machine's.
func Erasures(tx machine.Tx, after, upTo uint64) (list []archive.Erasure, err error) {
	err = machine.EachRecord(tx, prefixErasure, numbered("", after), func(_ string, e *archive.Erasure) (bool, error) {
		if e.Number <= upTo {
			list = append(list, *e)
		}
		return e.Number < upTo, nil
	})
	return list, err
}

// remindAfter is the least time without a purged voter after which another snapshot is
// asked for. A crash or a full disk may have prevented the first.
const remindAfter machine.Stamp = 30_000

// erase does the next step of the oldest unfinished erasure.
func (s *step) erase(st *State) error {
	e := new(archive.Erasure)
	if _, err := machine.Read(s.Tx, numbered(prefixErasure, st.Erased+1), e); err != nil {
		return err
	}
	done, err := s.whole().Erase(e, &st.Progress, s.Step)
	if st.EraseDue = s.Now + pause; err != nil {
		return err
	} else if !done {
		return s.saveErasure(e)
	}
	e.Seq, st.Erased, st.Progress = s.Seq, e.Number, archive.Progress{}
	st.ErasedAt, st.RemindDue = s.Now, s.Now+remindAfter
	if st.Erased == st.Approved {
		st.EraseDue = 0
	}
	if err := s.askForSnapshot(st, archive.ErasedEvent, e); err != nil {
		return err
	}
	return s.saveErasure(e)
}

// remind asks for another snapshot, at doubling intervals.
func (s *step) remind(st *State) error {
	st.RemindDue = s.Now + (s.Now - st.ErasedAt)
	return s.askForSnapshot(st, archive.SnapshotEvent, struct{}{})
}

// Purged is the body and the result of retention.purged.
type Purged struct {
	Erasure uint64 `json:"erasure" minimum:"1" doc:"The last erasure whose text is in none of the node's files."`
}

func (s *step) purged(b Purged) (Purged, error) {
	return b, s.change(func(st *State) error {
		before, err := PurgedAt(s.Tx, s.Actor)
		if err != nil {
			return err
		}
		if b.Erasure > st.Erased {
			return machine.Refuse(machine.CodeOutOfRange, "wait until it has left the state", "erasure %d is not finished", b.Erasure)
		}
		if err := machine.Save(s.Tx, prefixPurged+s.Actor, max(before, b.Erasure)); err != nil {
			return err
		}
		held, err := SnapshotHeld(s.Tx, s.Ctx, st.Erased)
		if held {
			st.RemindDue = 0
		}
		return err
	})
}

// PurgedAt is the last erasure that a node has reported as purged. tx is the machine's.
func PurgedAt(tx machine.Tx, node string) (erasure uint64, err error) {
	_, err = machine.Read(tx, prefixPurged+node, &erasure)
	return erasure, err
}

// SnapshotHeld reports whether more voters than may be Byzantine have purged an erasure. An
// honest one then holds a signed snapshot without its text. tx is the machine's.
func SnapshotHeld(tx machine.Tx, ctx machine.Ctx, erasure uint64) (bool, error) {
	voters, _, err := ctx.World.Committee(ctx.Epoch)
	purged := slices.DeleteFunc(slices.Clone(voters.Members), func(m machine.Member) bool {
		var at uint64
		if err == nil {
			at, err = PurgedAt(tx, m.Node)
		}
		return at < erasure
	})
	return len(purged) > (voters.N()-1)/3, err
}
