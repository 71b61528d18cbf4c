package coalition_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

// keyOf makes a private key of a letter, known by kid.
func keyOf(t testing.TB, letter byte, kid string) coalition.Key {
	t.Helper()
	seed := make([]byte, 32)
	seed[0] = letter
	key, err := coalition.NewKey(seed, kid)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func codeOf(err error) coalition.Code {
	var r *coalition.Refusal
	if errors.As(err, &r) {
		return r.Code
	}
	if err != nil {
		return coalition.Code("untyped: " + err.Error())
	}
	return ""
}

// keyring is the keys that the cases of envelope.json name.
type keyring struct {
	public  map[string]coalition.PublicKey
	private map[string]coalition.Key
}

// readKeys takes keys from the file's list and its thumbprint cases
// ("thumbprint-<key id>"), and what those lack from the file in the module.
func readKeys(t testing.TB) keyring {
	t.Helper()
	ring := keyring{map[string]coalition.PublicKey{}, map[string]coalition.Key{}}
	own, err := os.ReadFile(filepath.Join("..", "testdata", "vectors", "envelope.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, raw := range [][]byte{own, vectors.Load(t, "envelope")} {
		file := vectors.As[struct {
			Keys []struct {
				ID, Seed string
				JWK      coalition.OwnerKey
			}
			Cases []struct {
				ID, Kind string
				JWK      json.RawMessage
			}
		}](t, raw)
		for _, c := range file.Cases {
			var jwk coalition.OwnerKey
			if c.Kind != "thumbprint" || len(c.ID) < 12 || coalition.Decode(c.JWK, &jwk) != nil {
				continue
			}
			if key, err := jwk.Public(); err == nil {
				ring.public[c.ID[len("thumbprint-"):]] = key
			}
		}
		for _, c := range file.Keys {
			if ring.public[c.ID], err = c.JWK.Public(); err != nil {
				t.Fatal(err)
			}
			seed, err := hex.DecodeString(c.Seed)
			if err != nil || c.Seed == "" {
				continue
			}
			if ring.private[c.ID], err = coalition.NewKey(seed, c.JWK.KID); err != nil {
				t.Fatal(err)
			}
		}
	}
	return ring
}

func (k keyring) named(t testing.TB, id string) coalition.PublicKey {
	t.Helper()
	key, ok := k.public[id]
	if !ok {
		t.Fatalf("the file does not say what key %q is", id)
	}
	return key
}

func TestAKeyHasASeedAndAName(t *testing.T) {
	for _, c := range []struct {
		size int
		kid  string
	}{{31, "a"}, {32, ""}, {32, strings.Repeat("a", 129)}} {
		if _, err := coalition.NewKey(make([]byte, c.size), c.kid); err == nil {
			t.Errorf("made of %d bytes under %q", c.size, c.kid)
		}
	}
}

func TestAKeyHasOneSpelling(t *testing.T) {
	jwk := keyOf(t, 'a', "owner").Public().JWK()
	key, err := jwk.Public()
	if err != nil || key.JWK() != jwk || key.KID() != "owner" {
		t.Fatalf("%+v, %v", key.JWK(), err)
	}
	if stored, err := jwk.Stored(key.Thumbprint()); err != nil || stored != key {
		t.Errorf("stored: %v", err)
	}
	if _, err := jwk.Stored(keyOf(t, 'b', "owner").Public().Thumbprint()); codeOf(err) != coalition.BadSignature {
		t.Errorf("stored with the thumbprint of another: %v", err)
	}
	for name, c := range map[string]struct {
		x    string
		want coalition.Code
	}{
		"unused bits": {jwk.X[:42] + string(jwk.X[42]+1), coalition.BadSignature},
		"identity":    {"AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA", coalition.BadSignature},
		"line break":  {jwk.X[:42] + "\n" + jwk.X[42:], coalition.BadSignature},
	} {
		other := jwk
		other.X = c.x
		if _, err := other.Public(); codeOf(err) != c.want {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, other := range []coalition.OwnerKey{{KTY: "EC", CRV: "Ed25519", X: jwk.X, KID: "a"}, {KTY: "OKP", CRV: "X25519", X: jwk.X, KID: "a"}, {KTY: "OKP", CRV: "Ed25519", X: jwk.X}} {
		if _, err := other.Public(); codeOf(err) != coalition.SchemaInvalid {
			t.Errorf("%+v: %v", other, err)
		}
	}
}
