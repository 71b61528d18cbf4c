// Package runfiles remembers which files are the work of one run of an agent, so that the run may replace and delete
// them unasked. The hook sees a call only before it happens. It therefore notes what each call is about to write, and
// later compares that with the file's content or times. A note that is lost only causes a question.
package runfiles

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	// maxCall is how long a call is taken to write files, if no later call shows that it has ended.
	maxCall   = 5 * time.Minute
	maxLedger = 8 << 20 // bytes at its end that are read
	keptFor   = 7 * 24 * time.Hour

	censusEvery = time.Minute
)

// Write is a file that a call is known to write.
type Write struct {
	Path string `json:"path"`
	// Mixed says that the file also has somebody else's work, which git does not have.
	Mixed bool   `json:"mixed,omitempty"`
	Sum   string `json:"sum,omitempty"` // the [Sum] of its new content, if that is known
	Was   string `json:"was,omitempty"` // that of its old content, which stays if the call fails
}

// Call is what one call may write.
type Call struct {
	Writes []Write `json:"writes,omitempty"`
	// Programs says that it runs a program that may write any file.
	Programs bool `json:"programs,omitempty"`
	// Census says that the untracked files were listed before the call. Found has those that are not the run's.
	Census bool     `json:"census,omitempty"`
	Found  []string `json:"found,omitempty"`
	// Gone is what [Ledger.Gone] said before the call.
	Gone []string `json:"gone,omitempty"`
	// Staged has the files with others' work that the call may put into git's index.
	Staged []string `json:"staged,omitempty"`
	// GivenUp has the files that the call may destroy, so that a later file of that name starts anew.
	GivenUp []string `json:"given_up,omitempty"`
	// After is when the call before it has ended, if that is known.
	After time.Time `json:"after,omitzero"`
}

// entry is a line of a ledger.
type entry struct {
	Call
	Start time.Time `json:"start"`
	end   time.Time
	took  bool // somebody else's file has vanished, so the call's new files may have the only copy
}

func (e *entry) covers(t time.Time) bool { return !t.Before(e.Start) && !t.After(e.end) }

// Ledger has the calls of one run. It reads them once, so it serves one judgement.
type Ledger struct {
	file     string
	once     sync.Once
	programs []*entry
	writes   map[string]written // the last one of each file
	found    map[string]bool
	staged   map[string]bool
	watched  map[string]bool // the files of others that should still be there
	gone     []string
	census   time.Time // the last one
}

type written struct {
	Write
	by *entry
}

// Of returns the ledger of a run in a directory. Without either of them, the ledger stays empty.
func Of(dir, run string) *Ledger {
	if dir == "" || run == "" {
		return &Ledger{}
	}
	return &Ledger{file: filepath.Join(dir, fmt.Sprintf("%.16x", sha256.Sum256([]byte(run))))}
}

// Kept reports whether [Ledger.Note] has any effect.
func (l *Ledger) Kept() bool { return l.file != "" }

// Note records that a call starts now, and so that the one before it has ended.
func (l *Ledger) Note(c Call) {
	if !l.Kept() || os.MkdirAll(filepath.Dir(l.file), 0o700) != nil {
		return
	}
	f, err := os.OpenFile(l.file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return
	}
	defer f.Close()
	// The times of files lag behind the system's clock, so the start is taken from a file too.
	_, _ = f.WriteString("\n")
	info, err := f.Stat()
	if err != nil {
		return
	}
	line, _ := json.Marshal(entry{Call: c, Start: info.ModTime()}) // it has only texts and a time
	_, _ = f.Write(append(line, '\n'))
	if info.Size() == 1 {
		forgetOldRuns(filepath.Dir(l.file))
	}
}

func forgetOldRuns(dir string) {
	ledgers, _ := os.ReadDir(dir) // the next run tries again
	for _, ledger := range ledgers {
		if info, err := ledger.Info(); err == nil && time.Since(info.ModTime()) > keptFor {
			_ = os.Remove(filepath.Join(dir, ledger.Name()))
		}
	}
}

