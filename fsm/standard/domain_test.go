package standard_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
)

func TestDomainsBeyondASCIIAreTakenFromVersion2On(t *testing.T) {
	t.Parallel()
	const ascii = "give a domain such as risk.credit: labels of A-Z a-z 0-9 _ - joined by points, at most 128 characters"
	long := "größe." + strings.Repeat("運", 122)
	cases := []struct{ actor, kind, body, version1, later string }{
		{"op", "registry.grant", `{"authority":0.25,"pattern":"größe.*","principal":"ada","trust":1}`, `malformed: pattern is "größe.*"`, `"größe.*"`},
		{"author", "acp.submit", `{"domain":"ops.größe","payload":{},"quorum":1,"type":"proposal"}`, `malformed: domain is "ops.größe"; ` + ascii, `"pending"`},
		{"author", "acp.submit", `{"domain":"a b","payload":{},"quorum":1,"type":"proposal"}`, ascii, "labels of letters"},
		{"author", "agora.propose", `{"action":{},"domain":"größe.x","quorum":{"type":"count","value":2}}`, ascii, `"roundId"`},
		{"author", "deliberatic.open", `{"domain":"` + long + `","title":"Wie groß?"}`, ascii, `"collecting"`},
	}
	w := newWorld(t)
	w.register("ada", "ben")
	w.setVersion(1)
	for _, c := range cases {
		if got, early := w.decides(c.actor, c.kind, c.body); !strings.Contains(got, c.version1) || early == nil {
			t.Errorf("%s at version 1: got %s (before ordering: %v), want %s", c.kind, got, early, c.version1)
		}
	}
	w.setVersion(fsm.Version)
	for _, c := range cases {
		if got, early := w.decides(c.actor, c.kind, c.body); !strings.Contains(got, c.later) || (early != nil) != strings.HasPrefix(got, "malformed") {
			t.Errorf("%s at the newest version: got %s (before ordering: %v), want %s in it", c.kind, got, early, c.later)
		}
	}
}
