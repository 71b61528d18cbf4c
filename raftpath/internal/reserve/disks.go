package reserve

import (
	"sync"
	"time"

	"github.com/deliberd/deliberd/pbft/quorum"
	"github.com/deliberd/deliberd/store"
)

// An entry needs room at a quorum, so each voter keeps what the others last said of their disks. Only a voter's
// own word counts against it, and silence does not: those that a quorum can do without cannot feign a shortage.

// Disk is what a voter says of its space, in bytes.
type Disk struct {
	Voter string // set by [Disks.Note]
	Free  uint64
	Drawn uint64 // missing from its reserve
}

// hasRoom reports whether the disk takes ordinary work.
func hasRoom(d Disk) bool { return store.RoomOf(d.Free) == store.Enough }

// keeps tests whether so many bytes are left, free or in the reserve.
func keeps(bytes uint64) func(Disk) bool {
	return func(d Disk) bool {
		return d.Free >= bytes || d.Free+store.Reserve-min(d.Drawn, store.Reserve) >= bytes
	}
}

// A voter with ample space is seldom asked, which keeps an idle cluster quiet.
const (
	ample  = 1 << 30
	seldom = 5 * time.Second
)

// Disks is safe for concurrent use. The zero value knows of no shortage.
type Disks struct {
	mu    sync.Mutex
	said  map[string]Disk
	asked map[string]time.Time
}

// Ask reports whether it is time to ask a voter, and assumes that the caller then does.
func (d *Disks) Ask(id string, now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.said[id].Free >= ample && now.Sub(d.asked[id]) < seldom {
		return false
	}
	if d.asked == nil {
		d.asked = map[string]time.Time{}
	}
	d.asked[id] = now
	return true
}

// Note keeps a voter's answer.
func (d *Disks) Note(id string, disk Disk) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.said == nil {
		d.said = map[string]Disk{}
	}
	disk.Voter = id
	d.said[id] = disk
}

// Quorum reports whether a quorum remains without the voters whose disks fail a test.
func (d *Disks) Quorum(voters []string, passes func(Disk) bool) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	failed := 0
	for _, id := range voters {
		disk, known := d.said[id]
		if known && !passes(disk) {
			failed++
		}
	}
	return failed == 0 || len(voters)-failed >= quorum.Q(len(voters))
}
