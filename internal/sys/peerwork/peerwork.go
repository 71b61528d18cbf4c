// Package peerwork bounds the work that one peer can cause with frames that package p2p has let
// through. It holds the rates of all such work; docs/internals/peers.md shows the same figures.
package peerwork

import (
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// Kind is a kind of work with its rate for each peer. A peer can save up for Saved.
type Kind struct {
	Name      string
	PerSecond int
	Saved     time.Duration
}

var (
	// VoteChecks are signatures that the PBFT driver verifies, on one goroutine for all peers.
	VoteChecks = Kind{"signature checks of PBFT votes", 10_000, time.Second}
	// Statements are messages and signatures that the finality driver verifies, likewise.
	Statements = Kind{"statements and messages about views", 10_000, time.Second / 4}
	// Exceptions are watched actions that a leader checks again, although it has refused them for now.
	Exceptions = Kind{"checks of watched actions after a temporary refusal, with their milliseconds", 100, time.Second}
)

func (k Kind) burst() int { return int(k.Saved.Seconds() * float64(k.PerSecond)) }

// Budgets holds what each peer has left. The zero value is ready, and safe for concurrent use.
// Callers pass only members, so that the number of entries is bounded.
type Budgets struct {
	mu sync.Mutex
	of map[account]*rate.Limiter
}

type account struct {
	kind Kind
	peer string
}

// Spend charges a peer for n units of work, unless it has nothing left. The last charge may
// leave a debt, so that no message is too large ever to pass.
func (b *Budgets) Spend(k Kind, peer string, n int, now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.left(k, peer).TokensAt(now) < 1 {
		return false
	}
	b.charge(k, peer, n, now)
	return true
}

// Charge adds work that has turned out to be necessary, even to a debt.
func (b *Budgets) Charge(k Kind, peer string, n int, now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.charge(k, peer, n, now)
}

func (b *Budgets) charge(k Kind, peer string, n int, now time.Time) {
	for left := b.left(k, peer); n > 0; n -= k.burst() {
		left.ReserveN(now, min(n, k.burst()))
	}
}

func (b *Budgets) left(k Kind, peer string) *rate.Limiter {
	if b.of == nil {
		b.of = map[account]*rate.Limiter{}
	}
	a := account{k, peer}
	if b.of[a] == nil {
		b.of[a] = rate.NewLimiter(rate.Limit(k.PerSecond), k.burst())
	}
	return b.of[a]
}
