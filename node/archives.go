package node

import (
	"errors"
	"io/fs"
	"log/slog"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// archiveDir is in the data directory. It may be a link to another disk.
const archiveDir = "archive"

// maxSegments is how many archive files one read may need.
const maxSegments = 16

// archives lets reads see what is archived.
type archives struct {
	*archivefile.Dir
	store *store.Store
	fsm   *fsm.FSM
	log   *slog.Logger
}

// read runs f through view. Whenever f refuses for want of a segment, it runs again with that put back.
func (a *archives) read(view func(func(machine.Tx) error) error, f func(machine.Tx) error) error {
	err := view(f)
	for segments := [][]byte(nil); len(segments) < maxSegments; {
		number, needed := archive.Needed(err)
		if !needed || len(segments) > 0 && archive.NumberOf(segments[len(segments)-1]) == number {
			break
		}
		segment, failed := a.load(number)
		if failed != nil {
			if !errors.Is(failed, fs.ErrNotExist) {
				a.log.Error("an archive file cannot be read", "segment", number, "err", failed)
			}
			break
		}
		segments = append(segments, segment)
		err = view(func(tx machine.Tx) error {
			whole, err := fsm.Unarchived(tx, segments...)
			if err != nil {
				return err
			}
			return f(whole)
		})
	}
	return err
}

// view is [store.Store.View] with the archives.
func (a *archives) view(f func(machine.Tx) error) error { return a.read(a.store.View, f) }

func (a *archives) load(number uint64) ([]byte, error) {
	logged, err := a.logged(number)
	if err != nil {
		return nil, err
	}
	segment, err := a.Load(logged.Archived)
	if err != nil {
		return nil, err
	}
	return a.withoutErased(segment)
}

// withoutErased applies the attested erasures to a segment and its file, which may have been
// put back from other storage since.
func (a *archives) withoutErased(segment []byte) ([]byte, error) {
	var erasures []archive.Erasure
	err := a.store.ViewFinal(func(tx machine.Tx) error {
		own, _, err := a.fsm.View(tx, retention.Name)
		if err != nil {
			return err
		}
		st, err := retention.Read(own)
		if err == nil {
			erasures, err = retention.Erasures(own, 0, st.Erased)
		}
		return err
	})
	if err != nil || len(erasures) == 0 {
		return segment, err
	}
	s, err := archive.DecodeSegment(segment)
	if err != nil || !(&archivefile.File{Segment: s}).Erase(erasures) {
		return segment, err
	}
	if err := a.EraseIn(s.Number, erasures); err != nil {
		a.log.Error("an archive file holds erased text and cannot be rewritten", "segment", s.Number, "err", err)
	}
	return s.Encode(), nil
}

// logged is what the state says of a segment. It errs with [fs.ErrNotExist] for an unknown one.
func (a *archives) logged(number uint64) (logged *retention.Logged, err error) {
	err = a.store.View(func(tx machine.Tx) error {
		own, _, err := a.fsm.View(tx, retention.Name)
		if err == nil {
			logged, err = retention.Segment(own, number)
		}
		return err
	})
	if err == nil && logged == nil {
		err = fs.ErrNotExist
	}
	return logged, err
}
