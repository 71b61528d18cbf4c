package api

import (
	"container/list"
	"slices"
	"strings"
	"sync"
)

// Budget bounds the memory that clients make a node hold while their bodies
// arrive or their answers leave. When it is used up, whoever has been at it for
// longest is cut off: senders and readers in no hurry never shut out others.
type Budget struct {
	*pool
	account string // its nested names, each followed by a zero byte
}

// pool is what a budget shares with its accounts.
type pool struct {
	mu   sync.Mutex
	left int64
	open list.List // of *Share, the oldest first
}

// NewBudget makes a budget of so many bytes.
func NewBudget(bytes int64) *Budget { return &Budget{pool: &pool{left: bytes}} }

// For is an account within the budget. It has no bound of its own, but when the budget
// is used up, only shares of the account that holds the most are cut off. Accounts nest.
func (b *Budget) For(account ...string) *Budget {
	return &Budget{b.pool, b.account + strings.Join(account, "\x00") + "\x00"}
}

// Share is what one body or answer holds.
type Share struct {
	of   *Budget
	held int64
	cut  func()
	at   *list.Element // nil once it is cut off or closed
}

// Open begins a share; cut is called, once at most, when it must make room.
// The share is over then, and what it held may be freed.
func (b *Budget) Open(cut func()) *Share {
	s := &Share{of: b, cut: cut}
	b.mu.Lock()
	defer b.mu.Unlock()
	s.at = b.open.PushBack(s)
	return s
}

// Grow takes more bytes, at the expense of older shares if it must. It reports
// false when the share has been cut off, or is larger than the whole budget.
func (s *Share) Grow(bytes int64) bool {
	b := s.of
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.at == nil {
		return false
	}
	for bytes > b.left {
		other := s.victim(bytes)
		if other == nil {
			return false
		}
		other.release()
		other.cut()
	}
	b.left -= bytes
	s.held += bytes
	return true
}

// victim is the oldest other share in the account that would hold the most if s grew;
// nil if there is none. The caller holds the budget's lock.
func (s *Share) victim(bytes int64) *Share {
	var shares []*Share
	depth := 0
	for e := s.of.open.Front(); e != nil; e = e.Next() {
		if other := e.Value.(*Share); other == s || other.held > 0 {
			shares, depth = append(shares, other), max(depth, strings.Count(other.of.account, "\x00"))
		}
	}
	for level := range depth {
		held, largest := map[string]int64{}, shares[0].accountAt(level)
		for _, other := range shares {
			name := other.accountAt(level)
			if held[name] += other.held; other == s {
				held[name] += bytes
			}
			if held[name] > held[largest] {
				largest = name
			}
		}
		shares = slices.DeleteFunc(shares, func(other *Share) bool { return other.accountAt(level) != largest })
	}
	if at := slices.IndexFunc(shares, func(other *Share) bool { return other != s }); at >= 0 {
		return shares[at]
	}
	return nil
}

func (s *Share) accountAt(level int) string {
	if names := strings.Split(s.of.account, "\x00"); level < len(names) {
		return names[level]
	}
	return ""
}

// Close gives everything back. It is safe to call twice, and after a cut.
func (s *Share) Close() {
	s.of.mu.Lock()
	defer s.of.mu.Unlock()
	s.release()
}

// release is Close; the caller holds the budget's lock.
func (s *Share) release() {
	if s.at == nil {
		return
	}
	s.of.open.Remove(s.at)
	s.at = nil
	s.of.left += s.held
	s.held = 0
}
