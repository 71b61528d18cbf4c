// The state charges an action only when it is applied, so the node counts those that are still under way.

package core

import (
	"sync"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// meter counts what this node has let through against the quotas of those who
// sent it, before it is ordered: the state knows of an action only once it is
// applied, and a thousand may be under way by then. What counts in the end is
// decided in apply; the meter keeps a rogue's excess out of the log.
type meter struct {
	mu     sync.Mutex
	used   map[string]machine.Usage
	latest machine.Stamp // of a charge
	// counted and countedBefore are the latest actions that were charged, in two generations.
	// Anybody can repeat another's action, so a copy costs nothing.
	counted, countedBefore map[[32]byte]struct{}
}

// maxCounted is how many actions one generation holds. Once an action is applied, the state knows it.
const maxCounted = 1 << 15

// setBack is how many milliseconds before the latest charge another one shows that the clock was corrected.
const setBack = 60_000

// maxMetered is how many accounts are kept; those whose buckets are full again
// go first, and they are as good as new.
const maxMetered = 4096

// admit charges an action of so many bytes to the accounts, as the state has
// them and as this node has charged them since, unless it has charged the action
// with this hash before. It errs with over_quota.
func (m *meter) admit(action [32]byte, accounts []fsm.Account, size int, now machine.Stamp) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.hasCounted(action) {
		return nil
	}
	if now < m.latest-setBack { // what was charged in the future would block its senders until then
		m.used, m.latest = nil, now
	}
	m.latest = max(m.latest, now)
	for i := range accounts {
		a := &accounts[i]
		here := m.used[a.ID]
		a.Actions, a.Bytes = max(a.Actions, here.Actions), max(a.Bytes, here.Bytes)
		if wait := a.Charge(a.Quota, size, now); wait > 0 {
			return fsm.OverQuota(a.ID, wait)
		}
	}
	if m.used == nil || len(m.used) > maxMetered {
		m.forget(now)
	}
	for _, a := range accounts {
		m.used[a.ID] = a.Usage
	}
	if m.counted == nil || len(m.counted) == maxCounted {
		m.counted, m.countedBefore = map[[32]byte]struct{}{}, m.counted
	}
	m.counted[action] = struct{}{}
	return nil
}

func (m *meter) hasCounted(action [32]byte) bool {
	_, lately := m.counted[action]
	_, before := m.countedBefore[action]
	return lately || before
}

func (m *meter) forget(now machine.Stamp) {
	kept := map[string]machine.Usage{}
	for id, u := range m.used {
		if max(u.Actions, u.Bytes) > int64(now)*1000 {
			kept[id] = u
		}
	}
	m.used = kept
}
