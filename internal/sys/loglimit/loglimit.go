// Package loglimit bounds how much a peer can make a node log.
//
// Lines with the same message and subject share a rate. The subject is the peer that a line
// names, so one peer's flood hides neither other messages nor other peers. The next line that
// passes says in "suppressed" how many were dropped. Long values are shortened. Debug lines
// have no rate, because an operator has asked for them.
package loglimit

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const (
	// Burst is how many lines of one message and subject pass at once.
	Burst = 10
	// refill is the time after which one more line passes.
	refill = 30 * time.Second

	maxMessages = 1024 // with rates of their own; further ones share one
	maxSubjects = 16   // of one message, likewise: strangers can make up any number of ids
	maxText     = 2048 // bytes of a message or value
)

// subjectKeys are the attributes that name whom a line is about.
var subjectKeys = map[string]bool{"peer": true, "from": true, "to": true, "voter": true, "leader": true, "member": true, "node": true}

// New returns a logger that writes to log within the bounds. A logger that has them is returned as it is.
func New(log *slog.Logger) *slog.Logger {
	if _, ok := log.Handler().(handler); ok {
		return log
	}
	return slog.New(handler{log.Handler(), &rates{of: map[string]map[string]*line{}}})
}

type auditKey struct{}

// Audit is the context for lines that record what an operator did. None of them is dropped.
var Audit = context.WithValue(context.Background(), auditKey{}, true)

type handler struct {
	slog.Handler
	rates *rates
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.rates}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.rates}
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	out := slog.NewRecord(r.Time, r.Level, Clip(r.Message, maxText), r.PC)
	suppressed := 0
	if r.Level >= slog.LevelInfo && ctx.Value(auditKey{}) == nil {
		var pass bool
		if suppressed, pass = h.rates.admit(out.Message, subjectOf(r), r.Time); !pass {
			return nil
		}
	}
	for a := range r.Attrs {
		if text := a.Value.Resolve().String(); len(text) > maxText && a.Key != "stack" {
			a = slog.String(a.Key, Clip(text, maxText))
		}
		out.AddAttrs(a)
	}
	if suppressed > 0 {
		out.AddAttrs(slog.Int("suppressed", suppressed))
	}
	return h.Handler.Handle(ctx, out)
}

func subjectOf(r slog.Record) string {
	for a := range r.Attrs {
		if subjectKeys[a.Key] {
			return Clip(a.Value.String(), maxText)
		}
	}
	return ""
}

// Clip cuts a peer's text to so many bytes, and marks the cut.
func Clip(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "…"
}

// rates are by message, then by subject.
type rates struct {
	mu sync.Mutex
	of map[string]map[string]*line
}

type line struct {
	limiter    *rate.Limiter
	suppressed int
}

// admit reports whether a line may be written, and how many like it were dropped before.
func (rs *rates) admit(message, subject string, now time.Time) (suppressed int, pass bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.of[message] == nil && len(rs.of) >= maxMessages {
		message = ""
	}
	if rs.of[message] == nil {
		rs.of[message] = map[string]*line{}
	}
	l := lineOf(rs.of[message], subject, now)
	if !l.limiter.AllowN(now, 1) {
		l.suppressed++
		return 0, false
	}
	suppressed, l.suppressed = l.suppressed, 0
	return suppressed, true
}

// lineOf finds a subject's rate. When there are too many, a quiet subject makes way.
func lineOf(subjects map[string]*line, subject string, now time.Time) *line {
	if subjects[subject] == nil && len(subjects) >= maxSubjects {
		for other, l := range subjects {
			if other != "" && l.limiter.TokensAt(now) >= Burst {
				delete(subjects, other)
			}
		}
		if len(subjects) >= maxSubjects {
			subject = ""
		}
	}
	if subjects[subject] == nil {
		subjects[subject] = &line{limiter: rate.NewLimiter(rate.Every(refill), Burst)}
	}
	return subjects[subject]
}
