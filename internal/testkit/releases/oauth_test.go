package releases_test

import (
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/chacha20poly1305"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// useGrant calls a tool with the stored access token, and with one from the stored refresh token.
func (c *cluster) useGrant() {
	node := "http://" + c.Nodes[0].HTTP
	callTool := func(access string) {
		params := object{"name": "agora_get", "arguments": object{"roundId": c.Open["agora/named"]}}
		answer := c.Send(node+"/mcp", access, object{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params})
		if !strings.Contains(string(answer), "the cache is cold") {
			c.t.Errorf("agora_get with an OAuth token: got %s, want the round with its votes", answer)
		}
	}
	callTool(c.Grant.Access)
	refreshed := c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"refresh_token"}, "client_id": {c.Grant.ClientID}, "refresh_token": {c.Grant.Refresh},
	})
	if got := session.Field(refreshed, "scope"); got != "read agora" {
		c.t.Errorf("the refreshed grant has the scope %q, want %q", got, "read agora")
	}
	callTool(session.Field(refreshed, "access_token"))
}

// postponeGrant moves the expiry of the access token and of the grant's file to an hour
// from now, because a node compares both with the system's clock. It changes nothing else,
// and encrypts as 7a5c163 did: do not adapt it to a new format.
func (f *fixture) postponeGrant() {
	const prefix = "dlba_"
	expiry := time.Now().Add(time.Hour).UTC().Truncate(time.Second)

	var keyFile struct{ Key []byte }
	f.must(json.Unmarshal(f.read(f.Nodes[0].Dir, "oauth.key"), &keyFile))
	sealed, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(f.Grant.Access, prefix))
	f.must(err)
	claims := decode(f.t, f.unseal(keyFile.Key, prefix, sealed)).(object)
	claims["exp"] = expiry.Unix()
	f.Grant.Access = prefix + base64.RawURLEncoding.EncodeToString(f.seal(keyFile.Key, prefix, canon.MustMarshal(claims)))

	token := claims["hosted"].(string)
	key, err := hkdf.Key(sha256.New, []byte(token), nil, "deliberd/hosted/v1/seal", chacha20poly1305.KeySize)
	f.must(err)
	var stored struct {
		Info   object `json:"info"`
		Sealed []byte `json:"sealed"`
	}
	file := []string{f.Nodes[0].Dir, "tokens", hosted.IDOf(token), "token.json"}
	f.must(json.Unmarshal(f.read(file...), &stored))
	label := func() string { return "token/" + f.Cluster + string(canon.MustMarshal(stored.Info)) }
	secrets := f.unseal(key, label(), stored.Sealed)
	stored.Info["expires_at"] = expiry
	stored.Sealed = f.seal(key, label(), secrets)
	f.must(os.WriteFile(f.path(file...), checked.SealJSON(canon.MustMarshal(stored)), 0o600))
}

func (f *fixture) unseal(key []byte, label string, sealed []byte) []byte {
	aead, err := chacha20poly1305.NewX(key)
	f.must(err)
	plain, err := aead.Open(nil, sealed[:aead.NonceSize()], sealed[aead.NonceSize():], []byte(label))
	f.must(err)
	return plain
}

func (f *fixture) seal(key []byte, label string, plain []byte) []byte {
	aead, err := chacha20poly1305.NewX(key)
	f.must(err)
	nonce := []byte(rand.Text())[:aead.NonceSize()]
	return slices.Concat(nonce, aead.Seal(nil, nonce, plain, []byte(label)))
}
