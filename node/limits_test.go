package node

import (
	"encoding/json"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/a2a"
	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
)

// endless is a body without end, which counts the bytes that were taken from it.
type endless struct{ read int }

func (e *endless) Read(b []byte) (int, error) {
	for i := range b {
		b[i] = '['
	}
	e.read += len(b)
	return len(b), nil
}

func TestEveryRouteRefusesInputPastItsLimits(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t)}
	y.start()
	y.Register("ada")
	issued, err := y.Node.Tokens().Issue(y.Ctx, "ada", y.Who("ada"), 0)
	y.Must(err)
	admin, err := EnsureAdminToken(y.Node.cfg.Dir, "")
	y.Must(err)
	post := func(path, token string, body io.Reader) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(y.Ctx, "POST", path, body)
		for name, value := range map[string]string{"Authorization": "Bearer " + token, "Content-Type": "application/json", "A2A-Version": "1.0", "Accept": "application/json, text/event-stream"} {
			r.Header.Set(name, value)
		}
		y.Node.door.ServeHTTP(w, r)
		return w
	}
	ada, nested := issued.Token, strings.Repeat("[", 100_000)+strings.Repeat("]", 100_000)
	for _, c := range []struct {
		path, token string
		most        int
		large, deep string
	}{
		{"/rpc", "", canon.MaxBytes, "too_large", "too_deep"},
		{"/mcp", ada, canon.MaxBytes, "too_large", "too_large"},
		{"/a2a", ada, canon.MaxBytes, "too_large", "too_large"},
		{"/a2a/v0.3", ada, canon.MaxBytes, "too_large", "too_large"},
		{"/a2a/rest/message:send", ada, canon.MaxBytes, "too_large", "too_large"},
		{"/acp/v1/proposals", ada, canon.MaxBytes, "too_large", "levels"},
		{"/admin/tokens", admin, 4 << 10, "too_large", "too_large"},
		{"/admin/coalitions", admin, canon.MaxBytes, "too_large", "nested deeper than 64"},
		{"/admin/coalitions/c/host-events", admin, canon.MaxBytes, "too_large", "nested deeper than 64"},
		{"/admin/coalitions/c/invitations", admin, canon.MaxBytes, "too_large", "nested deeper than 64"},
		{"/admin/coalitions/c/plans", admin, canon.MaxBytes, "too_large", "error"},
		{"/admin/coalitions/c/admittance", admin, 4 << 10, "too_large", "too_large"},
		{"/coalitions/c/knocks", "", 4 << 10, "too_large", "too_large"},
		{"/invitations/redeem", "", 2 * card.MaxBytes, "too_large", "too_large"},
		{"/oauth/register", "", 16 << 10, "more than 16384 bytes", "invalid_request"},
		{"/oauth/token", "", 16 << 10, "more than 16384 bytes", "invalid_request"},
		{"/mcp", "wrong", 0, a2a.CodeUnauthenticated, a2a.CodeUnauthenticated},
		{"/a2a", "wrong", 0, a2a.CodeUnauthenticated, a2a.CodeUnauthenticated},
		{"/v1/feed", "wrong", 0, a2a.CodeUnauthenticated, a2a.CodeUnauthenticated},
		{"/acp/v1/proposals", "wrong", 0, a2a.CodeUnauthenticated, a2a.CodeUnauthenticated},
		{"/recovery", "", 0, "error", "error"},
	} {
		body := new(endless)
		if w := post(c.path, c.token, body); !strings.Contains(w.Body.String(), c.large) || !json.Valid(w.Body.Bytes()) || body.read > c.most+1 || body.read < c.most {
			t.Errorf("%s: %d %.300s after %d bytes of an endless body; want %s after %d", c.path, w.Code, w.Body, body.read, c.large, c.most)
		}
		if w := post(c.path, c.token, strings.NewReader(nested)); !strings.Contains(w.Body.String(), c.deep) || w.Code >= 500 {
			t.Errorf("%s: %d %.300s for 100,000 levels; want %s", c.path, w.Code, w.Body, c.deep)
		}
	}
}
