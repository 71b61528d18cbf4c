package registry

import (
	"errors"
	"fmt"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Page sizes of the listing queries.
const (
	DefaultLimit = 100
	MaxLimit     = 500 // as the tag of Page.Limit says
)

// View is one principal as the queries show it.
type View struct {
	machine.Principal
	JWK      *sign.JWK       `json:"jwk,omitempty"` // the primary key; absent if there is none
	Origin   string          `json:"origin,omitempty" doc:"The origin of the primary key, from state-machine version 4."`
	Origins  []Origin        `json:"origins,omitempty" doc:"The origins of the primary key and of all devices. Only in registry.get."`
	Since    machine.Stamp   `json:"since_ms"`
	KeySince machine.Stamp   `json:"key_since_ms,omitempty" doc:"When the active key was registered, or replaced the one before."`
	Revoked  *Revocation     `json:"revoked,omitempty"`
	Grants   []machine.Grant `json:"grants,omitempty"`  // by pattern; in registry.get only
	Account  *Account        `json:"account,omitempty"` // in registry.get only

	EarlyKey bool `json:"early_key,omitempty" doc:"The primary key is from before state-machine version 4, so the operator may have held it."`

	KeyCounts map[string]int `json:"key_counts,omitempty" doc:"The number of secondary keys of each role, and of passkeys. Only in registry.list, from state-machine version 4."`
	Scopes    []string       `json:"scopes,omitempty" doc:"The scopes that its devices have. Only in registry.list."`
}

// Account is a principal's quota and how it stands.
type Account struct {
	Quota  machine.Quota `json:"quota" doc:"The current quota."`
	Used   machine.Used  `json:"used"`
	At     machine.Stamp `json:"at_ms" doc:"Time of the last log entry, when usage was measured, in Unix milliseconds. Used quota refills evenly over an hour."`
	Wanted *Wanted       `json:"wanted,omitempty" doc:"A quota change that awaits approval by more operators."`
}

// List is the answer of registry.list, ascending by id.
type List struct {
	Principals []View `json:"principals"`
	Next       string `json:"next,omitempty"` // pass as after for the next page
}

// GrantList is the answer of registry.grants, by principal and pattern.
type GrantList struct {
	Grants []machine.Grant `json:"grants"`
	Next   string          `json:"next,omitempty"`
}

// GetParams names a principal.
type GetParams struct {
	ID string `json:"id" is:"principal"`
}

// ListParams chooses principals; all are optional.
type ListParams struct {
	Kind     machine.PrincipalKind `json:"kind,omitempty" enum:"agent,human,operator"`
	Operator string                `json:"operator,omitempty" is:"principal" doc:"Only principals managed by this operator."`
	Domain   string                `json:"domain,omitempty" is:"domain" doc:"Only principals with a grant in this domain."`
	Page
}

// GrantsParams chooses grants; all are optional.
type GrantsParams struct {
	Principal string `json:"principal,omitempty" is:"principal"`
	Domain    string `json:"domain,omitempty" is:"domain" doc:"For each principal, only the grant that applies in this domain."`
	Page
}

// Page is which part of a long list is wanted.
type Page struct {
	After string `json:"after,omitempty" is:"principal" doc:"Pagination cursor: the next field of the previous page."`
	Limit int    `json:"limit,omitempty" minimum:"1" maximum:"500" doc:"Maximum number of principals; 100 by default."`
}

func (s *step) get(p GetParams) (View, error) {
	r, err := s.registered(p.ID)
	if err != nil {
		return View{}, err
	}
	v, err := s.view(r)
	if err != nil {
		return View{}, err
	}
	if v.Grants, err = s.grantsOf(p.ID); err != nil {
		return v, err
	}
	if v.Origins, err = s.originsOf(r); err != nil {
		return v, err
	}
	v.Account, err = s.account(v.Principal)
	return v, err
}

func (s *step) list(p ListParams) (List, error) {
	out := List{Principals: []View{}}
	err := s.eachPrincipal(p.Domain, p.After, func(r *principalRecord) (bool, error) {
		if p.Kind != "" && r.Kind != p.Kind || p.Operator != "" && r.Operator != p.Operator {
			return true, nil
		}
		if len(out.Principals) == limitOf(p.Limit) {
			out.Next = out.Principals[len(out.Principals)-1].ID
			return false, nil
		}
		v, err := s.view(r)
		if err == nil && s.Version >= feature.Authority && r.Revoked == nil {
			err = s.countKeys(&v)
		}
		out.Principals = append(out.Principals, v)
		return err == nil, err
	})
	return out, err
}

// countKeys spares a page of many people a query for each. A recovery code is no open invitation.
func (s *step) countKeys(v *View) error {
	keys, err1 := s.secondaryKeys(v.ID)
	passkeys, err2 := rosterView{s.state}.Passkeys(v.ID)
	v.KeyCounts = map[string]int{}
	if len(passkeys) > 0 {
		v.KeyCounts["passkey"] = len(passkeys)
	}
	for _, k := range keys {
		if k.expired(s.Now) || k.Recovery {
			continue
		}
		if v.KeyCounts[string(k.Role)]++; k.Role == KeyDevice {
			v.Scopes = union(v.Scopes, k.Scope)
		}
	}
	return errors.Join(err1, err2)
}

// grants lists the grants of active principals; limit counts principals. With
// a domain it lists the one grant of each that counts there.
func (s *step) grants(p GrantsParams) (GrantList, error) {
	out := GrantList{Grants: []machine.Grant{}}
	if p.Principal != "" {
		if r, err := s.principal(p.Principal); err != nil {
			return out, err
		} else if r == nil {
			return out, machine.Refuse(machine.CodeNotFound, "registry.list shows who is; to ask about a domain, name it as the domain (--domain)", "%s is not registered", p.Principal)
		} else if r.ID > p.After {
			held, err := s.held(r, p.Domain)
			return GrantList{Grants: append(out.Grants, held...)}, err
		}
		return out, nil
	}
	last, seen := "", 0
	err := s.eachPrincipal(p.Domain, p.After, func(r *principalRecord) (bool, error) {
		held, err := s.held(r, p.Domain)
		if err != nil || len(held) == 0 {
			return true, err
		}
		if seen == limitOf(p.Limit) {
			out.Next = last
			return false, nil
		}
		last, seen = r.ID, seen+1
		out.Grants = append(out.Grants, held...)
		return true, nil
	})
	return out, err
}

// held lists what a principal holds: everything, or the grant that counts in a domain.
func (s state) held(r *principalRecord, domain string) ([]machine.Grant, error) {
	if r.Revoked != nil {
		return nil, nil
	}
	if domain == "" {
		return s.grantsOf(r.ID)
	}
	g, ok, err := GrantFor(s.tx, r.ID, domain)
	if err != nil || !ok {
		return nil, err
	}
	return []machine.Grant{g}, nil
}

// eachPrincipal visits principals after an id, ascending: all, or the holders of a domain.
func (s state) eachPrincipal(domain, after string, visit func(*principalRecord) (bool, error)) error {
	if domain == "" {
		return machine.EachRecord(s.tx, prefixPrincipal, after, func(_ string, r *principalRecord) (bool, error) { return visit(r) })
	}
	holders, err := Holders(s.tx, domain)
	if err != nil {
		return err
	}
	for _, id := range holders {
		if id <= after {
			continue
		}
		r, err := s.principal(id)
		if err != nil {
			return err
		}
		if r == nil {
			return fmt.Errorf("registry: holder %s is missing", id)
		}
		if more, err := visit(r); err != nil || !more {
			return err
		}
	}
	return nil
}

func (s *step) view(r *principalRecord) (View, error) {
	v := View{Principal: r.public(), Since: r.Since, Revoked: r.Revoked}
	if r.KID == "" || r.Revoked != nil {
		return v, nil
	}
	k, err := s.knownKey(r.KID)
	if err != nil {
		return v, err
	}
	v.JWK = &sign.JWK{Kty: "OKP", Crv: "Ed25519", X: k.X, KID: r.KID}
	v.KeySince = k.Since
	o, err := s.inherited(r.KID)
	if o != nil {
		v.Origin = o.KID
		v.EarlyKey = k.Origin == nil && (r.Kind == machine.Human || r.Kind == machine.Agent)
	}
	return v, err
}

func (s state) grantsOf(id string) ([]machine.Grant, error) {
	var out []machine.Grant
	err := s.eachGrant(id, func(pattern string, g grantRecord) (bool, error) {
		out = append(out, machine.Grant{Principal: id, Pattern: pattern, Authority: g.Authority, Trust: g.Trust})
		return true, nil
	})
	return out, err
}

func limitOf(limit int) int {
	if limit == 0 {
		return DefaultLimit
	}
	return limit
}
