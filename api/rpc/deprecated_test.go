package rpc

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/membership"
)

func TestTheFirstReleasesNodeMethodsAnswerOrAdvise(t *testing.T) {
	t.Parallel()
	h := newHouse(t, nil)
	for _, verb := range []string{"status", "peers", "guilt"} {
		got, want := h.call("cluster."+verb, struct{}{}), h.call("node."+verb, struct{}{})
		if got.Error != nil || string(got.Result) != string(want.Result) {
			t.Errorf("cluster.%s: got %s, %v; want %s", verb, got.Result, got.Error, want.Result)
		}
	}
	for _, method := range []string{"cluster.join", "cluster.ready", "cluster.address"} {
		if got := h.call(method, struct{}{}).Error; got == nil || got.Data.Code != "node_too_old" {
			t.Errorf("%s: got %+v, want node_too_old", method, got)
		}
	}
}

func TestDiscoverMarksFormerNamesAndForms(t *testing.T) {
	t.Parallel()
	h := newHouse(t, func(c *Config) {
		b := c.Backend.(*apitest.Backend)
		b.Actions = slices.Concat(membership.New().Kinds(), agora.New().Kinds())
		b.Reads = slices.Concat(membership.New().Queries(), agora.New().Queries())
	})
	var doc document
	if err := json.Unmarshal(h.call("rpc.discover", struct{}{}).Result, &doc); err != nil {
		t.Fatal(err)
	}
	names, forms := 0, 0
	for _, m := range doc.Methods {
		if m.Deprecated != strings.HasPrefix(m.Name, "cluster.") || h.door.methods[m.Name] == nil {
			t.Errorf("%s: got deprecated %v; want it served, and deprecated only under cluster.", m.Name, m.Deprecated)
		}
		if m.Deprecated {
			names++
		}
		if m.DeprecatedForm != nil {
			forms++
		}
	}
	if names != 10 || forms != 7 {
		t.Errorf("got %d former names and %d former forms, want 10 and 7", names, forms)
	}
}
