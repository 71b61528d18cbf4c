package member

import (
	"bytes"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Storage holds the files of one membership in place of a folder, for a server that
// keeps them encrypted. One [Member] uses it at a time.
//
// Its room is taken to be scarce: the journal keeps the receipt of the join and the
// most recent ones, and logs are checked as they arrive, without a copy.
type Storage interface {
	// Get reads a file; ok is false when there is none.
	Get(name string) (data []byte, ok bool, err error)
	// Put replaces a file in one step, durably.
	Put(name string, data []byte) error
	// Delete removes a file.
	Delete(name string) error
}

// load reads a file of the membership. It errs with fs.ErrNotExist.
func (cfg Config) load(name string, v any) error {
	if cfg.Storage == nil {
		return readFile(filepath.Join(cfg.Dir, name), v)
	}
	text, ok, err := cfg.Storage.Get(name)
	if err != nil {
		return err
	}
	if !ok {
		return fs.ErrNotExist
	}
	return canon.Decode(text, v)
}

func (cfg Config) save(name string, v any) error {
	if cfg.Storage == nil {
		return writeFile(filepath.Join(cfg.Dir, name), v)
	}
	text, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return cfg.Storage.Put(name, text)
}

func (cfg Config) remove(name string) error {
	if cfg.Storage == nil {
		return os.Remove(filepath.Join(cfg.Dir, name))
	}
	return cfg.Storage.Delete(name)
}

// appendFile is what a journal needs of a file. Writes go to its end.
type appendFile interface {
	io.ReaderAt
	io.WriteCloser
	Sync() error
}

func (cfg Config) openJournalFile() (appendFile, error) {
	if cfg.Storage == nil {
		return os.OpenFile(filepath.Join(cfg.Dir, journalFile), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	}
	text, _, err := cfg.Storage.Get(journalFile)
	if cfg.Hosted != nil {
		return &storedJournal{unanswered{cfg.Storage}, text}, err
	}
	return &storedJournal{cfg.Storage, compact(text)}, err
}

// storedJournal is a journal's file in a Storage: each write stores all of it.
type storedJournal struct {
	storage Storage
	text    []byte
}

func (f *storedJournal) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(f.text).ReadAt(p, at)
}

func (f *storedJournal) Write(p []byte) (int, error) {
	text := slices.Concat(f.text, p)
	if err := f.storage.Put(journalFile, text); err != nil {
		return 0, err
	}
	f.text = text
	return len(p), nil
}

func (*storedJournal) Sync() error  { return nil }
func (*storedJournal) Close() error { return nil }

// recentBytes is how much of its end a stored journal keeps when it is opened.
const recentBytes = 96 << 10

// compact drops what was answered before a journal's recent part. The first message
// that was accepted, which is the join, stays.
func compact(text []byte) []byte {
	if len(text) <= recentBytes {
		return text
	}
	type line struct {
		text  []byte
		event string
	}
	var old []line
	answered, joined := map[string]bool{}, false
	rest := text
	for l := range bytes.Lines(text) {
		if len(rest)-len(l) < recentBytes {
			break
		}
		rest = rest[len(l):]
		var e struct {
			entry
			Sent struct {
				EventID string `json:"event_id"`
			} `json:"sent"`
		}
		if json.Unmarshal(l, &e) != nil || e.Seen > 0 {
			continue // at worst events are handed out again
		}
		old = append(old, line{l, e.For + e.Sent.EventID})
		answered[e.For] = joined || e.Receipt == nil
		joined = joined || e.Receipt != nil
	}
	var kept []byte
	for _, l := range old {
		if !answered[l.event] {
			kept = append(kept, l.text...)
		}
	}
	return append(kept, rest...)
}
