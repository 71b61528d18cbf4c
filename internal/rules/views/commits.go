package views

// Commits holds the rules of applying on append, for one run of Raft. A follower of a fixed
// leader gives Raft the last index of each append as the commit index, so that it applies and
// signs an entry as soon as it has synced it. Commits tells that assumed index from the true
// one, up to which a majority has synced the log. The zero value is that of a start.
type Commits struct {
	assumed uint64 // Raft's commit index means nothing up to here
	told    uint64 // a leader has committed this node's log up to here
}

// Assume returns the commit index that Raft gets with an append which ends at index last.
// Only a fixed leader's entries are applied early: an elected one's successor may replace them.
func (c *Commits) Assume(fixed bool, last, commit uint64) uint64 {
	if !fixed || last <= commit {
		return commit
	}
	c.assumed = max(c.assumed, last)
	return last
}

// Refused takes Raft's commit index after it has refused an append.
func (c *Commits) Refused(index uint64) { c.assumed = min(c.assumed, index) }

// Told takes the commit index of a leader whose log matches this node's up to index last.
func (c *Commits) Told(last, commit uint64) { c.told = max(c.told, min(commit, last)) }

// True is how much of Raft's commit index is known to be committed. A node shows no more than
// that to clients, and announces no more if it is elected later.
func (c *Commits) True(index uint64) uint64 {
	if index > c.assumed {
		return index
	}
	return min(index, c.told)
}
