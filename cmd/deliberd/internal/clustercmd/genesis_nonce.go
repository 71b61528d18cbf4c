// The nonce of a genesis names the state-machine version at which its cluster starts, which is always the newest.

package clustercmd

import (
	"crypto/rand"
	"crypto/sha256"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/membership"
)

func newNonce() (string, error) {
	raw := make([]byte, 32)
	_, err := rand.Read(raw)
	return membership.Nonce(fsm.Version, raw), err
}

// versionedNonce makes a user's nonce name the newest version. The result depends only on the input, so that founders
// who give the same nonce get the same genesis. It is a hash, because the longest nonce leaves no room for the version.
func versionedNonce(nonce string) (string, error) {
	switch version := (membership.Genesis{Nonce: nonce}).FSMVersion(); version {
	case fsm.Version:
		return nonce, nil
	case membership.FSMVersion1: // it names no version
		sum := sha256.Sum256([]byte(nonce))
		return membership.Nonce(fsm.Version, sum[:]), nil
	default:
		return "", cli.Usage("--nonce names state-machine version %d, but a new cluster starts at version %d",
			version, fsm.Version)
	}
}
