package api

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// ExchangeTime bounds how long a body may take to arrive, and an answer to leave.
const ExchangeTime = 8 * time.Second

// ReadBody reads a whole body of at most so many bytes, counted against the
// budget while it arrives. Otherwise it returns the HTTP status and the refusal
// to answer with: too_large, busy or body_incomplete.
func (b *Budget) ReadBody(w http.ResponseWriter, r *http.Request, most int64) ([]byte, int, *machine.Refusal) {
	conn := http.NewResponseController(w) // not every writer has deadlines; a real connection has
	_ = conn.SetReadDeadline(time.Now().Add(ExchangeTime))
	share := b.Open(func() { _ = conn.SetReadDeadline(time.Now()) })
	defer share.Close()
	body, err := io.ReadAll(http.MaxBytesReader(w, sharing{r.Body, share}, most))
	_ = conn.SetReadDeadline(time.Time{})
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		return nil, http.StatusRequestEntityTooLarge, machine.Refuse(string(canon.TooLarge), "send less at once", "the body has more than %d bytes", most)
	case err != nil && !share.Grow(0):
		return nil, http.StatusServiceUnavailable, machine.Refuse(CodeBusy, "send it again, and faster", "too many requests are arriving at once, and this one was slow")
	case err != nil:
		return nil, http.StatusBadRequest, machine.Refuse("body_incomplete", "send the whole body within 8 s", "the body did not arrive")
	}
	return body, 0, nil
}

// sharing is a body that takes what has arrived of it from the budget.
type sharing struct {
	io.ReadCloser
	share *Share
}

func (s sharing) Read(b []byte) (int, error) {
	n, err := s.ReadCloser.Read(b)
	if n > 0 && !s.share.Grow(int64(n)) {
		return 0, errCutOff
	}
	return n, err
}

var errCutOff = errors.New("cut off to make room")
