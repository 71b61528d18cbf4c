package rpc

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/membership"
)

// The state machine still applies the former names of actions, because logs hold them.
func TestFormerNamesAreNeitherListedNorServed(t *testing.T) {
	t.Parallel()
	h := newHouse(t, func(c *Config) {
		b := c.Backend.(*apitest.Backend)
		b.Actions = slices.Concat(membership.New().Kinds(), agora.New().Kinds())
		b.Reads = slices.Concat(membership.New().Queries(), agora.New().Queries())
	})
	listing := string(h.call("rpc.discover", struct{}{}).Result)
	if !strings.Contains(listing, `"membership.invite"`) {
		t.Fatalf("got the listing %.200s, want membership.invite in it", listing)
	}
	for _, former := range []string{`"cluster.`, `"round_id"`} {
		if strings.Contains(listing, former) {
			t.Errorf("got %s in the listing, want current names only", former)
		}
	}
	for _, method := range []string{"cluster.invite", "cluster.approve", "cluster.remove"} {
		if got := h.call(method, struct{}{}).Error; got == nil || got.Data.Code != "method_not_found" {
			t.Errorf("%s: got %+v, want method_not_found", method, got)
		}
	}
}
