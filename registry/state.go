package registry

import (
	"strconv"
	"sync"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/base/ucd"
	"github.com/deliberd/deliberd/machine"
)

// Keys of the machine. Ids and patterns hold no zero byte.
//
//	p/<id>                    principalRecord
//	k/<kid>                   keyRecord, of every key ever taken
//	s/<id>\0<kid>             empty: the principal's live secondary keys
//	o/<owner>\0<id>           empty: the person's active agents
//	x/<stamp><kid>            empty: when an invitation or a delegation expires
//	g/<id>\0<pattern>         grantRecord
//	d/<pattern>\0<id>         empty: who holds a grant under a pattern, active principals only
//	c/<operator>              decimal: how many active agents and humans it answers for
//	w/<operator>              wish: the quota that some operators want for it
//	operators                 decimal: how many operators there are
//	limit                     decimal: Limits.MaxPrincipalsPerOperator
const (
	prefixPrincipal = "p/"
	prefixKey       = "k/"
	prefixSecondary = "s/"
	prefixOwned     = "o/"
	prefixGrant     = "g/"
	prefixHolder    = "d/"
	prefixCount     = "c/"
	prefixWish      = "w/"
	keyLimit        = "limit"
	keyOperators    = "operators"
)

type principalRecord struct {
	ID       string                `json:"id"`
	Kind     machine.PrincipalKind `json:"kind"`
	Operator string                `json:"operator"`
	Name     string                `json:"name,omitempty"`
	KID      string                `json:"kid,omitempty"` // of the primary key; empty if there is none
	Since    machine.Stamp         `json:"since_ms"`
	Revoked  *Revocation           `json:"revoked,omitempty"`
	Quota    *machine.Quota        `json:"quota,omitempty"` // nil: the usual one
	Owner    string                `json:"owner,omitempty"`
	Inviter  bool                  `json:"inviter,omitempty"` // one of its devices has invited another principal
	Distrust distrust              `json:"distrust,omitzero"`
}

// Revocation is when and why a principal was revoked.
type Revocation struct {
	At     machine.Stamp `json:"at_ms"`
	By     string        `json:"by"`
	Reason string        `json:"reason"`
}

func (p *principalRecord) public() machine.Principal {
	return machine.Principal{
		ID: p.ID, Kind: p.Kind, Operator: p.Operator, Name: p.Name, Active: p.Revoked == nil, Quota: p.Quota, Owner: p.Owner,
	}
}

type keyRecord struct {
	Principal string        `json:"principal"`
	X         string        `json:"x"`
	Status    KeyStatus     `json:"status"`
	Since     machine.Stamp `json:"since_ms"`
	Seq       uint64        `json:"seq,omitempty"` // the entry that registered it; 0: the genesis
	Ended     machine.Stamp `json:"ended_ms,omitempty"`
	Secondary *SecondaryKey `json:"secondary,omitempty"` // nil for a primary key
	Link      string        `json:"link,omitempty"`      // the invitation that enrolled a device; from version 3
	Origin    *origin       `json:"origin,omitempty"`    // from version 4; read it with originOf
	Distrust  distrust      `json:"distrust,omitzero"`

	once   sync.Once // sets key and damage
	key    sign.PublicKey
	damage error
}

// publicKey is [sign.StoredKey], computed once for a record that a [Reader] remembers.
// kid is the one that the record is stored under.
func (k *keyRecord) publicKey(kid string) (sign.PublicKey, error) {
	k.once.Do(func() { k.key, k.damage = sign.StoredKey(k.X, kid) })
	return k.key, k.damage
}

type grantRecord struct {
	Authority string        `json:"authority"`
	Trust     string        `json:"trust"`
	Since     machine.Stamp `json:"since_ms"`
}

// state reads and writes the machine's records. Its errors are corruption.
type state struct{ tx machine.Tx }

func (s state) save(key string, v any) error { return s.tx.Put([]byte(key), canon.MustMarshal(v)) }

func (s state) principal(id string) (*principalRecord, error) {
	return machine.Load[principalRecord](s.tx, prefixPrincipal+id)
}

func (s state) savePrincipal(p *principalRecord) error { return s.save(prefixPrincipal+p.ID, p) }

func (s state) key(kid string) (*keyRecord, error) {
	return machine.Load[keyRecord](s.tx, prefixKey+kid)
}

func (s state) saveKey(kid string, k *keyRecord) error { return s.save(prefixKey+kid, k) }

func (s state) grantOf(id, pattern string) (*grantRecord, error) {
	return machine.Load[grantRecord](s.tx, grantKey(id, pattern))
}

func grantKey(id, pattern string) string { return prefixGrant + id + "\x00" + pattern }

func (s state) saveGrant(id, pattern string, g *grantRecord) error {
	if err := s.save(grantKey(id, pattern), g); err != nil {
		return err
	}
	return s.tx.Put([]byte(prefixHolder+pattern+"\x00"+id), []byte{})
}

func (s state) dropGrant(id, pattern string) error {
	if err := s.tx.Delete([]byte(grantKey(id, pattern))); err != nil {
		return err
	}
	return s.tx.Delete([]byte(prefixHolder + pattern + "\x00" + id))
}

// eachGrant visits the grants of one principal, by pattern.
func (s state) eachGrant(id string, visit func(pattern string, g grantRecord) (bool, error)) error {
	return machine.EachRecord(s.tx, prefixGrant+id+"\x00", "", func(pattern string, g *grantRecord) (bool, error) {
		return visit(pattern, *g)
	})
}

func (s state) number(key string) (int, error) {
	raw, err := s.tx.Get([]byte(key))
	if err != nil || raw == nil {
		return 0, err
	}
	n, err := strconv.Atoi(string(raw))
	if err != nil {
		return 0, ucd.Errorf("registry: record %q is damaged: %w", key, err)
	}
	return n, nil
}

// count adds to the number of active agents and humans an operator answers for.
func (s state) count(operator string, add int) error {
	n, err := s.number(prefixCount + operator)
	if err != nil {
		return err
	}
	return s.tx.Put([]byte(prefixCount+operator), strconv.AppendInt(nil, int64(n+add), 10))
}

// takeKey makes key the active key of p, retiring the one before, and saves both.
func (s state) takeKey(p *principalRecord, key sign.PublicKey, from *origin, now machine.Stamp, seq uint64) error {
	if p.KID != "" {
		if err := s.endKey(p.KID, KeyRotated, now); err != nil {
			return err
		}
	}
	p.KID = key.KID()
	record := &keyRecord{Principal: p.ID, X: key.X(), Status: KeyActive, Since: now, Seq: seq, Origin: from}
	if err := s.saveKey(p.KID, record); err != nil {
		return err
	}
	return s.savePrincipal(p)
}

func (s state) endKey(kid string, status KeyStatus, now machine.Stamp) error {
	k, err := s.knownKey(kid)
	if err != nil {
		return err
	}
	k.Status = status
	if k.Ended == 0 {
		k.Ended = now
	}
	if k.Secondary != nil {
		if err := s.unlist(k.Secondary); err != nil {
			return err
		}
	}
	return s.saveKey(kid, k)
}
