//go:build e2e

package integration

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/internal/room"
)

func TestTheOwnerReturnsWithAPassphraseAtAnyNode(t *testing.T) {
	const set, back, words = "/v1/room/passphrase", "/v1/door/owner", "walrus café ladder"
	s := newSite(t, 2, func(*node.Config) {})
	mia := s.start("Supper for the two of us. We need soup.", "", "Mia")
	door := get[room.Door](s, mia.token, "/v1/coalition/door", nil)
	tom := s.join(door.Code, "Tom")
	try := func(passphrase string) object { return object{"code": door.Link, "passphrase": passphrase} }

	s.refuses("", back, try(words), 409, "not_open")
	s.refuses(tom.token, set, object{"passphrase": words}, 403, "not_your_request")
	for _, weak := range []any{nil, " ", "eleven char", "abababababab", "password1234", "supper for the two"} {
		s.refuses(mia.token, set, object{"passphrase": weak}, 422, "malformed")
	}
	mia.post(set, object{"passphrase": "an earlier choice"})
	mia.post(set, object{"passphrase": words})
	for range 10 {
		s.refuses("", back, try("an earlier choice"), 403, "wrong_passphrase")
	}
	s.refuses("", back, try(words), 429, "over_quota")

	other := *s
	other.url = s.cluster.URLs()[1]
	if got := get[room.Joined](&other, "", back, try(" Walrus  cafe\u0301 ladder")); got.Token != mia.token {
		t.Errorf("the passphrase gives %+v", got)
	}
	if seen := mia.heard() + tom.heard() + mia.log(); strings.Contains(seen, "walrus") || strings.Contains(seen, `"salt"`) {
		t.Error("a feed or the log has the passphrase or the locked token")
	}
	if !get[room.PassphraseState](s, mia.token, set, nil).Set {
		t.Error("the passphrase is not reported as set")
	}
	mia.post(set, object{"passphrase": ""})
	other.refuses("", back, try(words), 409, "not_open")
}
