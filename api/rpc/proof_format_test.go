package rpc

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/proof"
)

func TestOnlyAClientThatWouldMisjudgeAProofIsToldToUpgrade(t *testing.T) {
	const approved, rejected, emergency = `{"approved":true}`, `{"approved":false}`, `{"emergency":{"id":"ada"}}`
	for _, c := range []struct {
		userAgent string
		format    int
		approval  string
		want      string
	}{
		{"deliberd/0.5.0", 2, approved, "client_too_old"},
		{"deliberd/0.5.0-dev+devel", 2, emergency, "client_too_old"},
		{"deliberd/0.5.0", 2, rejected, ""},
		{"deliberd/0.5.0", 1, approved, ""},
		{"deliberd/0.5.0 (python)", 2, approved, ""},
		{"deliberd/0.4.0", 2, approved, ""},
		{"deliberd/0.6.0-dev+devel", 2, approved, ""},
		{"deliberd/0.50.0", 2, approved, ""},
		{"", 2, approved, ""},
	} {
		h := newHouse(t, nil)
		text := fmt.Appendf(nil, `{"type":"agora.resolved","data":{"approval":%s}}`, c.approval)
		h.b.Proven = &proof.Proof{V: c.format, Leaf: proof.Leaf{Text: text}}
		body := strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"node.proof","params":{"leaf":0}}`)
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", body)
		r.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {h.bearer}, "User-Agent": {c.userAgent}}
		h.door.ServeHTTP(w, r)
		got, code := h.reply(w.Body.String()), ""
		if got.Error != nil {
			code = got.Error.Data.Code
		}
		if code != c.want || (got.Result != nil) != (c.want == "") {
			t.Errorf("%+v: got %s", c, w.Body)
		}
	}
}
