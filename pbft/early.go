package pbft

// EarlyVote is the one vote that a replica may cast while Expected can still be revoked:
// its acceptance in view 0. There is none for an observer, for a configuration that [New]
// refuses, or once anything is stored, because a second acceptance would be equivocation.
//
// The caller signs, stores and sends the vote like any other. It calls [New] only when the
// value is final and the vote is stored, with the frame in Restored. The replica therefore
// neither locks, commits nor runs a timer before. If the final value is another one, the
// vote stands, which can cost view 0.
func (c Config) EarlyVote() (Vote, bool) {
	if c.check() != nil || c.Self == Observer || c.Expected.IsZero() {
		return Vote{}, false
	}
	// Any frame counts: the caller may have dropped that of view 0 for a later view or the decision.
	if len(c.Restored.Frames) > 0 || c.Restored.Certificate != nil {
		return Vote{}, false
	}
	v := Vote{Key: c.Instance.Key(), Phase: Prepare, Digest: c.Expected}
	if c.Committee.Primary(v.Key, 0) == c.Self {
		v.Phase = PrePrepare
	}
	return v, true
}
