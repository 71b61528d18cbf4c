package clustercmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/registry"
)

func TestAPinnedKeyFromBeforeRequestsIsNamedUntilItIsRotated(t *testing.T) {
	var record registry.DomainRecord
	const text = `{"domain":"shop","rule":{"groups":[{"need":1,"members":{"ada":"pinned"}}]}}`
	if err := json.Unmarshal([]byte(text), &record); err != nil {
		t.Fatal(err)
	}
	me, err := client.NewIdentity("ops")
	if err != nil {
		t.Fatal(err)
	}
	me.Cluster = strings.Repeat("a", 64)
	for view, warns := range map[string]bool{
		`{"operator":"ops","origin":"pinned","early_key":true}`:  true,
		`{"operator":"ops","origin":"pinned"}`:                   false,
		`{"operator":"ops","origin":"another","early_key":true}`: false,
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(map[string]json.RawMessage{"result": json.RawMessage(view)})
		}))
		t.Cleanup(node.Close)
		c, err := client.New([]string{node.URL}, client.As(me))
		if err != nil {
			t.Fatal(err)
		}
		got, err := heldKeyWarnings(t.Context(), c, record)
		if err != nil || strings.Contains(strings.Join(got, ""), "ops may have a copy of the key of ada") != warns {
			t.Errorf("%s: %q, %v", view, got, err)
		}
	}
}
