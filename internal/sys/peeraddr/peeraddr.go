// Package peeraddr tells which peer a libp2p address leads to.
package peeraddr

import (
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
)

// Peer returns the peer id with which an address ends, in its canonical spelling, or "" if it ends with none.
// ok is false for text that is no multiaddr.
func Peer(addr string) (id string, ok bool) {
	parsed, err := multiaddr.NewMultiaddr(addr)
	if err != nil {
		return "", false
	}
	_, named := peer.SplitAddr(parsed)
	return named.String(), true
}

// LeadsTo reports whether an address is well formed, and names no other peer than this one.
func LeadsTo(addr, id string) bool {
	named, ok := Peer(addr)
	return ok && (named == "" || named == id)
}
