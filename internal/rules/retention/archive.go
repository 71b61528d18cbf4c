package retention

import (
	"strconv"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/machine"
)

// Logged is what the state remembers of a segment.
type Logged struct {
	archive.Archived
	Seq uint64 `json:"seq"` // the entry that archived it
}

// Segment is nil for a number that is not archived. tx is the machine's.
func Segment(tx machine.Tx, number uint64) (*Logged, error) {
	return machine.Load[Logged](tx, numbered(prefixSegment, number))
}

// Segments lists all segments. tx is the machine's.
func Segments(tx machine.Tx) (list []Logged, err error) {
	err = machine.EachRecord(tx, prefixSegment, "", func(_ string, l *Logged) (bool, error) {
		list = append(list, *l)
		return true, nil
	})
	return list, err
}

// slack is how much longer than the age a decision may stay, so that a segment holds many.
func (st *State) slack() machine.Stamp { return machine.Stamp(st.AfterMS / 8) }

func (s *step) setPolicy(p archive.Policy) error {
	return s.change(func(st *State) error {
		if st.AfterMS, st.ArchiveDue = p.AfterMS, 0; p.AfterMS > 0 {
			st.ArchiveDue = s.Now + pause
		}
		return nil
	})
}

// noteEnd schedules the archiving of a decision that has just ended, unless an earlier one waits.
func (s *step) noteEnd() error {
	st, err := Read(s.Tx)
	if err != nil || st.AfterMS == 0 || st.ArchiveDue != 0 {
		return err
	}
	st.ArchiveDue = s.Now + machine.Stamp(st.AfterMS) + st.slack()
	return machine.Save(s.Tx, keyState, st)
}

// signTime is how long the voters have at most to sign a snapshot before what it holds is archived.
const signTime machine.Stamp = 60_000

// archive does the next step. Only leaves before a snapshot are archived: a node that joins
// takes that snapshot, and needs proofs of the entries after it.
func (s *step) archive(st *State) error {
	next, ok, err := s.whole().NextEnd(st.Leaves, s.Now)
	age := machine.Stamp(st.AfterMS)
	switch due := next.Stamp + age + st.slack(); {
	case err != nil || !ok:
		st.ArchiveDue = 0
		return err
	case due > s.Now:
		st.ArchiveDue = due
		return nil
	case next.Index >= st.Snapshot:
		st.ArchiveDue = s.Now + min(st.slack(), signTime)
		return s.askForSnapshot(st, archive.SnapshotEvent, struct{}{})
	}
	moved, err := s.whole().Archive(st.Segments+1, st.Leaves, st.Snapshot, s.Now-age, s.Now)
	if err != nil {
		return err
	}
	st.Segments, st.Decisions = moved.Segment, st.Decisions+uint64(moved.Decisions)
	st.Leaves, st.LeavesSeq, st.ArchiveDue = moved.First+uint64(moved.Leaves), moved.LastSeq, s.Now+pause
	s.Emit(archive.ArchivedEvent, strconv.FormatUint(moved.Segment, 10), moved)
	return machine.Save(s.Tx, numbered(prefixSegment, moved.Segment), Logged{*moved, s.Seq})
}
