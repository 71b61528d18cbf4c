package oauth

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"time"

	"github.com/go-oauth2/oauth2/v4"
	"github.com/go-oauth2/oauth2/v4/models"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/machine"
)

func (s *Server) serveToken(w http.ResponseWriter, r *http.Request) {
	err := parseForm(r)
	if err == nil {
		err = s.checkResource(r)
	}
	if err == nil && !slices.Contains(grantTypes, r.Form.Get("grant_type")) { // the library would check a password first
		err = refuse("unsupported_grant_type", "use authorization_code or refresh_token")
	}
	if err != nil {
		s.fail(w, r, err)
		return
	}
	id, _, _ := clientOf(r) // the library refuses an invalid one
	r = r.WithContext(context.WithValue(r.Context(), clientKey{}, id))
	_ = s.flows.HandleTokenRequest(w, r) // it errs only if the client is gone
}

// serveRevoke implements RFC 7009. Either token ends the whole grant; an unknown one is no error.
func (s *Server) serveRevoke(w http.ResponseWriter, r *http.Request) {
	if err := s.revoke(r); err != nil {
		s.fail(w, r, err)
	}
}

func (s *Server) revoke(r *http.Request) error {
	if err := parseForm(r); err != nil {
		return err
	}
	id, _, err := clientOf(r)
	if err != nil {
		return err
	}
	for _, prefix := range []string{accessPrefix, refreshPrefix} {
		c, ok, err := s.sealer.open(prefix, r.Form.Get("token"))
		if err != nil {
			return err
		}
		if !ok || c.Client != clientHash(id) {
			continue
		}
		grant, err := s.cfg.Tokens.Unseal(r.Context(), c.Hosted)
		if err == nil {
			return s.end(r.Context(), grant, "revoked by the client")
		}
		if !isUnauthenticated(err) {
			return err
		}
	}
	return nil
}

func isUnauthenticated(err error) bool {
	r, ok := machine.IsRefusal(err)
	return ok && r.Code == hosted.CodeUnauthenticated
}

func clientHash(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:16])
}

// tokenStore implements oauth2.TokenStore and oauth2.AccessGenerate. Only codes are stored:
// access and refresh tokens contain their claims, so there is nothing of them to remove.
type tokenStore struct{ server *Server }

func (t tokenStore) Create(_ context.Context, info oauth2.TokenInfo) error {
	if info.GetCode() == "" {
		return nil
	}
	return t.server.codes.add(info)
}

func (t tokenStore) GetByCode(_ context.Context, code string) (oauth2.TokenInfo, error) {
	return t.server.codes.take(code), nil
}

// GetByRefresh names the requesting client. Token checks that the token is that client's.
func (t tokenStore) GetByRefresh(ctx context.Context, refresh string) (oauth2.TokenInfo, error) {
	if _, ok, err := t.server.sealer.open(refreshPrefix, refresh); !ok {
		return nil, err
	}
	return &models.Token{Refresh: refresh, ClientID: ctx.Value(clientKey{}).(string)}, nil
}

type clientKey struct{}

// GetByAccess finds nothing, because [Server.Protect] checks access tokens itself.
func (tokenStore) GetByAccess(context.Context, string) (oauth2.TokenInfo, error) { return nil, nil }

func (tokenStore) RemoveByCode(context.Context, string) error    { return nil }
func (tokenStore) RemoveByAccess(context.Context, string) error  { return nil }
func (tokenStore) RemoveByRefresh(context.Context, string) error { return nil }

// Token issues a pair of tokens, for a code or a refresh token that the library has accepted.
func (t tokenStore) Token(ctx context.Context, req *oauth2.GenerateBasic, _ bool) (access, refresh string, err error) {
	issue := t.server.begin
	if req.TokenInfo.GetRefresh() != "" {
		issue = t.server.rotate
	}
	c, end, err := issue(ctx, req)
	if err != nil {
		return "", "", err
	}
	if refresh, err = t.server.sealer.seal(refreshPrefix, c); err != nil {
		return "", "", err
	}
	life := accessLife
	if !end.IsZero() {
		life = max(min(life, end.Sub(t.server.now())), time.Second)
	}
	req.TokenInfo.SetAccessExpiresIn(life)
	req.TokenInfo.SetScope(c.Scope)
	c.Expires = t.server.now().Add(life).Unix()
	access, err = t.server.sealer.seal(accessPrefix, c)
	return access, refresh, err
}
