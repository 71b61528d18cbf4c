package registry

import (
	"bytes"
	"sync"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// Reader answers as the functions of the same names do, and remembers the
// records that it has decoded: every action asks for the same few of its
// sender. A record with the same bytes says the same, so what is remembered
// never goes stale. The zero value is ready; it is safe for concurrent use.
type Reader struct {
	principals memo[principalRecord]
	keys       memo[keyRecord]
	grants     memo[grantRecord]
	ownerships memo[ownership]
}

// Lookup is [Lookup].
func (r *Reader) Lookup(tx machine.Tx, id string) (machine.Principal, bool, error) {
	s := r.over(tx)
	defer s.release()
	return lookup(s, id)
}

// Key is [Key].
func (r *Reader) Key(tx machine.Tx, actor, kid string) (sign.PublicKey, KeyStatus, error) {
	s := r.over(tx)
	defer s.release()
	return findKey(s, actor, kid)
}

// GrantFor is [GrantFor].
func (r *Reader) GrantFor(tx machine.Tx, principal, domain string) (machine.Grant, bool, error) {
	s := r.over(tx)
	defer s.release()
	return grantFor(s, principal, domain)
}

// source gives records to read, not to change; nil for one that is absent.
type source interface {
	principal(id string) (*principalRecord, error)
	key(kid string) (*keyRecord, error)
	grantOf(id, pattern string) (*grantRecord, error)
	hasClaims() (bool, error)
	ownership(pattern string) (*ownership, error)
}

// remembering is a source over a Tx and what a Reader remembers.
type remembering struct {
	r      *Reader
	tx     machine.Tx
	buffer []byte // for keys
}

// sources are reused, because every action makes several lookups.
var sources = sync.Pool{New: func() any { return new(remembering) }}

func (r *Reader) over(tx machine.Tx) *remembering {
	s := sources.Get().(*remembering)
	s.r, s.tx = r, tx
	return s
}

func (s *remembering) release() {
	s.r, s.tx = nil, nil
	sources.Put(s)
}

func (s *remembering) join(parts ...string) []byte {
	s.buffer = s.buffer[:0]
	for _, part := range parts {
		s.buffer = append(s.buffer, part...)
	}
	return s.buffer
}

func (s *remembering) principal(id string) (*principalRecord, error) {
	return s.r.principals.load(s.tx, s.join(prefixPrincipal, id))
}

func (s *remembering) key(kid string) (*keyRecord, error) {
	return s.r.keys.load(s.tx, s.join(prefixKey, kid))
}

func (s *remembering) grantOf(id, pattern string) (*grantRecord, error) {
	return s.r.grants.load(s.tx, s.join(prefixGrant, id, "\x00", pattern))
}

func (s *remembering) hasClaims() (bool, error) { return state{s.tx}.hasClaims() }

func (s *remembering) ownership(pattern string) (*ownership, error) {
	return s.r.ownerships.load(s.tx, s.join(prefixOwnership, pattern))
}

// maxRemembered bounds a memo. A full one starts afresh.
const maxRemembered = 4096

// memo is records by their keys, each with the bytes it was decoded from.
type memo[T any] struct {
	mu   sync.Mutex
	seen map[string]decoded[T]
}

type decoded[T any] struct {
	text []byte
	v    *T
}

func (m *memo[T]) load(tx machine.Tx, key []byte) (*T, error) {
	text, err := tx.Get(key)
	if err != nil || text == nil {
		return nil, err
	}
	m.mu.Lock()
	known := m.seen[string(key)]
	m.mu.Unlock()
	if known.v != nil && bytes.Equal(known.text, text) {
		return known.v, nil
	}
	v, err := machine.Load[T](tx, key)
	if err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.seen == nil || len(m.seen) >= maxRemembered {
		m.seen = map[string]decoded[T]{}
	}
	m.seen[string(key)] = decoded[T]{bytes.Clone(text), v}
	return v, nil
}
