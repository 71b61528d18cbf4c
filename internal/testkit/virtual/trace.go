//go:build byzantine

package virtual

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// trace is what has happened: the harness's notes and the nodes' logs, with their virtual times.
type trace struct {
	began time.Time

	mu      sync.Mutex
	text    strings.Builder
	names   []string           // pairs of a peer id and its voter's name
	writers map[string]*logger // the latest of each voter
	reached map[string]bool    // the kinds of state, by which a search tells runs apart
	closed  bool
}

func newTrace() *trace {
	return &trace{began: time.Now(), writers: map[string]*logger{}, reached: map[string]bool{}}
}

// reach notes a kind of state.
func (t *trace) reach(state string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reached[state] = true
}

func (t *trace) states() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.reached))
}

func (t *trace) notef(format string, args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.closed {
		fmt.Fprintf(&t.text, "%8.3f %s\n", time.Since(t.began).Seconds(), fmt.Sprintf(format, args...))
	}
}

// name has the trace show a name in place of a peer id.
func (t *trace) name(id, name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.names = append(t.names, id, "<"+name+">")
}

// close leaves out the end of the run.
func (t *trace) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = true
}

func (t *trace) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.NewReplacer(t.names...).Replace(t.text.String())
}

// logger is the log of one process.
type logger struct {
	trace *trace
	name  string
}

func (t *trace) logger(name string) *slog.Logger {
	l := &logger{t, name}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.writers[name] = l
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey || a.Key == "node" || a.Key == "part" {
			return slog.Attr{}
		}
		if a.Key == slog.MessageKey || a.Key == "ground" || a.Key == "deadline" {
			t.reach(a.String())
		}
		return a
	}}))
}

// mute drops what a voter's present process logs from now on.
func (t *trace) mute(name string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.writers, name)
}

func (l *logger) Write(line []byte) (int, error) {
	l.trace.mu.Lock()
	current := l.trace.writers[l.name] == l
	l.trace.mu.Unlock()
	if current {
		l.trace.notef("  %s: %s", l.name, strings.TrimSpace(string(line)))
	}
	return len(line), nil
}
