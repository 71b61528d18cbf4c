package oauth

import (
	"context"
	"crypto/rand"
	"maps"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/go-oauth2/oauth2/v4"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/machine"
)

// maxCodes bounds the codes that wait to be exchanged. Each needs a delegation or a seat of its own.
const maxCodes = 1024

// consent is what a person has allowed. The library carries it from the code to the tokens as an extension.
type consent struct {
	secret    string        // the seed of a delegated key, or the viewer token of a seat
	expires   machine.Stamp // of a delegation
	coalition string        // of a seat
	resource  string
}

type consentKey struct{}

func attachConsent(req *oauth2.TokenGenerateRequest, to oauth2.ExtendableTokenInfo) {
	if c, ok := req.Request.Context().Value(consentKey{}).(consent); ok {
		to.SetExtension(url.Values{
			"secret":    {c.secret},
			"expires":   {strconv.FormatInt(int64(c.expires), 10)},
			"coalition": {c.coalition},
			"resource":  {c.resource},
		})
	}
}

func extensionOf(info oauth2.TokenInfo) url.Values {
	return info.(oauth2.ExtendableTokenInfo).GetExtension()
}

func consentOf(info oauth2.TokenInfo) (consent, error) {
	values := extensionOf(info)
	expires, err := strconv.ParseInt(values.Get("expires"), 10, 64)
	return consent{values.Get("secret"), machine.Stamp(expires), values.Get("coalition"), values.Get("resource")}, err
}

// codes are the unused authorization codes, in memory only.
type codes struct {
	mu   sync.Mutex
	open map[string]oauth2.TokenInfo
}

// Token implements oauth2.AuthorizeGenerate.
func (*codes) Token(context.Context, *oauth2.GenerateBasic) (string, error) { return rand.Text(), nil }

// add stores a code, in place of an earlier one for the same delegation or seat.
func (c *codes) add(code oauth2.TokenInfo) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	secret := extensionOf(code).Get("secret")
	maps.DeleteFunc(c.open, func(_ string, other oauth2.TokenInfo) bool {
		return time.Since(other.GetCodeCreateAt()) > codeLife || extensionOf(other).Get("secret") == secret
	})
	if len(c.open) >= maxCodes {
		return machine.Refuse(api.CodeBusy, "try again in two minutes", "%d authorization codes wait at this node", maxCodes)
	}
	if c.open == nil {
		c.open = map[string]oauth2.TokenInfo{}
	}
	c.open[code.GetCode()] = code
	return nil
}

// drop withdraws the code of a consent.
func (c *codes) drop(secret string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.open, func(_ string, code oauth2.TokenInfo) bool {
		return extensionOf(code).Get("secret") == secret
	})
}

// take removes a code as it reads it, so that two requests at once cannot both use it.
func (c *codes) take(code string) oauth2.TokenInfo {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer delete(c.open, code)
	return c.open[code]
}
