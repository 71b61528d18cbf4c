package main

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// grantOAuth has kim's browser allow an MCP client Agora.
func (c *cluster) grantOAuth() {
	const life = 366 * 24 * time.Hour // the longest
	node := c.URLs[0]
	c.record.Grant = c.authorize(func(query string) []byte {
		kim := must(c.Client("kim-browser").Me().Token(time.Minute))
		var offer object
		check(json.Unmarshal(c.Send(node+"/oauth/consent/key"+query, kim, object{}), &offer))
		c.Do("kim-browser", "registry.delegate", object{
			"jwk": offer["jwk"], "proof": offer["proof"], "name": "Editor", "scope": []string{"agora"}, "life_ms": life.Milliseconds(),
		})
		return c.Send(node+"/oauth/consent/code"+query, kim, object{"nonce": offer["nonce"]})
	})
}

// authorize plays an MCP client. consent plays the browser: it gets the query of the authorization
// request, and returns the node's response with the redirect.
func (c *cluster) authorize(consent func(query string) []byte) *releases.Grant {
	const callback = "http://127.0.0.1/callback" // never called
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
	code := must(url.Parse(session.Field(consent(query), "redirect"))).Query().Get("code")

	tokens := c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"authorization_code"}, "client_id": {id}, "code": {code}, "code_verifier": {verifier}, "redirect_uri": {callback},
	})
	tokens = c.Send(node+"/oauth/token", "", url.Values{
		"grant_type": {"refresh_token"}, "client_id": {id}, "refresh_token": {session.Field(tokens, "refresh_token")},
	})
	grant := &releases.Grant{ClientID: id}
	check(json.Unmarshal(tokens, grant))
	return grant
}
