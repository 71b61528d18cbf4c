// Before a node can start, its data directory gets keys, and a genesis by founding or joining a cluster.

package node

import (
	"context"
	"io"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/joining"
)

// Keys are a node's private keys. Identity names the node: its peer id is
// derived from it, and it authenticates every connection and every action of
// the node. PBFT signs the frames of contested rounds. Both are certified by the
// membership log, as are the node's attestation keys: of these one serves an
// epoch at a time, and each lives in its journal only (package bftpath).
type Keys struct {
	Identity sign.Key `json:"identity"`
	PBFT     sign.Key `json:"pbft"`
	Attest   string   `json:"attest"` // x of the first attestation key
	uses
}

type uses datadir.Uses

func keysFrom(k datadir.Keys) Keys {
	return Keys{Identity: k.Identity, PBFT: k.PBFT, Attest: k.Attest, uses: uses(k.Uses)}
}

func (k Keys) stored() datadir.Keys {
	return datadir.Keys{Identity: k.Identity, PBFT: k.PBFT, Attest: k.Attest, Uses: datadir.Uses(k.uses)}
}

// ID is the node's peer id.
func (k Keys) ID() string { return k.stored().ID() }

// LoadKeys reads a data folder's keys. It errs with fs.ErrNotExist when there
// are none, and refuses a data format that is newer than this build.
func LoadKeys(dir string) (Keys, error) {
	k, err := datadir.LoadKeys(dir)
	return keysFrom(k), err
}

// EnsureKeys loads a data folder's keys, or makes and saves them.
func EnsureKeys(dir string, random io.Reader) (Keys, error) {
	k, err := datadir.EnsureKeys(dir, random)
	return keysFrom(k), err
}

// Found puts a signed genesis into a data folder whose node the genesis
// names. Found again with the same genesis it does nothing.
func Found(dir string, g membership.Genesis) error {
	return datadir.Found(dir, g)
}

// LoadGenesis reads and checks a data folder's genesis. It refuses with
// not_founded when there is none.
func LoadGenesis(dir string) (membership.Genesis, error) {
	return datadir.LoadGenesis(dir)
}

// Join brings a data folder into the cluster that an invitation names. The
// invitation's key signs the node's keys and never travels. Join again with
// the same invitation it finishes what an interrupted Join began.
func Join(ctx context.Context, cfg Config, inv membership.Invitation) error {
	_, err := Redeem(ctx, cfg, inv)
	return err
}

// Redeem is [Join]. If the node joins now, by an invitation that one operator has made for another,
// it names that other operator, which should [Confirm] the node.
func Redeem(ctx context.Context, cfg Config, inv membership.Invitation) (unconfirmedFor string, err error) {
	return joining.Redeem(ctx, cfg.forJoining(), inv)
}

// CheckMember asks an invitation's members about the node that is in cfg.Dir already, without using the invitation.
// It refuses if the node has been removed, or if the invitation replaces it or waits for approvals. The answer is
// one member's, and unverified. If none answers, it returns nil.
func CheckMember(ctx context.Context, cfg Config, inv membership.Invitation) error {
	return joining.CheckMember(ctx, cfg.forJoining(), inv)
}

// Confirm has an operator sign the key of the node in cfg.Dir, for which [Redeem] has named it. It
// calls the invitation's members under the node's identity, so the node must not run yet.
func Confirm(ctx context.Context, cfg Config, inv membership.Invitation, operator string, key sign.Key) error {
	return joining.Confirm(ctx, cfg.forJoining(), inv, operator, key)
}
