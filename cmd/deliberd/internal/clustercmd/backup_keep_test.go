package clustercmd

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// checkpointOf names an epoch, and has no valid signature.
func checkpointOf(epoch byte) string {
	encode := base64.StdEncoding.EncodeToString
	return "deliberd/x\n1\n" + encode(make([]byte, 32)) + "\n\n— voter " + encode([]byte{11: epoch, 83: 0}) + "\n"
}

func TestABackupOfLaterVotersIsNotOverwritten(t *testing.T) {
	var keys [4]sign.Key
	for i := range keys {
		keys[i], _ = sign.NewKey(rand.Reader)
	}
	g := membership.Genesis{
		V: membership.GenesisVersion, Name: "one", CreatedAt: "2027-01-01T00:00:00.000Z",
		Nonce: strings.Repeat("A", 22), Params: membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: keys[0].Public().JWK()}},
		Voters: []membership.Voter{
			{Node: keys[1].Public().PeerID(), Operator: "op", PBFTKey: keys[2].Public().X(), AttestKey: keys[3].Public().X()},
		},
	}
	if err := g.SignBy(keys[0]); err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	header := backup.Header{Genesis: g, Log: proof.Log{Note: checkpointOf(1), Links: []proof.Leaf{}, Path: []pbft.Digest{}}}
	err := backup.Write(&text, header, keys[1], func(io.Writer) (store.Sum, error) { return store.Sum{}, nil }, nil)
	for epoch, want := range []int{1, 0, 0} {
		path := filepath.Join(t.TempDir(), "nightly")
		var fresh backup.Verified
		fresh.Head.Genesis, fresh.Log.Note = g.Hash(), checkpointOf(byte(epoch))
		err = errors.Join(err, os.WriteFile(path, text.Bytes(), 0o600), (&app{&cli.App{}}).keepLaterEpoch(path, &fresh))
		if kept, _ := filepath.Glob(path + ".*"); err != nil || len(kept) != want {
			t.Errorf("for a new backup of epoch %d, %v are kept (%v)", epoch, kept, err)
		}
	}
}
