package epochfile

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

func TestAChainOfSeveralMebibytesIsReadBack(t *testing.T) {
	links := slices.Repeat([]proof.Leaf{{Text: []byte(`{"a":"<"}`), Path: []pbft.Digest{}, Note: strings.Repeat("n", 1<<19)}}, 5)
	dir := t.TempDir()
	if err := Write(dir, links); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(dir); err != nil || !reflect.DeepEqual(got, links) {
		t.Errorf("got %d links and %v", len(got), err)
	}
}

func TestAPeersLinkIsVerifiedAsTheFileWouldHoldIt(t *testing.T) {
	none := []pbft.Digest{}
	spoiled := proof.Leaf{Path: none, Keys: []proof.KeyLeaf{{Text: []byte("9007199254740992"), Path: none}}}
	_, err := Follow(new(proof.Trust), spoiled)
	if _, ok := errors.AsType[*canon.Error](err); !ok {
		t.Errorf("a link that could not be read back reaches the verifier: %v", err)
	}
	// encoding/json ignores case and takes the last field, so only the order as sent makes this a recovery.
	reordered := proof.Leaf{Path: none, Text: []byte(`{"type":"x","Type":"membership.recovered","data":{}}`)}
	const noRecovery = "nor a recovery"
	if err := new(proof.Trust).Follow([]proof.Leaf{reordered}); err == nil || strings.Contains(err.Error(), noRecovery) {
		t.Fatalf("as sent: %v", err)
	}
	if _, err := Follow(new(proof.Trust), reordered); err == nil || !strings.Contains(err.Error(), noRecovery) {
		t.Errorf("as stored: %v", err)
	}
}
