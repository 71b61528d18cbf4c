package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/membership"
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
	*Node
	prepared bool      // the directory has taken the last write
	proven   time.Time // when no file last lacked its proof
}

func (n *Node) tendArchive(ctx context.Context) {
	a := &archivist{Node: n, proven: time.Now()}
	for wait := time.Duration(0); idle.Pause(ctx, wait) == nil; {
		if wait = retainEvery; !n.repairing() {
			wait += a.tend(ctx)
		}
	}
}

// tend makes one pass, and returns how much longer than usual the next one waits.
func (a *archivist) tend(ctx context.Context) time.Duration {
	st, noState := readIn(a.fsm, a.store.ViewFinal, retention.Name, retention.Read)
	segments, noSegments := readIn(a.fsm, a.store.ViewFinal, retention.Name, retention.Segments)
	erasures, err := a.archives.erasures()
	if cmp.Or(noState, noSegments, err, a.archives.followVersion()) != nil { // the retainer logs it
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
		if origin, err = readIn(a.fsm, a.store.ViewFinal, membership.Name, membership.Origin); err == nil {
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

// provenFile loads a segment's file and adds what makes it verifiable offline, if it lacks that.
// If only the proof fails, it returns the file too.
func (n *Node) provenFile(logged retention.Logged) (*archivefile.File, error) {
	file, err := n.archives.load(logged.Segment)
	if err != nil || len(file.Proof) > 0 || n.cfg.Unsigned {
		return file, err
	}
	p, err := n.finality.ProveEvent(logged.Seq, archive.ArchivedEvent)
	if err != nil {
		return file, err
	}
	p.Genesis = &n.genesis // for a verifier that has only the genesis of a later restore
	if p.Links, err = n.finality.Links(1); err == nil {
		file.Proof = p.Encode()
	}
	return file, err
}
