// Old leaves and decisions leave the state for archive files. A read that needs them is repeated with them put back.

package core

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// maxSegments is how many archive files one read may need.
const maxSegments = 16

// archives lets reads see what is archived.
type archives struct {
	*archivefile.Dir
	store *store.Store
	fsm   *fsm.FSM
	log   *slog.Logger

	moving   sync.Mutex                        // keeps a purge from missing a file that is on its way to the archive directory
	erased   atomic.Pointer[[]archive.Erasure] // the attested erasures, as last read
	problems atomic.Pointer[[]api.Problem]     // what the last sweep found
}

// read runs f through view. Whenever f refuses for want of a segment, it runs again with that put back.
func (a *archives) read(view func(func(machine.Tx) error) error, f func(machine.Tx) error) error {
	err := view(f)
	for segments := [][]byte(nil); len(segments) < maxSegments; {
		number, needed := archive.Needed(err)
		if !needed {
			break
		} else if len(segments) > 0 && archive.NumberOf(segments[len(segments)-1]) == number {
			return machine.Refuse(archive.CodeArchived, "ask another node; if the cluster was restored from a backup that is older than an erasure, repeat the erasure",
				"this node's copy of archive %d has only the hash of that text", number).With("segment", number)
		}
		file, failed := a.load(number)
		if failed != nil {
			if !errors.Is(failed, fs.ErrNotExist) {
				a.log.Error("an archive file cannot be read", "segment", number, "err", failed)
			}
			break
		}
		segments = append(segments, file.Segment.Encode())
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

func (a *archives) load(number uint64) (*archivefile.File, error) {
	logged, erasures, err := a.logged(number)
	if err != nil {
		return nil, err
	}
	return a.Load(*logged, erasures)
}

// erasures lists all attested erasures that have left the state.
func (a *archives) erasures() ([]archive.Erasure, error) {
	return ReadIn(a.fsm, a.store.ViewFinal, retention.Name, func(tx machine.Tx) ([]archive.Erasure, error) {
		st, err := retention.Read(tx)
		if err != nil {
			return nil, err
		} else if known := a.erased.Load(); known != nil && uint64(len(*known)) == st.Erased {
			return *known, nil
		}
		erasures, err := retention.Erasures(tx, 0, st.Erased)
		if err == nil {
			a.erased.Store(&erasures)
		}
		return erasures, err
	})
}

// logged is what the state says of a segment, and the erasures to apply to it. It errs with
// [fs.ErrNotExist] for an unknown one.
func (a *archives) logged(number uint64) (logged *retention.Logged, erasures []archive.Erasure, err error) {
	logged, err = ReadIn(a.fsm, a.store.View, retention.Name,
		func(tx machine.Tx) (*retention.Logged, error) { return retention.Segment(tx, number) })
	if err != nil || logged == nil {
		return nil, nil, cmp.Or(err, fs.ErrNotExist)
	}
	erasures, err = a.erasures()
	return logged, erasures, err
}

// ReadIn calls read with one machine's part of a state.
func ReadIn[
	T any,
](f *fsm.FSM, view func(func(machine.Tx) error) error, name string, read func(machine.Tx) (T, error)) (result T, err error) {
	err = view(func(tx machine.Tx) error {
		own, _, err := f.View(tx, name)
		if err == nil {
			result, err = read(own)
		}
		return err
	})
	return result, err
}

// lastProblems is what the last sweep has found. None makes the node unready.
func (a *archives) lastProblems() []api.Problem {
	return *cmp.Or(a.problems.Load(), new([]api.Problem))
}

func (a *archives) serveArchive(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 16 {
		return nil, machine.Refuse(machine.CodeMalformed, "send a segment and an offset", "not a request for an archive file")
	}
	offset := min(binary.BigEndian.Uint64(request[8:]), archivefile.MaxSize)
	var piece []byte
	logged, erasures, err := a.logged(binary.BigEndian.Uint64(request))
	if err == nil {
		piece, err = a.Piece(*logged, erasures, int64(offset), archivePiece)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, machine.Refuse(machine.CodeNotFound, "ask another member", "this node does not have that archive file")
	}
	return piece, err
}
