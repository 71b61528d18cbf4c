// Package submit takes a client's writes and reads to whoever leads, and repeats them when the leader changes.
//
// Invariant: a request succeeds only after this node has applied its entry, and an action that may have been
// ordered is never reported as not ordered. With a Check, no leader's answer is trusted.
package submit
