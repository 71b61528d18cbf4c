// The archive directory may be on a slow or absent disk, so files reach it from the spool in the background.

package core

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/store"
)

const (
	// sweepPerFile lengthens the pause between two sweeps, each of which asks for every file's size and time.
	sweepPerFile = 500 * time.Microsecond
	// writeAgain is the pause after the archive disk has refused a write.
	writeAgain = 2 * time.Second
	// proofPatience is how long a file may wait for its proof before that is a problem.
	proofPatience = 30 * time.Second
)

// archivist moves a node's files from the spool to the archive directory, cleans files that
// appear there, and finds the problems of both. Nothing else waits for it.
type archivist struct {
	cfg        Config
	genesis    membership.Genesis
	log        *slog.Logger
	idle       *idle.Monitor
	store      *store.Store
	fsm        *fsm.FSM
	repair     *datadir.Repair
	archives   *archives
	provenFile func(retention.Logged) (*archivefile.File, error)

	prepared bool      // the directory has taken the last write
	proven   time.Time // when no file last lacked its proof
}

func (a *archivist) run(ctx context.Context) {
	for wait := time.Duration(0); idle.Pause(ctx, wait) == nil; {
		if wait = retainEvery; !a.repair.Repairing() {
			wait += a.tend(ctx)
		}
	}
}

// tend makes one pass, and returns how much longer than usual the next one waits.
func (a *archivist) tend(ctx context.Context) time.Duration {
	st, noState := ReadIn(a.fsm, a.store.ViewFinal, retention.Name, retention.Read)
	segments, noSegments := ReadIn(a.fsm, a.store.ViewFinal, retention.Name, retention.Segments)
	erasures, err := a.archives.erasures()
	if cmp.Or(noState, noSegments, err) != nil { // the retainer logs it
		return 0
	}
	survey := a.archives.Sweep(ctx, erasures)
	var waiting, missing []retention.Logged
	for _, l := range segments {
		if waits, has := survey.Waiting[l.Key()]; waits {
			waiting = append(waiting, l)
		} else if !has && !survey.Moved.Has(l.Segment) && !slices.Contains(survey.Staged, l.Segment) {
			missing = append(missing, l)
		}
	}
	err = survey.Unreachable
	if survey.Exists || st.AfterMS > 0 || len(segments) > 0 {
		waiting, err = a.move(ctx, waiting, err)
	}
	if ctx.Err() == nil {
		a.report(slices.Concat(a.unwritten(waiting, cmp.Or(err, survey.Unclean)), a.missing(missing, survey)))
	}
	if err != nil || len(waiting) > 0 {
		a.idle.Wake()
	}
	if err != nil {
		return writeAgain
	}
	return time.Duration(max(len(segments), len(survey.Waiting))) * sweepPerFile
}

// move writes waiting files to the archive directory, and returns those that are left and why.
func (a *archivist) move(ctx context.Context, waiting []retention.Logged, err error) (left []retention.Logged, _ error) {
	if err == nil && !a.prepared {
		var origin membership.Genesis
		if origin, err = ReadIn(a.fsm, a.store.ViewFinal, membership.Name, membership.Origin); err == nil {
			err = a.archives.Prepare(origin)
		}
	}
	var unproven error
	for _, l := range waiting {
		var failed error
		if err = cmp.Or(err, ctx.Err()); err == nil {
			failed, err = a.moveFile(l)
		}
		if unproven = cmp.Or(unproven, failed); err != nil || failed != nil {
			left = append(left, l)
		}
	}
	if a.prepared = err == nil; unproven == nil {
		a.proven = time.Now()
	} else if err == nil && time.Since(a.proven) > proofPatience {
		err = fmt.Errorf("%w: %w", errNoProof, unproven)
	}
	return left, err
}

func (a *archivist) moveFile(logged retention.Logged) (unproven, unwritten error) {
	a.archives.moving.Lock()
	defer a.archives.moving.Unlock()
	file, err := a.provenFile(logged)
	if err != nil {
		return err, nil
	}
	return nil, a.archives.Keep(logged, file)
}

var errNoProof = errors.New("no proof can be made")
