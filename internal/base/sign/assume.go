package sign

// Assume treats an action as verified without a check. It is only for previews, whose state is never stored.
func Assume(u Unverified) Verified { return u.verified() }
