package clustercmd

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/internal/sys/input"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/registry"
)

// A genesis has room for only one spare key, and released verifiers refuse further fields. So init --genesis
// leaves the public half of a founder's spare key in a file, which is registered once the cluster runs.

// pendingSparePath is beside the operator's key, because whoever can write that file chooses the spare key.
func pendingSparePath(identity string) string {
	return strings.TrimSuffix(identity, ".json") + ".spare.pending"
}

// prepareSpare makes a founder's spare key and returns its file, or "" if it makes none. Only an operator's
// first voter does, because a second spare key would revoke the first.
func prepareSpare(g membership.Genesis, founder Founded) (string, error) {
	first := slices.IndexFunc(g.Voters, func(v membership.Voter) bool { return v.Operator == founder.Operator })
	if founder.Identity == "" || first < 0 || g.Voters[first].Node != founder.NodeID {
		return "", nil
	}
	path := cli.SparePath(founder.Identity)
	spare, err := ensureIdentity(path, founder.Operator, founder.ClusterID)
	if err != nil {
		return "", err
	}
	held, err := registry.NewHeldKey(founder.ClusterID, spare.ID, spare.Key())
	if err != nil {
		return "", err
	}
	return path, disk.WriteFile(pendingSparePath(founder.Identity), canon.MustMarshal(held), 0o600)
}

// registerSpare registers the pending spare key of an identity, if there is one, as soon as the cluster has a quorum.
func registerSpare(ctx context.Context, n *node.Node, identity string, log *slog.Logger) {
	if _, err := os.Stat(pendingSparePath(identity)); err != nil {
		return
	}
	for sleep.For(ctx, time.Second) == nil {
		if st, err := n.Status(ctx); err != nil || st.Leader == "" {
			continue
		}
		err := submitSpare(ctx, n, identity)
		refusal, refused := machine.IsRefusal(err)
		switch {
		case err == nil:
			log.Info("the operator's spare key is registered")
		case refused && api.Unavailable(refusal.Code), ctx.Err() != nil:
			continue
		default:
			log.Warn("registering the operator's spare key failed: run `deliberd operator spare`", "err", err)
		}
		return
	}
}

// submitSpare needs no HTTP API, whose certificate this machine may not trust.
func submitSpare(ctx context.Context, n *node.Node, identity string) error {
	me, err := client.ReadIdentity(identity)
	if err != nil {
		return err
	}
	text, err := n.Query(ctx, string(membership.QueryOperators), me.ID, json.RawMessage("{}"), false)
	if err != nil {
		return err
	}
	var list membership.OperatorsAnswer
	if err := json.Unmarshal(text, &list); err != nil {
		return err
	}
	return withPendingSpare(identity, func(held registry.HeldKey) error {
		if slices.ContainsFunc(list.Keys, func(k membership.OperatorKeys) bool { return k.ID == me.ID && k.Spare != "" }) {
			return nil
		}
		signed, err := me.Key().Sign(n.Cluster(), ulid.Make().String(), string(registry.KindSpare), me.ID, held)
		if err == nil {
			_, err = n.Submit(ctx, canon.MustMarshal(signed))
		}
		return err
	})
}

// settleSpare is for `operator spare`. A key that stayed pending could later revoke the one which that command names.
func settleSpare(ctx context.Context, c *client.Client, identity string) error {
	return withPendingSpare(identity, func(held registry.HeldKey) error {
		if keys, err := keysOf(ctx, c, c.Me().ID); err != nil || keys.Spare != "" {
			return err
		}
		_, _, err := client.Do(ctx, c, registry.KindSpare, held)
		if _, unknown := client.UnknownOutcome(err); unknown {
			return err
		}
		return nil // after a refusal the node has registered the key first, or the command makes another
	})
}

// withPendingSpare calls register if a spare key is pending, and removes the file after a success.
func withPendingSpare(identity string, register func(registry.HeldKey) error) error {
	path := pendingSparePath(identity)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	file, err := input.Read(path, input.MaxValue)
	if err != nil {
		return err
	}
	var held registry.HeldKey
	if err := file.JSON(&held); err != nil {
		return err
	}
	if err := register(held); err != nil {
		return err
	}
	_ = os.Remove(path) // a file that stays is ignored, now that the operator has a spare key
	return nil
}
