package waitlock

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitersTakeTurnsWhileVirtualTimePasses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		var order []int
		var all sync.WaitGroup
		began := time.Now()
		for i := range 4 {
			all.Go(func() {
				m.Lock()
				defer m.Unlock()
				order = append(order, i)
				time.Sleep(time.Second)
			})
			synctest.Wait()
		}
		if m.TryLock() {
			t.Error("TryLock took a mutex that is held")
		}
		all.Wait()
		if took := time.Since(began); took != 4*time.Second || !slices.Equal(order, []int{0, 1, 2, 3}) {
			t.Errorf("four holders of a second each took %v, in the order %v", took, order)
		}
		if !m.TryLock() {
			t.Error("TryLock did not take a free mutex")
		}
	})
}

func TestUnlockOfAFreeMutexPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	new(Mutex).Unlock()
}
