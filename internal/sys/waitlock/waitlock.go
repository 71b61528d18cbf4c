// Package waitlock has the mutex for locks that are held across a wait: for a timer, a peer, the
// disk or another such lock.
//
// Under testing/synctest, time stands still while a goroutine waits for a [sync.Mutex], so a holder
// that sleeps would never wake. Waiters for this mutex block on a channel, which lets time pass.
package waitlock

import (
	"container/list"
	"sync"
)

// Mutex is a mutual exclusion lock that serves its waiters in order. The zero value is unlocked.
type Mutex struct {
	mu      sync.Mutex
	held    bool
	waiters list.List // of chan struct{}; unlike a slice, it leaves the types that hold a Mutex comparable
}

// Lock waits until the caller holds m.
func (m *Mutex) Lock() {
	m.mu.Lock()
	if !m.held {
		m.held = true
		m.mu.Unlock()
		return
	}
	turn := make(chan struct{})
	m.waiters.PushBack(turn)
	m.mu.Unlock()
	<-turn
}

// TryLock takes m if it is free, and reports whether it was.
func (m *Mutex) TryLock() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	free := !m.held
	m.held = true
	return free
}

// Unlock passes m to its first waiter, or frees it. It panics if m is not locked.
func (m *Mutex) Unlock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case !m.held:
		panic("waitlock: unlock of an unlocked mutex")
	case m.waiters.Len() == 0:
		m.held = false
	default:
		close(m.waiters.Remove(m.waiters.Front()).(chan struct{}))
	}
}
