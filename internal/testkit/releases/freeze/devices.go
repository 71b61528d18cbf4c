package main

import (
	"crypto/ed25519"
	"encoding/base64"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/registry"
)

// enrolDevice signs in one browser of kim, and leaves a second sign-in link unused.
func (c *cluster) enrolDevice() {
	c.signInLink("kim-used-link")
	c.Enrol("kim-used-link", "kim-browser")
	c.signInLink("kim-link")
}

// signInLink stores the key of a new link of kim's as an identity file.
func (c *cluster) signInLink(name string) {
	c.storeLink(name, "kim", c.field([]any{"url"}, "console", "--as", "kim", "--no-open", "--for", "168h"))
}

// storeLink stores the key of a person's sign-in link as an identity file.
func (c *cluster) storeLink(name, person, link string) {
	_, token, _ := strings.Cut(link, "/#/enrol/")
	key := must(sign.KeyFromSeed(must(base64.RawURLEncoding.DecodeString(token))[:ed25519.SeedSize]))
	check(client.IdentityOf(c.Cluster, person, key).Create(c.path("keys", name+".json")))
}

// inviteDevice has an issuer invite a device of kim's, and stores the invitation's key as an identity file.
func (c *cluster) inviteDevice(issuer, name string, recovery bool) {
	invitation := must(client.NewIdentity("kim"))
	invitation.Cluster = c.Cluster
	check(invitation.Create(c.path("keys", name+".json")))
	held := must(registry.NewHeldKey(c.Cluster, "kim", invitation.Key()))
	body := object{"id": "kim", "jwk": held.JWK, "proof": held.Proof, "life_ms": 3_600_000}
	if recovery {
		body["recovery"] = true
	}
	c.Do(issuer, "registry.invite", body)
}
