//go:build byzantine

package virtual

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

// dice is a seeded source of randomness that is safe for concurrent use.
type dice struct {
	mu     sync.Mutex
	source *rand.ChaCha8
}

func newDice(seed uint64, purpose string) *dice {
	var key [32]byte
	copy(key[:], fmt.Sprint(seed, purpose))
	return &dice{source: rand.NewChaCha8(key)}
}

func (d *dice) Read(b []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.source.Read(b)
}

// below is a number from 0 to n-1.
func (d *dice) below(n int) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return int(d.source.Uint64() % uint64(n))
}

func (d *dice) chance(percent int) bool { return d.below(100) < percent }

// upTo is a whole number of milliseconds.
func (d *dice) upTo(most time.Duration) time.Duration {
	return time.Duration(d.below(int(most.Milliseconds())+1)) * time.Millisecond
}

func pick[T any](d *dice, from ...T) T { return from[d.below(len(from))] }
