package finality

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/sys/disk"
)

// The latest signed checkpoint is kept twice, so that no write waits for a disk sync.
const (
	// latestFile is overwritten in place with each checkpoint and never synced. It
	// survives the end of the process; a power cut may leave it old or torn.
	latestFile = "checkpoint.latest"
	// syncedFile is replaced atomically every flushEvery, and at a clean stop.
	syncedFile = "checkpoint"
	// endOfNote follows the note in latestFile, which may hold the rest of a longer one.
	endOfNote = "\x00"
)

// checkpointFiles is what the two files hold.
type checkpointFiles struct {
	mu     sync.Mutex // guards size and latest, and is held while latestFile is written
	size   uint64     // of latest
	latest string
	file   *os.File // latestFile, kept open until the next sync
	warn   rate.Sometimes

	syncing sync.Mutex // guards synced, and is held while syncedFile is written
	synced  string
}

func (s *Service) file(name string) string { return filepath.Join(s.cfg.Store.Dir(), name) }

// saveCheckpoint hands a checkpoint to the operating system, unless a higher one is saved.
func (s *Service) saveCheckpoint(a *Attested) {
	c := &s.checkpoint
	c.mu.Lock()
	defer c.mu.Unlock()
	if a.Head.Size < c.size {
		return
	}
	c.size, c.latest = a.Head.Size, a.Note()
	if err := c.overwrite(s.file(latestFile), c.latest+endOfNote); err != nil {
		c.warn.Do(func() { s.log.Warn("the latest signed checkpoint could not be written", "err", err) })
	}
}

// overwrite writes the start of a file. It does not truncate: the file is never empty.
func (c *checkpointFiles) overwrite(path, text string) (err error) {
	if c.file == nil {
		if c.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
			return err
		}
	}
	_, err = c.file.WriteAt([]byte(text), 0)
	return err
}

// syncCheckpoint makes the latest checkpoint durable.
func (s *Service) syncCheckpoint() {
	c := &s.checkpoint
	c.syncing.Lock()
	defer c.syncing.Unlock()
	c.mu.Lock()
	note := c.latest
	if c.file != nil {
		_, c.file = c.file.Close(), nil // the synced file has the same
	}
	c.mu.Unlock()
	if note == "" || note == c.synced {
		return
	}
	if err := disk.Replace(s.file(syncedFile), []byte(note)); err != nil {
		c.warn.Do(func() { s.log.Warn("the latest signed checkpoint could not be synced", "err", err) })
		return
	}
	c.synced = note
}

// storedHeads are what the files say, unverified.
func (s *Service) storedHeads() (heads []attest.Head) {
	for _, name := range []string{syncedFile, latestFile} {
		text, _ := os.ReadFile(s.file(name)) // storedCheckpoint warns
		if _, head, err := attest.ReadHead(strings.Split(string(text), endOfNote)[0]); err == nil {
			heads = append(heads, head)
		}
	}
	return heads
}

// storedCheckpoint is the highest one of the files that verifies, for a node in an epoch.
// ahead is one that verifies but for its head, which the log has not reached.
func (s *Service) storedCheckpoint(epoch uint64) (best *Attested, ahead *attest.Certificate) {
	for _, name := range []string{syncedFile, latestFile} {
		a, err := s.readCheckpoint(name, epoch)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			s.log.Warn("a stored checkpoint is ignored", "file", s.file(name), "err", err)
			if errors.Is(err, errAhead) {
				ahead = a.Certificate
			}
		case best == nil || a.supersedes(best):
			best = a
		}
	}
	return best, ahead
}

var errAhead = errors.New("this node's log has not reached its head")

// supersedes orders checkpoints. A view's voters begin by signing the head that it continues.
func (a *Attested) supersedes(b *Attested) bool {
	return cmp.Or(cmp.Compare(a.Head.Size, b.Head.Size), cmp.Compare(a.View.Epoch, b.View.Epoch), cmp.Compare(a.View.Generation, b.View.Generation)) > 0
}

// readCheckpoint verifies a stored checkpoint: a quorum of its epoch's voters has signed
// it, this node can link that epoch to the genesis, and this node's log has its root.
func (s *Service) readCheckpoint(name string, epoch uint64) (*Attested, error) {
	text, err := os.ReadFile(s.file(name))
	if err != nil {
		return nil, err
	}
	note, _, _ := strings.Cut(string(text), endOfNote)
	view, err := attest.ReadView(note)
	if err != nil {
		return nil, err
	}
	if view.Epoch > epoch {
		return nil, fmt.Errorf("it is of epoch %d, which this node has not reached", view.Epoch)
	}
	t, err := s.term(view.Epoch)
	if err != nil {
		return nil, fmt.Errorf("epoch %d: %w", view.Epoch, err)
	}
	c, err := t.voters.Open(note)
	if err != nil {
		return nil, err
	}
	if c.Head.Size > t.now.Size {
		return &Attested{c, t.voters}, errAhead
	}
	if !s.contains(c.Head) {
		return nil, fmt.Errorf("this node's log, of %d leaves, does not contain its head: %s", t.now.Size, c.Head)
	}
	return &Attested{c, t.voters}, nil
}
