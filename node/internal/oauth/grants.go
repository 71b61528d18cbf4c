package oauth

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/go-oauth2/oauth2/v4"
	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const (
	// namePrefix and the delegation's kid name a grant's hosted token.
	namePrefix = "oauth/"
	// maxGrants leaves half of a node's hosted tokens to its operator and to guests.
	maxGrants = 512
	// refreshGrace is how long a replaced refresh token still works: the processes of a
	// client share a grant, and each refreshes from its own copy.
	refreshGrace = 24 * time.Hour
	// rotationBlob names the hosted token's blob that holds its rotation.
	rotationBlob = "oauth"
)

// rotation is how often a grant has been refreshed, and when last.
type rotation struct {
	Generation int   `json:"generation"`
	At         int64 `json:"at_ms"`
}

// begin stores the grant of a code. It returns the grant's claims and its end, which is zero for a seat.
func (s *Server) begin(ctx context.Context, req *oauth2.GenerateBasic) (claims, time.Time, error) {
	given, err := consentOf(req.TokenInfo)
	if err != nil {
		return claims{}, time.Time{}, err
	}
	if given.resource != s.resource(req.Request) {
		return claims{}, time.Time{}, refuse("invalid_grant", "the code is for another address of this node")
	}
	s.issuing.Lock()
	defer s.issuing.Unlock()
	var issued hosted.Issued
	if given.coalition != "" {
		issued, err = s.storeSeat(ctx, given)
	} else {
		issued, err = s.storeDelegation(ctx, req.UserID, given)
	}
	return claims{
		Hosted: issued.Token, Client: clientHash(req.Client.GetID()), Resource: given.resource,
		Scope: req.TokenInfo.GetScope(), Coalition: given.coalition,
	}, issued.ExpiresAt, err
}

// storeDelegation keeps a delegated key under a new hosted token. The caller holds s.issuing.
func (s *Server) storeDelegation(ctx context.Context, principal string, given consent) (hosted.Issued, error) {
	key, err := sign.KeyFromSeed([]byte(given.secret))
	if err != nil {
		return hosted.Issued{}, err
	}
	life := time.Until(time.UnixMilli(int64(given.expires)))
	if life <= 0 {
		return hosted.Issued{}, refuse("invalid_grant", "the code's delegation has expired")
	}
	if s.sweep(ctx, key.KID()) >= maxGrants {
		return hosted.Issued{}, machine.Refuse(machine.CodeOverQuota, "use another node, or have unused clients revoked",
			"this node holds %d OAuth grants", maxGrants)
	}
	return s.cfg.Tokens.Issue(ctx, namePrefix+key.KID(), client.IdentityOf(s.cfg.Cluster, principal, key), life)
}

// open refuses a grant that has ended. It returns the token with which the MCP handler acts for it.
func (s *Server) open(ctx context.Context, c claims) (grant *hosted.Participant, inner string, err error) {
	grant, err = s.cfg.Tokens.Unseal(ctx, c.Hosted)
	if err != nil || c.Coalition == "" {
		return grant, c.Hosted, err
	}
	inner, err = s.viewerToken(ctx, grant, c.Coalition)
	return grant, inner, err
}

// sweep deletes the grants that have ended, and an earlier one for the key replaced. It counts the others.
func (s *Server) sweep(ctx context.Context, replaced string) (left int) {
	for _, t := range s.cfg.Tokens.List() {
		kid, isGrant := strings.CutPrefix(t.Name, namePrefix)
		if !isGrant {
			continue
		}
		refusal, refused := machine.IsRefusal(s.cfg.Backend.Authenticate(ctx, t.Principal, kid, func(sign.PublicKey) error { return nil }))
		if kid != replaced && !(refused && refusal.Code == machine.CodeRevoked) {
			left++
		} else if _, err := s.cfg.Tokens.Revoke(t.ID); err != nil {
			s.cfg.Log.Warn("an ended OAuth grant was not deleted", "token_id", t.ID, "err", err)
		}
	}
	return left
}

// rotate replaces a refresh token. An old one is refused, but does not end the grant:
// it usually comes from a window that was idle, not from a thief.
func (s *Server) rotate(ctx context.Context, req *oauth2.GenerateBasic) (claims, time.Time, error) {
	c, _, err := s.sealer.open(refreshPrefix, req.TokenInfo.GetRefresh())
	if err != nil {
		return c, time.Time{}, err
	}
	if c.Client != clientHash(req.Client.GetID()) || c.Resource != s.resource(req.Request) {
		return c, time.Time{}, refuse("invalid_grant", "the refresh token is for another client, or another address of this node")
	}
	grant, _, err := s.open(ctx, c)
	if err != nil {
		return c, time.Time{}, err
	}
	next, fresh, err := s.advance(grant, c.Generation)
	if err == nil && !fresh {
		s.cfg.Log.Info("a replaced OAuth refresh token was refused", "principal", grant.Principal, "token_id", grant.ID)
		err = refuse("invalid_grant", "the refresh token has been replaced; use the latest one, or authorize again")
	}
	c.Generation = next
	return c, grant.ExpiresAt, err
}

// advance returns the generation that follows a presented one, and whether that one was still valid.
func (s *Server) advance(grant *hosted.Participant, presented int) (next int, fresh bool, err error) {
	s.issuing.Lock()
	defer s.issuing.Unlock()
	var last rotation
	text, stored, err := grant.Get(rotationBlob)
	if stored {
		err = json.Unmarshal(text, &last)
	}
	if err != nil {
		return 0, false, err
	}
	if presented == last.Generation {
		return presented + 1, true, grant.Put(rotationBlob, canon.MustMarshal(rotation{presented + 1, s.now().UnixMilli()}))
	}
	return last.Generation, presented == last.Generation-1 && s.now().Sub(time.UnixMilli(last.At)) < refreshGrace, nil
}

// end deletes a grant's key, and then records that in the cluster, so that the person's list is true.
func (s *Server) end(ctx context.Context, grant *hosted.Participant, reason string) error {
	if _, err := s.cfg.Tokens.Revoke(grant.ID); err != nil {
		return err
	}
	if grant.Identity == nil { // the cluster does not know of a seat's grants
		return nil
	}
	key := grant.Identity.Key()
	action, err := key.Sign(s.cfg.Cluster, ulid.Make().String(), string(registry.KindRevoke), grant.Principal, registry.Revoke{ID: grant.Principal, KID: key.KID(), Reason: reason})
	if err == nil {
		_, err = s.cfg.Backend.Submit(ctx, canon.MustMarshal(action))
	}
	if err != nil {
		s.cfg.Log.Warn("an ended OAuth grant stays listed until it expires", "principal", grant.Principal, "kid", key.KID(), "err", err)
	}
	return nil
}
