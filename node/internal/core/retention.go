// Only attested state makes a node release entries or purge erased texts, because a deletion cannot be revoked.

package core

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/archive"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// retainEvery is how often a node looks at what retention and erasure ask of its files.
const retainEvery = 500 * time.Millisecond

// retainer keeps a node's files in line with the attested state: it fetches the archive
// files from before it joined, and purges what was erased.
type retainer struct {
	cfg      Config
	self     string
	log      *slog.Logger
	idle     *idle.Monitor
	store    *store.Store
	fsm      *fsm.FSM
	repair   *datadir.Repair
	host     *p2p.Host
	path     *raftpath.Path
	peers    *peerBook
	archives *archives
	act      actFunc

	complain      rate.Sometimes
	fetchAfter    time.Time
	soughtSegment uint64 // whose file is being fetched
	soughtSince   time.Time
}

// retained is what the attested state asks for.
type retained struct {
	retention.State
	unpurged []archive.Erasure // the last one, unless this node has reported it
	held     bool              // an honest voter has a snapshot without it
}

func (r *retainer) run(ctx context.Context) {
	for idle.Pause(ctx, retainEvery) == nil {
		want, err := r.wanted()
		if errors.Is(err, fsm.ErrNoGenesis) || r.repair.Repairing() {
			continue
		} else if err == nil {
			r.path.ReleaseEntries(want.LeavesSeq)
			err = errors.Join(r.purge(ctx, want), r.fetchArchives(ctx, want.State))
		}
		if err != nil && ctx.Err() == nil {
			r.idle.Wake()
			r.complain.Do(func() {
				r.log.Warn("archiving or erasure is not finished on this node, and will be tried again", "err", err)
			})
		}
	}
}

func (r *retainer) wanted() (want retained, err error) {
	err = r.viewRetention(func(tx machine.Tx, ctx machine.Ctx) error {
		if want.State, err = retention.Read(tx); err != nil || want.Erased == 0 {
			return err
		}
		purged, err := retention.PurgedAt(tx, r.self)
		if err != nil || purged == want.Erased {
			return err
		}
		if want.unpurged, err = retention.Erasures(tx, want.Erased-1, want.Erased); err == nil {
			want.held, err = retention.SnapshotHeld(tx, ctx, want.Erased)
		}
		return err
	})
	return want, err
}

func (r *retainer) viewRetention(f func(machine.Tx, machine.Ctx) error) error {
	return r.store.ViewFinal(func(tx machine.Tx) error {
		own, ctx, err := r.fsm.View(tx, retention.Name)
		if err != nil {
			return err
		}
		return f(own, ctx)
	})
}

// purge removes erased texts from all files, and then reports that in the log.
func (r *retainer) purge(ctx context.Context, want retained) error {
	if len(want.unpurged) == 0 {
		return nil
	}
	last := want.unpurged[0]
	if err := r.path.Purge(ctx, last.Seq, want.held); err != nil {
		return err
	}
	erasures, err := r.archives.erasures()
	if err == nil {
		r.archives.moving.Lock()
		err = errors.Join(r.removeOldStates(), r.archives.Sweep(ctx, erasures).Err())
		r.archives.moving.Unlock()
	}
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	return r.act(limited, string(retention.KindPurged), retention.Purged{Erasure: last.Number})
}

// removeOldStates deletes the copies that migrations and repairs have kept.
func (r *retainer) removeOldStates() error {
	entries, err := os.ReadDir(r.cfg.Dir)
	for _, e := range entries {
		if original, _ := filepath.Match("format-1*", e.Name()); original || e.Name() == datadir.AsideFile {
			r.log.Info("an erasure deletes a copy of an earlier state", "path", r.cfg.path(e.Name()))
			err = errors.Join(err, disk.RemoveAll(r.cfg.path(e.Name())))
		}
	}
	return errors.Join(err, disk.SyncDir(r.cfg.Dir))
}
