// Package wire encodes what raftpath sends and stores, and holds the limits and refusals that nodes share.
//
// Invariant: a decoder accepts any bytes without panicking, and returns only indexes and terms that cannot
// overflow. The package has no state. Released nodes read these formats, so no byte may change.
package wire
