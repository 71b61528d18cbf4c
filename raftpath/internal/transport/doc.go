// Package transport carries the messages of one run of Raft over package p2p.
//
// Invariant: a message's sender is the authenticated peer, and a transport that is shut or muted passes no request
// to Raft. Whoever calls Ask holds Serial from the guard's ruling until Raft has answered.
package transport
