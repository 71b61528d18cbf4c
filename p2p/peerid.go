package p2p

import (
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/machine"
)

// Callers name peers in base58, and libp2p in bytes. A conversion costs about as much as
// encrypting a frame, so the recent ones are kept.
const keptPeerIDs = 1024

var (
	parsedPeers = keyed.NewLRU[string, peer.ID](keptPeerIDs)
	peerTexts   = keyed.NewLRU[peer.ID, string](keptPeerIDs)
)

func parsePeer(id string) (peer.ID, error) {
	if p, ok := parsedPeers.Get(id); ok {
		return p, nil
	}
	p, err := peer.Decode(id)
	if err != nil {
		return "", machine.Refuse(CodeBadAddress, "a peer id looks like 12D3KooW…", "not a peer id: %q", id)
	}
	parsedPeers.Add(id, p)
	return p, nil
}

// peerText is [peer.ID.String].
func peerText(p peer.ID) string {
	id, ok := peerTexts.Get(p)
	if !ok {
		id = p.String()
		peerTexts.Add(p, id)
	}
	return id
}
