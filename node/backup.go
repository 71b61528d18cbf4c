// A backup is a snapshot of the attested state with the proof of its head, so that it can be verified offline.

package node

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"iter"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/retention"
	"github.com/deliberd/deliberd/internal/service/archivefile"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

const (
	// backupCatchUp bounds the attempt to catch up first. A node without a quorum must
	// still be able to hand out what it has.
	backupCatchUp = 5 * time.Second
	// backupProof bounds the wait for the voters' signatures.
	backupProof = 10 * time.Second
	// backupStall is how long a client may read nothing: the state file grows while its snapshot is open.
	backupStall = time.Minute
)

// backupCore is what a backup needs of the core.
type backupCore interface {
	CatchUp(context.Context) error
	Settled(context.Context) error
	ArchiveFile(retention.Logged) (*archivefile.File, error)
}

// backups serves [backup.Path], one download at a time.
type backups struct {
	dir     string
	core    backupCore
	log     *slog.Logger
	genesis membership.Genesis
	fsm     *fsm.FSM

	whole         func() error // refuses while the state is being repaired
	snapshotFinal func() (*store.Snapshot, error)
	spooled       func(retention.Logged) bool
	proveLog      func(ctx context.Context, at machine.Checkpoint, known uint64) ([]byte, error)
	writeSigned   func(w io.Writer, h backup.Header, state *store.Snapshot, files iter.Seq[[]byte]) error

	serving sync.Mutex
}

func (n *Node) newBackups() *backups {
	p := n.parts
	return &backups{
		dir: n.cfg.Dir, core: n.core, log: n.log, genesis: p.Genesis, fsm: p.FSM, whole: p.Repair.Whole,
		snapshotFinal: p.Store.SnapshotFinal, spooled: p.Archive.Spooled, proveLog: p.Finality.ProveLog,
		writeSigned: func(w io.Writer, h backup.Header, state *store.Snapshot, files iter.Seq[[]byte]) error {
			return backup.Write(w, h, p.Keys.Identity, state.Stream, files)
		},
	}
}

func (b *backups) serve(w http.ResponseWriter, r *http.Request) {
	x := httpapi.New(httpapi.Node, b.log)
	if !b.serving.TryLock() {
		x.Refuse(w, machine.Refuse(machine.CodeBusy, "wait until it ends, or use another node", "this node is serving another backup"))
		return
	}
	defer b.serving.Unlock()
	header, snapshot, err := b.prepare(r.Context())
	if err != nil {
		x.Refuse(w, err)
		return
	}
	defer snapshot.Release()
	var files iter.Seq[[]byte]
	if all, notAsked := strconv.ParseBool(r.URL.Query().Get(backup.WithArchive)); notAsked == nil {
		if files, err = b.archiveFiles(snapshot, all); err != nil {
			x.Refuse(w, err)
			return
		}
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	if err := b.writeSigned(impatient{w}, header, snapshot, files); err != nil {
		b.log.Warn("a backup was cut short", "to", r.RemoteAddr, "err", err)
		panic(http.ErrAbortHandler) // the client must not see an orderly end
	}
	b.log.Info("served a backup", "to", r.RemoteAddr)
}

// archiveFiles yields the file of each segment that a snapshot has logged, or without all only those
// that the archive directory lacks as yet. It is nil if there is none. It releases the snapshot first, which would delay erasures.
func (b *backups) archiveFiles(snapshot *store.Snapshot, all bool) (iter.Seq[[]byte], error) {
	segments, err := core.ReadIn(b.fsm, snapshot.View, retention.Name, retention.Segments)
	wanted := func(l retention.Logged) bool { return all || b.spooled(l) }
	if !slices.ContainsFunc(segments, wanted) {
		return nil, err
	}
	return func(yield func([]byte) bool) {
		snapshot.Release()
		for _, logged := range segments {
			var text []byte
			if wanted(logged) {
				text = b.archiveFile(logged)
			}
			if !yield(text) {
				return
			}
		}
	}, err
}

// archiveFile is empty if the node lacks the file.
func (b *backups) archiveFile(logged retention.Logged) (text []byte) {
	file, err := b.core.ArchiveFile(logged)
	if file != nil { // a restored node adds a proof that is missing
		text, err = file.Encode()
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		b.log.Warn("a backup lacks an archive file that cannot be read", "segment", logged.Segment, "err", err)
	}
	return text
}

// prepare opens a snapshot of the attested state and proves its head. The caller releases it.
func (b *backups) prepare(ctx context.Context) (h backup.Header, snapshot *store.Snapshot, err error) {
	if err := b.whole(); err != nil {
		return h, nil, err
	}
	h.Genesis = b.genesis
	if h.First, err = migrate.FirstVoters(b.dir); err != nil {
		return h, nil, err
	}
	limited, cancel := context.WithTimeout(ctx, backupCatchUp)
	defer cancel()
	h.Stale = b.core.CatchUp(limited) != nil || b.core.Settled(limited) != nil
	if snapshot, err = b.snapshotFinal(); err != nil {
		return h, nil, err
	}
	log, err := b.proveHead(ctx, snapshot)
	if err != nil {
		snapshot.Release()
		return h, nil, err
	}
	h.Log = *log
	return h, snapshot, nil
}

// proveHead proves a snapshot's head under the latest checkpoint. A store can be ahead of
// that checkpoint after a migration, so it may have to wait.
func (b *backups) proveHead(ctx context.Context, snapshot *store.Snapshot) (*proof.Log, error) {
	var at machine.Checkpoint
	err := snapshot.View(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err == nil {
			at, _, err = fsm.CheckpointAt(tx, head.Seq)
		}
		return err
	})
	if errors.Is(err, fsm.ErrNoGenesis) {
		return nil, machine.Refuse(api.CodeNotReady, "wait until it has caught up, or use another node", "this node has no state yet")
	}
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, backupProof)
	defer cancel()
	keep := context.AfterFunc(ctx, snapshot.Release) // the proof's reads may wait for a writer that waits for the snapshot
	text, err := b.proveLog(ctx, at, 0)
	if !keep() || err != nil && ctx.Err() != nil {
		return nil, machine.Refuse(finality.CodeNotAttested, "try again when a quorum of the voters runs", "the voters have not signed this node's %d leaves", at.Size)
	}
	if err != nil {
		return nil, err
	}
	return proof.ParseLog(text)
}

// impatient gives each write to a client [backupStall].
type impatient struct{ http.ResponseWriter }

func (w impatient) Write(p []byte) (int, error) {
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(backupStall)) // only a real connection has one
	return w.ResponseWriter.Write(p)
}
