package align

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/deliberd/deliberd/raftpath/internal/peerset"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// False entries can be expensive to apply, so the time spent on one holder's entries is limited.

// OfferedTails remembers who has sent which entries for one base. Entries can be verified only by
// applying them all, and a faulty holder could send false ones that take minutes. So they get
// the holder's time until more than f holders have sent the same. That time doubles when they come
// again, since only one holder may have them.
type OfferedTails struct {
	f       int
	senders map[[sha256.Size]byte][]string // once for each time
}

// until is the time at which applying a holder's entries is given up; zero: never.
func (t *OfferedTails) until(holder string, entries [][]byte, limit time.Duration) time.Time {
	hash := sha256.New()
	for _, entry := range entries {
		hash.Write(wire.AppendBytes(nil, entry))
	}
	sum := [sha256.Size]byte(hash.Sum(nil))
	if t.senders == nil {
		t.senders = map[[sha256.Size]byte][]string{}
	}
	earlier := len(t.senders[sum])
	t.senders[sum] = append(t.senders[sum], holder)
	if len(peerset.Distinct(slices.Clone(t.senders[sum]))) > t.f {
		return time.Time{}
	}
	return time.Now().Add(limit << min(earlier, peerset.MaxDoublings))
}
