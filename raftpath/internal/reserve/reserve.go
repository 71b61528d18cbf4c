// Package reserve rations the last space of a full disk among the actions that can free it.
//
// It only decides what a node orders and stores, never what an entry does, so nothing here is in the log.
package reserve

import (
	"crypto/sha256"
	"sync"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// What each use leaves on the disk, free or in the store's reserve. Deadlines stop first, because archiving can
// write any amount. A follower stops last, so that it takes what a leader with an equal disk has ordered.
const (
	afterDeadlines = 24 << 20
	afterRemedies  = 8 << 20
	afterEntries   = 4 << 20
)

// pool is the sum of all shares. It is half of what deadlines leave to remedies, since each leader counts for itself.
const pool = (afterDeadlines - afterRemedies) / 2

// cost estimates what an action takes in Raft's log, as a raw entry, and in the state with its events and response.
func cost(action []byte) int { return 4*len(action) + 4<<10 }

// Reserve is safe for concurrent use. Set the exported fields before use.
type Reserve struct {
	Draw   func(keep uint64) bool                         // [store.Store.Draw]
	Remedy func(action []byte) (share string, shares int) // raftpath.Config.Remedy

	mu    sync.Mutex
	spent map[string]int
	paid  map[[sha256.Size]byte]bool // anybody can repeat another's action, so a copy costs nothing
}

func (r *Reserve) shareOf(action []byte) (share string, shares int) {
	if r.Remedy == nil {
		return "", 0
	}
	return r.Remedy(action)
}

// Covers reports whether an action is a remedy. It charges nobody.
func (r *Reserve) Covers(action []byte) bool {
	_, shares := r.shareOf(action)
	return shares > 0
}

// Spend makes room for a remedy whose signature is verified, and charges its share. It reports false for any
// other action, and if the share or the disk is used up.
func (r *Reserve) Spend(action []byte) bool {
	share, shares := r.shareOf(action)
	if shares == 0 {
		return false
	}
	hash := sha256.Sum256(action)
	r.mu.Lock()
	defer r.mu.Unlock()
	spent := r.spent[share]
	if !r.paid[hash] {
		spent += cost(action)
	}
	if spent > pool/shares || !r.Draw(afterRemedies) {
		return false
	}
	if r.spent == nil {
		r.spent, r.paid = map[string]int{}, map[[sha256.Size]byte]bool{}
	}
	r.spent[share], r.paid[hash] = spent, true
	return true
}

// Refill restores all shares. Call it when the disk has room.
func (r *Reserve) Refill() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.spent, r.paid = nil, nil
}

// ForDeadline makes room for an entry without actions, if that leaves enough for the remedies.
func (r *Reserve) ForDeadline() bool { return r.Draw(afterDeadlines) }

// ForEntries makes room for entries that the leader has ordered, if that leaves enough to stop and start.
func (r *Reserve) ForEntries() bool { return r.Draw(afterEntries) }

// Refusal explains why no voter orders an action.
func (r *Reserve) Refusal(action []byte) error {
	if r.Covers(action) {
		return machine.Refuse(store.CodeDiskFull,
			"let another operator send it, free some space, or run `deliberd retention compact` (`deliberd help full-disk`)",
			"no voter that could order this has room on its disk, and the reserve has none left for this sender")
	}
	return machine.Refuse(store.CodeDiskFull,
		"operators can still revoke, retire, archive and erase, and then run `deliberd retention compact` (`deliberd help full-disk`)",
		"no voter that could order this has room on its disk")
}
