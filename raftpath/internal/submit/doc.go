// Package submit takes a client's writes and reads to whoever leads, and repeats them when the leader changes.
//
// Invariant: a request succeeds only after this node has applied its entry. With a Check, answers and final refusals
// come from this node's state. Any other refusal does not prove that the action was not ordered.
package submit
