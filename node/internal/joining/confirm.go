// One operator can invite a node for another, so that other operator confirms the node's key.

package joining

import (
	"context"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/datadir"
)

// Confirm has an operator sign the key of the node in cfg.Dir, for which [Redeem] has named it. It
// calls the invitation's members under the node's identity, so the node must not run yet.
func Confirm(ctx context.Context, cfg Config, inv membership.Invitation, operator string, key sign.Key) error {
	keys, err := datadir.LoadKeys(cfg.Dir)
	if err != nil {
		return err
	}
	body, err := membership.NewConfirm(inv.Genesis, keys.Identity)
	if err != nil {
		return err
	}
	a, err := key.Sign(inv.Genesis, ulid.Make().String(), string(membership.KindConfirm), operator, body)
	if err != nil {
		return err
	}
	action, err := a.Encode()
	if err != nil {
		return err
	}
	self, err := callerAs(keys.Identity, cfg, inv)
	if err != nil {
		return err
	}
	defer self.Close()
	_, err = askMembers(ctx, self, inv, Request{Action: action}, askRounds)
	return err
}
