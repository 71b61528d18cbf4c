package clustercmd

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/rules/succession"
	"github.com/deliberd/deliberd/internal/service/backup"
	"github.com/deliberd/deliberd/membership"
)

// succeed gives next, which the cluster has accepted, the records of succession from previous.
func (a *app) succeed(ctx context.Context, previous, next *client.Identity) error {
	c, err := a.DialTo(a.Cfg.Node, true, client.As(next))
	if err == nil {
		err = c.Succeed(ctx, previous)
	}
	if len(next.History.Records) == succession.MaxRecords {
		a.Warn("the new key restores no backup from before its oldest record of succession: replace such backups with `deliberd backup FILE` now")
	}
	return err
}

// addClaim puts into a restored genesis what a founder's key needs to restore the backup.
func addClaim(g *membership.Genesis, v *backup.Verified, o membership.Operator, h succession.History) error {
	then := v.Operators[o.ID]
	then.ID = o.ID
	claim, err := h.Claim(v.Head.Genesis, o.JWK.X, then)
	if claim == nil {
		return err
	}
	if g.Succession == nil {
		g.Succession = map[string]membership.Succession{}
	}
	g.Succession[o.ID] = *claim
	return nil
}

// signed reports whether an identity's key has signed a genesis.
func signed(g membership.Genesis, me *client.Identity) bool {
	return g.SignedBy(membership.Operator{ID: me.ID, JWK: me.PublicJWK()})
}

// continues reports whether g was restored from a cluster that an identity belongs or belonged to.
func continues(g membership.Genesis, me *client.Identity) bool {
	return g.Succeeds(me.Cluster) || slices.ContainsFunc(me.History.Clusters, g.Succeeds)
}

// moveTo points an identity to a restored cluster. An operator's file remembers the earlier
// clusters, to recognize their backups; other files keep the form that 7a5c163 reads.
func moveTo(g membership.Genesis, me *client.Identity) {
	founder := slices.ContainsFunc(g.Operators, func(o membership.Operator) bool { return o.ID == me.ID })
	if me.Cluster != g.Hash() && (founder || !me.History.IsZero()) {
		me.History = me.History.Join(me.Cluster)
		for _, r := range g.Restores {
			me.History = me.History.Join(r.Cluster)
		}
	}
	me.Cluster = g.Hash()
}

// adviseOnRestoredSpare says what a restore has done to a founder's spare key.
func (a *app) adviseOnRestoredSpare(g membership.Genesis, v *backup.Verified, out Founded) {
	then := v.Operators[out.Operator]
	_, changed := g.Succession[out.Operator]
	promoted := slices.ContainsFunc(g.Operators, func(o membership.Operator) bool { return o.JWK.X == then.Spare })
	if changed || promoted || then.Spare == "" {
		fmt.Fprintf(a.Err, "note: %s has no spare key in the restored cluster; the key that signed is its only one. Once the node runs: deliberd operator spare --config %s\n", out.Operator, a.ConfigPath())
		return
	}
	fmt.Fprintf(a.Err, "note: the spare key of %s stays valid. Point its file to the restored cluster: deliberd genesis accept %s SPARE\n", out.Operator, filepath.Join(a.Cfg.Data, "genesis.json"))
}

// noteOnApproval gives [cli.BackUpNow] to whoever approves a change of the operators.
func (a *app) noteOnApproval(ctx context.Context, c *client.Client, b membership.Approve) error {
	pending, _ := client.Query(ctx, c, membership.QueryChanges, membership.None{}) // the action says what is wrong
	if slices.ContainsFunc(pending.Changes, func(p membership.Change) bool { return p.Change == b.Change && strings.HasSuffix(p.What, "_operator") }) {
		fmt.Fprintln(a.Err, "note: "+cli.BackUpNow)
	}
	return nil
}
