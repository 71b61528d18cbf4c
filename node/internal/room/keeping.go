package room

import (
	"errors"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/host"
)

// Keeping says how long the cluster keeps a room after its end, and how much the room holds.
// Only operators erase a room, so there is no time for that.
type Keeping struct {
	ReadableDays     int64 `json:"readable_days"`                // rounded down
	ArchiveAfterDays int64 `json:"archive_after_days,omitempty"` // rounded up; absent: it is not archived
	BytesLimit       int   `json:"bytes_limit"`                  // 0: none
}

const dayMS = 24 * 3_600_000

func keepingOf(r host.Reader, id string) (k Keeping, err error) {
	k.ReadableDays = host.OpenAfterEnd / dayMS
	if k.BytesLimit, err = r.ByteLimit(id); err != nil || r.RetentionAge == nil {
		return k, err
	}
	age, err := r.RetentionAge()
	if age > 0 {
		k.ReadableDays, k.ArchiveAfterDays = min(k.ReadableDays, age/dayMS), (age+dayMS-1)/dayMS
	}
	return k, err
}

// maxUnfit is how many steps a node remembers as refused by a room's byte limit. One that it forgets is refused again.
const maxUnfit = 1 << 15

// outOfSpace reports whether the room's byte limit has refused a message, as it always will.
func outOfSpace(err error) bool {
	no, ok := errors.AsType[*coalition.Refusal](err)
	return ok && no.Code == coalition.BudgetExhausted && no.Detail.PolicyID == host.PolicyRoomBytes
}
