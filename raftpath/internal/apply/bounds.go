package apply

// Entries stay in memory until they are attested and stored, so their number and size are bounded.

// Bounds beyond which a leader refuses actions as busy.
const (
	MaxStaged          = 8192     // entries in the overlay
	MaxStagedBytes     = 64 << 20 // of those entries and their writes
	MaxUnattestedBytes = 16 << 20 // of the entries among them that are not final
)

// Backlog is how much of these bounds is used.
func (s *State) Backlog() float64 {
	return max(s.fullness(), float64(s.Unattested().Bytes)/MaxUnattestedBytes)
}

// OverlayFull reports whether a follower must wait before it applies more. It holds twice what
// a leader may propose. Without resets it holds all that a leader of an earlier release does.
func (s *State) OverlayFull() bool {
	full := s.fullness()
	return full >= 8 || full >= 2 && s.Resettable()
}

// fullness is how much of the overlay's bounds is used.
func (s *State) fullness() float64 {
	entries, bytes := s.Store.Staged()
	return max(float64(entries)/MaxStaged, float64(bytes)/MaxStagedBytes)
}

// Usage is a number of entries and their bytes.
type Usage struct{ Entries, Bytes int }

// Plus counts one more entry.
func (u Usage) Plus(bytes int) Usage { return Usage{u.Entries + 1, u.Bytes + bytes} }

// Unattested is what is applied and not final.
func (s *State) Unattested() Usage { return s.revocable.usage() }
