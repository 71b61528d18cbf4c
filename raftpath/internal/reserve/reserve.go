// Package reserve rations the last space of a full disk among the actions that can free it.
//
// It only decides what a node orders and stores, never what an entry does, so nothing here is in the log.
//
// # Thresholds
//
// Remedies may use the file reserve, down to 10 MiB with the free space. Deadlines and archiving continue at one
// step a second, down to 26 MiB. The remedies of agents and people also stop there, because every entry runs the
// archiving that is due.
//
// The leader divides 8 MiB equally among the operators. A third of each part is for the operator, a third for its
// nodes, and a third for its devices, agents and people. A remedy counts as 4 KiB plus four times its size, so each
// of four operators can send about 120. The parts are restored when a quorum has space again, or the leader
// restarts.
package reserve

import (
	"crypto/sha256"
	"sync"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// What each use leaves on the disk, free or in the store's reserve. Deadlines stop first, because archiving can
// write any amount. Every entry runs the archiving that is due, so the remedies of agents and people stop with them.
// A follower stops last, so that it takes what the leader has ordered.
const (
	afterDeadlines = 24 << 20
	afterRemedies  = 8 << 20
	afterEntries   = 4 << 20
)

// pool is the sum of all shares. It is half of what deadlines leave to remedies, since each leader counts for itself.
const pool = (afterDeadlines - afterRemedies) / 2

// copies is how often a node stores the bytes of an action.
const copies = 4

// cost estimates what an action takes in Raft's log, as a raw entry, and in the state with its events and response.
func cost(action []byte) int { return copies*len(action) + 4<<10 }

// Reserve is safe for concurrent use. Set the exported fields before use.
type Reserve struct {
	Draw   func(keep uint64) bool                                        // [store.Store.Draw]
	Remedy func(action []byte) (share string, shares int, operator bool) // raftpath.Config.Remedy
	Quorum func(passes func(Disk) bool) bool                             // [Disks.Quorum] of the current voters

	mu    sync.Mutex
	spent map[string]int
	paid  map[[sha256.Size]byte]bool // anybody can repeat another's action, so a copy costs nothing
}

func (r *Reserve) shareOf(action []byte) (share string, shares int, operator bool) {
	if r.Remedy == nil {
		return "", 0, false
	}
	return r.Remedy(action)
}

// Covers reports whether an action is a remedy. It charges nobody.
func (r *Reserve) Covers(action []byte) bool {
	_, shares, _ := r.shareOf(action)
	return shares > 0
}

// Spend makes room for a remedy whose signature is verified, and charges its share. It reports false for any
// other action, and if the share or the disk is used up.
func (r *Reserve) Spend(action []byte) bool {
	share, shares, operator := r.shareOf(action)
	if shares == 0 {
		return false
	}
	keep := uint64(afterDeadlines)
	if operator {
		keep = afterRemedies
	}
	hash := sha256.Sum256(action)
	r.mu.Lock()
	defer r.mu.Unlock()
	spent := r.spent[share]
	if !r.paid[hash] {
		spent += cost(action)
	}
	if spent > pool/shares || !r.leaves(keep) {
		return false
	}
	if r.spent == nil {
		r.spent, r.paid = map[string]int{}, map[[sha256.Size]byte]bool{}
	}
	r.spent[share], r.paid[hash] = spent, true
	return true
}

// leaves makes room for a new entry, if so many bytes remain both here and at a quorum.
func (r *Reserve) leaves(keep uint64) bool { return r.Quorum(keeps(keep)) && r.Draw(keep) }

// Short reports whether fewer than a quorum of voters have room.
func (r *Reserve) Short() bool { return !r.Quorum(hasRoom) }

// Excuses reports whether a leader's refusal for lack of space is confirmed by the other voters. Its own word does
// not count, or it could choose whom to refuse as soon as one other disk is nearly full.
func (r *Reserve) Excuses(leader string) bool {
	return !r.Quorum(func(d Disk) bool { return d.Voter == leader || hasRoom(d) })
}

// Refill restores all shares. Call it when this disk and those of a quorum have room.
func (r *Reserve) Refill() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.spent, r.paid = nil, nil
}

// ForDeadline makes room for an entry without actions, if that leaves enough for the remedies.
func (r *Reserve) ForDeadline() bool { return r.leaves(afterDeadlines) }

// DeadlinesRest reports whether no leader could order an entry without actions, so that none is to blame.
func (r *Reserve) DeadlinesRest() bool { return !r.Quorum(keeps(afterDeadlines)) }

// ForEntries makes room for so many bytes of ordered remedies, if that leaves enough to stop and start.
func (r *Reserve) ForEntries(bytes int) bool { return r.Draw(afterEntries + copies*uint64(bytes)) }

// ForBacklog makes room for so many bytes of ordinary entries, which the leader ordered before it knew of a
// shortage. All remedies wait behind them.
func (r *Reserve) ForBacklog(bytes int) bool {
	return r.Short() && r.Draw(afterDeadlines+copies*uint64(bytes))
}

// Refusal explains why no voter orders an action.
func (r *Reserve) Refusal(action []byte) error {
	if r.Covers(action) {
		return machine.Refuse(store.CodeDiskFull,
			"free some space on the voters, or stop each in turn and run `deliberd retention compact` (`deliberd help full-disk`)",
			"too few voters have room on their disks, and the reserve has none left for this sender")
	}
	return machine.Refuse(store.CodeDiskFull,
		"operators can still revoke, retire, archive and erase, and then run `deliberd retention compact` (`deliberd help full-disk`)",
		"too few voters have room on their disks")
}
