package api

import (
	"context"
	"errors"
	"net/http"
	"time"
)

// ErrSlow says that a reader took too long over a write. One last write may
// still tell him so.
var ErrSlow = errors.New("the reader took too long")

// Push writes server-sent events to one reader.
type Push struct {
	w        http.ResponseWriter
	conn     *http.ResponseController
	patience time.Duration
}

// NewPush begins a stream. A write may take as long as patience; at twice that
// the connection is reset.
func NewPush(w http.ResponseWriter, patience time.Duration) *Push {
	header := w.Header()
	header.Set("Content-Type", "text/event-stream")
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("X-Accel-Buffering", "no")
	w.WriteHeader(http.StatusOK)
	return &Push{w: w, conn: http.NewResponseController(w), patience: patience}
}

// Write sends a text at once. It errs with [ErrSlow], or when the reader is gone.
func (p *Push) Write(text []byte) error {
	start := time.Now()
	_ = p.conn.SetWriteDeadline(start.Add(2 * p.patience)) // not every writer has deadlines; a real connection has
	if _, err := p.w.Write(text); err != nil {
		return err
	}
	if err := p.conn.Flush(); err != nil {
		return err
	}
	if time.Since(start) > p.patience {
		return ErrSlow
	}
	_ = p.conn.SetWriteDeadline(time.Time{}) // HTTP/2 resets a stream at its deadline, even an idle one
	return nil
}

// CancelOn calls cancel once stop is closed, which a nil one never is. It
// returns then, or when ctx ends.
func CancelOn(ctx context.Context, stop <-chan struct{}, cancel func()) {
	select {
	case <-stop:
		cancel()
	case <-ctx.Done():
	}
}
