package clustercmd

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/membership"
)

func TestAGivenNonceFoundsAClusterAtTheNewestVersion(t *testing.T) {
	seen := map[string]bool{}
	newest := membership.Nonce(fsm.Version, make([]byte, 16))
	for _, given := range []string{strings.Repeat("A", 22), strings.Repeat("A", 86), membership.Nonce(1, make([]byte, 16)), newest} {
		nonce, err := versionedNonce(given)
		again, _ := versionedNonce(given)
		version := membership.Genesis{Nonce: nonce}.FSMVersion()
		if err != nil || version != fsm.Version || len(nonce) > 86 || nonce != again || seen[nonce] {
			t.Errorf("%s gives %s at version %d (%v), and then %s", given, nonce, version, err, again)
		}
		seen[nonce] = true
	}
	if !seen[newest] {
		t.Error("the nonce of a new genesis does not reproduce that genesis")
	}
	for _, version := range []uint64{2, fsm.Version - 1, fsm.Version + 1} {
		if nonce, err := versionedNonce(membership.Nonce(version, make([]byte, 16))); err == nil {
			t.Errorf("a nonce of version %d gives %s", version, nonce)
		}
	}
}
