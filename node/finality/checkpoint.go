package finality

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/internal/disk"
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
	if err := overwrite(s.file(latestFile), c.latest+endOfNote); err != nil {
		c.warn.Do(func() { s.log.Warn("the latest signed checkpoint could not be written", "err", err) })
	}
}

// overwrite writes the start of a file. It does not truncate: the file is never empty.
func overwrite(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// syncCheckpoint makes the latest checkpoint durable.
func (s *Service) syncCheckpoint() {
	c := &s.checkpoint
	c.syncing.Lock()
	defer c.syncing.Unlock()
	c.mu.Lock()
	note := c.latest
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

// restoreCheckpoint adopts the highest stored checkpoint that verifies. Called with
// mu held, after begin.
func (s *Service) restoreCheckpoint() {
	if s.cfg.Off {
		return
	}
	for _, name := range []string{syncedFile, latestFile} {
		a, err := s.readCheckpoint(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			s.log.Warn("a stored checkpoint is ignored", "file", s.file(name), "err", err)
			continue
		}
		if name == syncedFile {
			s.checkpoint.synced = a.Note()
		}
		if s.attested == nil || a.supersedes(s.attested) {
			s.attested = a
		}
	}
	if s.attested == nil {
		return
	}
	s.saveCheckpoint(s.attested)
	if s.attested.Head == s.closing { // the node stopped before it kept this as the closing note
		s.poke()
	}
}

// supersedes orders checkpoints. An epoch's voters begin by signing the head that
// closed the epoch before.
func (a *Attested) supersedes(b *Attested) bool {
	return a.Head.Size > b.Head.Size || a.Head.Size == b.Head.Size && a.View.Epoch > b.View.Epoch
}

// readCheckpoint verifies a stored checkpoint: a quorum of its epoch's voters has signed
// it, this node can link that epoch to the genesis, and this node's log has its root.
// Called with mu held.
func (s *Service) readCheckpoint(name string) (*Attested, error) {
	text, err := os.ReadFile(s.file(name))
	if err != nil {
		return nil, err
	}
	note, _, _ := strings.Cut(string(text), endOfNote)
	view, err := attest.ReadView(note)
	if err != nil {
		return nil, err
	}
	if view.Epoch > s.epoch {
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
	if root, ok := s.Root(c.Head.Size); !ok || root != c.Head.Root {
		return nil, fmt.Errorf("this node's log, of %d leaves, does not contain its head: %s", t.now.Size, c.Head)
	}
	return &Attested{c, t.voters}, nil
}