func (l *Ledger) read() {
	l.writes, l.found = map[string]written{}, map[string]bool{}
	l.staged, l.watched = map[string]bool{}, map[string]bool{}
	last, writer := &entry{}, &entry{}
	for line := range bytes.Lines(endOf(l.file, maxLedger)) {
		e := &entry{}
		if json.Unmarshal(line, e) != nil {
			continue
		}
		if e.Start.Before(last.end) {
			last.end = e.Start
		}
		if last.covers(e.After) {
			last.end = e.After
		}
		e.end, last = e.Start.Add(maxCall), e
		for _, file := range e.Gone {
			writer.took = true
			delete(l.watched, file)
		}
		if e.Programs || e.Writes != nil {
			writer = e
		}
		for _, file := range e.Staged {
			l.staged[file] = true
		}
		if e.Programs {
			l.programs = append(l.programs, e)
		}
		if e.Census {
			l.census = e.Start
		}
		for _, file := range e.Found {
			l.found[file], l.watched[file] = true, true
		}
		for _, file := range e.GivenUp {
			delete(l.found, file)
			delete(l.watched, file)
			delete(l.writes, file)
		}
		for _, w := range e.Writes {
			l.writes[w.Path], l.watched[w.Path] = written{w, e}, w.Mixed
		}
	}
	for file, watched := range l.watched {
		if _, err := os.Lstat(file); watched && err != nil {
			l.gone, writer.took = append(l.gone, file), true
		}
	}
}

// Gone lists the files of others that have vanished since the last call that could write.
func (l *Ledger) Gone() []string {
	l.once.Do(l.read)
	return l.gone
}

// Watches reports whether [Ledger.Gone] would list a file.
func (l *Ledger) Watches(file string) bool {
	l.once.Do(l.read)
	return l.watched[file]
}

// Staged reports whether a file is among those of [Call.Staged].
func (l *Ledger) Staged(file string) bool {
	l.once.Do(l.read)
	return l.staged[file]
}

// Wrote reports whether a call of the run has named a file to write it.
func (l *Ledger) Wrote(file string) bool {
	l.once.Do(l.read)
	return l.writes[file].by != nil
}

// NeedsCensus reports whether the last [Call.Census] is too old. Each one walks the whole working tree.
func (l *Ledger) NeedsCensus() bool {
	l.once.Do(l.read)
	return time.Since(l.census) > censusEvery
}

// Found reports whether a file is among those of [Call.Found].
func (l *Ledger) Found(file string) bool {
	l.once.Do(l.read)
	return l.found[file]
}

// Mixed reports whether the run has left somebody else's work in a file.
func (l *Ledger) Mixed(file string) bool { return l.Wrote(file) && l.writes[file].Mixed }

// MixedIn lists the [Ledger.Mixed] files at or below a path.
func (l *Ledger) MixedIn(path string) (files []string) {
	l.once.Do(l.read)
	for file, w := range l.writes {
		if w.Mixed && (file == path || strings.HasPrefix(file, path+string(filepath.Separator))) {
			files = append(files, file)
		}
	}
	return files
}

// Owns reports whether all that git lacks of a file is the run's work. content is called only if it is needed.
func (l *Ledger) Owns(file string, content func() string) bool {
	if !l.Wrote(file) {
		return false
	}
	info, err := os.Lstat(file)
	w := l.writes[file]
	if err != nil || w.Mixed {
		return false
	}
	if at := info.ModTime(); w.Sum == "" && w.by.covers(at) || !at.Before(w.by.Start) && l.duringProgram(at) {
		return true
	}
	sum := Sum(content())
	return sum != "" && (sum == w.Sum || sum == w.Was)
}

// Generated reports whether a file was both created and last changed while programs of the run were at work. That
// says nothing of a tracked file, since many programs replace a file to edit it.
func (l *Ledger) Generated(file string, info fs.FileInfo) bool {
	if l.Found(file) || l.Mixed(file) || len(l.programs) == 0 {
		return false
	}
	born := birth(file, info)
	return l.duringProgram(born) && (info.ModTime().Before(born) || l.duringProgram(info.ModTime()))
}

func (l *Ledger) duringProgram(t time.Time) bool {
	return slices.ContainsFunc(l.programs, func(e *entry) bool { return e.covers(t) && !e.took })
}

// Sum identifies a text, apart from the spacing, quotes and separators that a formatter changes after a write.
// An empty text has none.
func Sum(text string) string {
	if text == "" {
		return ""
	}
	kept := bytes.Map(func(r rune) rune {
		if unicode.IsSpace(r) || bytes.ContainsRune([]byte(`"',;()`), r) {
			return -1
		}
		return r
	}, []byte(text))
	return fmt.Sprintf("%.16x", sha256.Sum256(kept))
}
