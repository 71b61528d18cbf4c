package a2a

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api/a2a/tasks"
	"github.com/deliberd/deliberd/coalition/card"
)

// cardHandler serves the host's card to anybody.
type cardHandler struct {
	*Door
	legacy bool // in the form of A2A 0.3, in which Coalitions are not served

	mu       sync.Mutex
	etag     string
	modified time.Time // when the card with this etag was first served
}

func (h *cardHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), h.cfg.Timeout)
	defer cancel()
	text, err := h.cfg.Host.Card(ctx)
	if err == nil && h.legacy {
		text, err = tasks.LegacyCard(text, card.HostSkill)
	}
	if err != nil {
		h.fail(w, r, err)
		return
	}
	etag := fmt.Sprintf(`"%.16x"`, sha256.Sum256(text))
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "public, max-age=60")
	w.Header().Set("ETag", etag)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	http.ServeContent(w, r, "", h.since(etag), bytes.NewReader(text))
}

func (h *cardHandler) since(etag string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.etag != etag {
		h.etag, h.modified = etag, time.Now()
	}
	return h.modified
}
