package httpapi

import (
	"bytes"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/api"
)

// Heartbeat is the longest pause in a stream. It keeps the stream open behind a proxy with an idle timeout of 10 s.
const Heartbeat = 5 * time.Second

// Stream writes server-sent events whose data is JSON.
type Stream struct {
	of   Interface
	w    http.ResponseWriter
	push *api.Push
}

// Stream begins a stream. A write may take as long as patience; at twice that the connection is reset.
func (i Interface) Stream(w http.ResponseWriter, patience time.Duration) *Stream {
	return &Stream{i, w, api.NewPush(w, patience)}
}

// Write sends text, which ends between characters. It fails with [api.ErrSlow], with busy,
// or because the reader is gone.
func (s *Stream) Write(text []byte) error {
	share := s.of.Hold(s.w)
	defer share.Close()
	if !share.Grow(int64(len(text))) {
		return NoRoom(len(text))
	}
	return s.push.Write(EscapeSeparators(text))
}

// EscapeSeparators rewrites JSON text without the characters at which some line readers,
// such as Python's, end a line although SSE does not. The JSON value stays the same.
func EscapeSeparators(text []byte) []byte {
	for _, s := range [][2]string{{"\u0085", `\u0085`}, {"\u2028", `\u2028`}, {"\u2029", `\u2029`}} {
		if bytes.Contains(text, []byte(s[0])) {
			text = bytes.ReplaceAll(text, []byte(s[0]), []byte(s[1]))
		}
	}
	return text
}
