package sso

import (
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/machine"
)

const (
	providerTimeout  = 10 * time.Second
	maxProviderBytes = 1 << 20
	tellAdmin        = "try again; if it fails again, show this to whoever runs single sign-on"
)

// provider is the OpenID Connect provider, as its discovery document describes it.
type provider struct {
	http        *http.Client
	oidc        *oidc.Provider
	oauth       *oauth2.Config
	verifier    *oidc.IDTokenVerifier
	groupsClaim string
}

// person is what the provider says about whoever has signed in.
type person struct {
	subject string
	name    string
	groups  []string
}

// bounded limits the size of responses.
type bounded struct{ next http.RoundTripper }

func (b bounded) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := b.next.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, maxProviderBytes)
	}
	return response, err
}

// discover reads the client's secret and the provider's discovery document.
func discover(ctx context.Context, cfg Config, transport http.RoundTripper) (*provider, error) {
	secret, err := readSecret(cfg.ClientSecretFile)
	if err != nil {
		return nil, err
	}
	p := &provider{groupsClaim: cfg.GroupsClaim, http: &http.Client{
		Transport: bounded{transport}, Timeout: providerTimeout,
		// A redirect could take the client's secret elsewhere.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	if p.oidc, err = oidc.NewProvider(oidc.ClientContext(ctx, p.http), cfg.Issuer); err != nil {
		return nil, machine.Refuse(CodeProvider, "write issuer exactly as the provider's discovery document has it; "+
			"for Entra ID it names your tenant", "discovery at %s failed: %.400s", cfg.Issuer, err)
	}
	if err := p.checkEndpoints(); err != nil {
		return nil, err
	}
	scopes := slices.Concat([]string{oidc.ScopeOpenID, "profile"}, cfg.Scopes)
	if cfg.GroupsClaim == "email" || cfg.GroupsClaim == "hd" { // both come with this scope
		scopes = append(scopes, "email")
	}
	p.oauth = &oauth2.Config{
		ClientID: cfg.ClientID, ClientSecret: secret, Endpoint: p.oidc.Endpoint(), RedirectURL: cfg.CallbackURL(),
		Scopes: slices.Compact(slices.Sorted(slices.Values(scopes))),
	}
	p.verifier = p.oidc.Verifier(&oidc.Config{ClientID: cfg.ClientID})
	return p, nil
}

func readSecret(path string) (string, error) {
	file, err := input.Read(path, 4096)
	secret := strings.TrimSpace(string(file.Text))
	if err == nil && (secret == "" || strings.Contains(secret, "\n")) {
		err = &input.Error{Name: path, Cause: "this is not one line with a secret", Fix: "write only the client's secret into it"}
	}
	return secret, err
}

// checkEndpoints refuses a provider that would get the secret, or send its keys, without TLS.
func (p *provider) checkEndpoints() error {
	var document struct {
		Keys string `json:"jwks_uri"`
	}
	if err := p.oidc.Claims(&document); err != nil {
		return machine.Refuse(CodeProvider, "check issuer", "the discovery document cannot be read: %v", err)
	}
	addresses := []string{p.oidc.Endpoint().AuthURL, p.oidc.Endpoint().TokenURL, document.Keys}
	if info := p.oidc.UserInfoEndpoint(); info != "" {
		addresses = append(addresses, info)
	}
	for _, address := range addresses {
		if !secureEndpoint(address) {
			return machine.Refuse(CodeProvider, "configure the provider's public HTTPS address there",
				"the provider names the endpoint %.200q, which has no TLS", address)
		}
	}
	return nil
}

func (p *provider) signInURL(a attempt) string {
	return p.oauth.AuthCodeURL(a.State, oidc.Nonce(a.nonce()), oauth2.S256ChallengeOption(a.Verifier))
}

// identify exchanges an attempt's authorization code, and checks the ID token.
func (p *provider) identify(ctx context.Context, a attempt, code string) (person, error) {
	ctx = oidc.ClientContext(ctx, p.http)
	tokens, err := p.oauth.Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its message has the whole response
		return person{}, machine.Refuse(CodeProvider, tellAdmin, "the provider refused the code, with status %d: %.60s %.300s",
			refused.Response.StatusCode, refused.ErrorCode, refused.ErrorDescription)
	} else if err != nil {
		return person{}, machine.Refuse(CodeProvider, tellAdmin, "the provider gave no token: %.300s", err)
	}
	raw, _ := tokens.Extra("id_token").(string)
	token, said, err := p.verify(ctx, raw, a.nonce())
	if err != nil {
		return person{}, machine.Refuse(CodeProvider, tellAdmin, "the provider's ID token is not valid: %.300s", err)
	}
	if err := said.checkOverage(p.groupsClaim); err != nil {
		return person{}, err
	}
	if err := p.complete(ctx, said, token.Subject, tokens); err != nil {
		return person{}, machine.Refuse(CodeProvider, tellAdmin, "the provider's UserInfo endpoint failed: %.300s", err)
	}
	groups, err := said.groups(p.groupsClaim)
	return person{subject: token.Subject, name: said.name(), groups: groups}, err
}

// verify adds to the library's checks of signature, issuer, audience and expiry.
func (p *provider) verify(ctx context.Context, raw, nonce string) (*oidc.IDToken, claims, error) {
	token, err := p.verifier.Verify(ctx, raw)
	if err != nil {
		return nil, nil, err
	}
	var said claims
	if err := token.Claims(&said); err != nil {
		return nil, nil, err
	}
	party, named := said["azp"]
	switch {
	case subtle.ConstantTimeCompare([]byte(token.Nonce), []byte(nonce)) != 1:
		return nil, nil, errors.New("its nonce is not that of this sign-in")
	case token.Subject == "":
		return nil, nil, errors.New("it has no subject")
	case (named || len(token.Audience) > 1) && party != p.oauth.ClientID:
		return nil, nil, errors.New("it was issued to another client")
	}
	return token, said, nil
}

// complete asks for the claims that an ID token lacks. Okta's may lack the groups, as the standard allows.
func (p *provider) complete(ctx context.Context, said claims, subject string, tokens *oauth2.Token) error {
	if said.find(p.groupsClaim) != nil || p.oidc.UserInfoEndpoint() == "" {
		return nil
	}
	info, err := p.oidc.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err != nil {
		return err
	}
	if info.Subject != subject {
		return errors.New("it describes another subject")
	}
	var more claims
	if err := info.Claims(&more); err != nil {
		return err
	}
	for name, value := range more {
		if said[name] == nil {
			said[name] = value
		}
	}
	return nil
}
