package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// enrolDevice signs in one browser of kim, and leaves a second sign-in link unused.
func (c *cluster) enrolDevice() {
	c.signInLink("kim-used-link")
	c.Enrol("kim-used-link", "kim-browser")
	c.signInLink("kim-link")
}

// signInLink stores the key of a new link of kim's as an identity file.
func (c *cluster) signInLink(name string) {
	link := c.field([]any{"url"}, "console", "--as", "kim", "--no-open", "--for", "168h")
	_, token, _ := strings.Cut(link, "/#/enrol/")
	key := must(sign.KeyFromSeed(must(base64.RawURLEncoding.DecodeString(token))[:ed25519.SeedSize]))
	check(client.IdentityOf(c.Cluster, "kim", key).Create(c.path("keys", name+".json")))
}

// grantOAuth plays an MCP client, and kim's browser, which allows that client Agora.
func (c *cluster) grantOAuth() {
	const (
		callback = "http://127.0.0.1/callback" // never called
		life     = 366 * 24 * time.Hour        // the longest
	)
	node := c.URLs[0]
	registered := c.Send(node+"/oauth/register", "", object{"client_name": "Editor", "redirect_uris": []string{callback}})
	id := session.Field(registered, "client_id")
	verifier := rand.Text() + rand.Text()
	challenge := sha256.Sum256([]byte(verifier))
	query := "?" + url.Values{
		"response_type":         {"code"},
		"client_id":             {id},
		"redirect_uri":          {callback},
		"resource":              {node + "/mcp"},
		"code_challenge":        {base64.RawURLEncoding.EncodeToString(challenge[:])},
		"code_challenge_method": {"S256"},
	}.Encode()

	kim := must(c.Client("kim-browser").Me().Token(time.Minute))
	var offer object
	check(json.Unmarshal(c.Send(node+"/oauth/consent/key"+query, kim, object{}), &offer))
	c.Do("kim-browser", "registry.delegate", object{
		"jwk": offer["jwk"], "proof": offer["proof"], "name": "Editor", "scope": []string{"agora"}, "life_ms": life.Milliseconds(),
	})
	consent := c.Send(node+"/oauth/consent/code"+query, kim, object{"nonce": offer["nonce"]})
	code := must(url.Parse(session.Field(consent, "redirect"))).Query().Get("code")

	tokens := c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"authorization_code"}, "client_id": {id}, "code": {code}, "code_verifier": {verifier}, "redirect_uri": {callback},
	})
	tokens = c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"refresh_token"}, "client_id": {id}, "refresh_token": {session.Field(tokens, "refresh_token")},
	})
	c.record.Grant = &releases.Grant{ClientID: id}
	check(json.Unmarshal(tokens, c.record.Grant))
}
