package raftpath

// Entries stay in memory until they are attested and stored, so their number and size are bounded.

// Bounds beyond which a leader refuses actions as busy.
const (
	maxStaged          = 8192     // entries in the overlay
	maxStagedBytes     = 64 << 20 // of those entries and their writes
	maxUnattestedBytes = 16 << 20 // of the entries among them that are not final
)

// backlog is how much of these bounds is used.
func (s *appliedState) backlog() float64 {
	return max(s.fullness(), float64(s.unattested().bytes)/maxUnattestedBytes)
}

// overlayFull reports whether a follower must wait before it applies more. It holds twice what
// a leader may propose. Without resets it holds all that a leader of an earlier release does.
func (s *appliedState) overlayFull() bool {
	full := s.fullness()
	return full >= 8 || full >= 2 && s.resettable()
}

// fullness is how much of the overlay's bounds is used.
func (s *appliedState) fullness() float64 {
	entries, bytes := s.Store.Staged()
	return max(float64(entries)/maxStaged, float64(bytes)/maxStagedBytes)
}

// usage is a number of entries and their bytes.
type usage struct{ entries, bytes int }

// plus counts one more entry.
func (u usage) plus(bytes int) usage { return usage{u.entries + 1, u.bytes + bytes} }

// unattested is what is applied and not final.
func (s *appliedState) unattested() usage { return s.revocable.usage() }
