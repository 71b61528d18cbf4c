package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

// A set-up command that finds its result in place changes nothing and succeeds. It prints
// what the first run printed, says "unchanged" on standard error, and sets that field in JSON.

// NoteUnchanged tells a person why a command has done nothing.
func (a *App) NoteUnchanged(format string, args ...any) {
	a.Unchanged = true
	if !a.JSONErrors() {
		fmt.Fprintf(a.Err, "unchanged: "+format+"\n", args...)
	}
}

// InPlace is returned by a check of [Does] when the action's result exists already.
type InPlace[R any] struct {
	Result R
	Reason string
}

func (p InPlace[R]) Error() string { return p.Reason }

// Show prints the result without the fields of a log entry, because there is none.
func (p InPlace[R]) Show(a *App, text func(R)) error {
	a.NoteUnchanged("%s", p.Reason)
	return a.Show(map[string]any{"result": p.Result, "unchanged": true}, func(io.Writer) { text(p.Result) })
}

// managed looks up an active principal of the caller's. For any other it returns the
// zero value, and leaves the refusal to the action.
func managed(ctx context.Context, c *client.Client, id string) (registry.View, error) {
	if !registry.ValidID(id) {
		return registry.View{}, nil
	}
	v, err := client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: id})
	if code := client.CodeOf(err); code == machine.CodeNotFound || code == machine.CodeNotAuthorized || err == nil && (!v.Active || v.Operator != c.Me().ID) {
		return registry.View{}, nil
	}
	return v, err
}

// RegisteredAlready returns [InPlace] if the caller has registered this key in the same way.
func RegisteredAlready(ctx context.Context, c *client.Client, b registry.Register) error {
	v, err := managed(ctx, c, b.ID)
	key := cmp.Or(v.JWK, new(sign.JWK))
	if err != nil || !v.Active || key.X != b.JWK.X || v.Kind != b.Kind || v.Name != b.Name || b.Owner != "" && v.Owner != b.Owner {
		return err
	}
	return InPlace[registry.Registered]{
		registry.Registered{ID: v.ID, KID: key.KID, Kind: v.Kind, Name: v.Name, Operator: v.Operator, Owner: v.Owner},
		v.ID + " is registered" + Yes(key.X != "", " with this key") + " already",
	}
}

func OwnedAlready(ctx context.Context, c *client.Client, b registry.Own) error {
	v, err := managed(ctx, c, b.ID)
	if err != nil || v.Owner == "" || v.Owner != b.Owner {
		return err
	}
	return InPlace[registry.Own]{b, b.Owner + " owns " + b.ID + " already"}
}

func GrantedAlready(ctx context.Context, c *client.Client, b registry.Grant) error {
	v, err := managed(ctx, c, b.Principal)
	grant := machine.Grant{Principal: b.Principal, Pattern: b.Pattern, Authority: b.Authority.String(), Trust: b.Trust.String()}
	if err != nil || !slices.Contains(v.Grants, grant) {
		return err
	}
	return InPlace[machine.Grant]{grant, b.Principal + " has this grant already"}
}

// SubscribedAlready keeps a repeated command from doubling every delivery.
func SubscribedAlready(ctx context.Context, c *client.Client, b webhook.Add) error {
	return sameWebhook(ctx, c, b, "", "")
}

func SlackAlready(ctx context.Context, c *client.Client, b webhook.AddSlack) error {
	return sameWebhook(ctx, c, webhook.Add{URL: b.URL, Form: webhook.Slack, Types: b.Types}, b.Console, b.Team)
}

func sameWebhook(ctx context.Context, c *client.Client, b webhook.Add, console string, team webhook.Detail) error {
	sorted := func(types []string) []string { return slices.Sorted(slices.Values(types)) }
	w, found, err := FindWebhook(ctx, c, func(w webhook.Webhook) bool {
		return w.Owner == c.Me().ID && w.URL == b.URL && w.Form == cmp.Or(b.Form, webhook.Log) && w.Console == console && w.Team == team &&
			w.Subject == b.Subject && w.Wait == cmp.Or(b.Wait, "attested") && slices.Equal(sorted(w.Types), sorted(b.Types))
	})
	if !found {
		return err
	}
	return InPlace[webhook.Webhook]{w, "you have this webhook already" + Yes(w.Paused || b.After != nil, "; `deliberd webhook resume` resumes it, or redelivers past events")}
}

func RatifiedAlready(ctx context.Context, c *client.Client, b deliberatic.RatifyBody) error {
	v, err := client.Query(ctx, c, deliberatic.QueryConstitution, deliberatic.ConstitutionParams{})
	if err != nil || v.Shown == nil || !v.Shown.InForce || v.Shown.Text != b.Text {
		return err
	}
	return InPlace[deliberatic.Ratified]{v.Shown.Ratified, "this constitution is in force already"}
}

func UpgradedAlready(ctx context.Context, c *client.Client, b membership.Upgrade) error {
	version, err := c.Version(ctx)
	if err != nil || b.Version > version {
		return err
	}
	// A script of an earlier release names that release's version, which a new cluster has passed.
	return InPlace[membership.UpgradeAnswer]{membership.UpgradeAnswer{Version: version, Done: true}, "this version or a later one is in force already"}
}

// KeptIdentity is the identity in an existing file, if `agent new` could have written it; otherwise nil.
func KeptIdentity(path, id, cluster string) *client.Identity {
	there, err := client.ReadIdentity(path)
	if err != nil || there.ID != id || cluster != "" && there.Cluster != cluster {
		return nil
	}
	return there
}

// KeptGenesis is the genesis in an existing file, if it differs from g only in its signatures
// and in the time and nonce that the command line left open.
func KeptGenesis(path string, g membership.Genesis, created, nonce string) (membership.Genesis, bool) {
	there, err := ReadGenesis(path)
	if err != nil {
		return g, false
	}
	g.CreatedAt = cmp.Or(created, there.CreatedAt)
	if nonce == "" || nonce == there.Nonce {
		g.Nonce = there.Nonce
	}
	return there, bytes.Equal(g.Payload(), there.Payload())
}

func FindWebhook(ctx context.Context, c *client.Client, match func(webhook.Webhook) bool) (w webhook.Webhook, found bool, err error) {
	for p := (webhook.Paging{}); ; {
		list, err := client.Query(ctx, c, webhook.QueryList, p)
		if i := slices.IndexFunc(list.Webhooks, match); i >= 0 {
			return list.Webhooks[i], true, nil
		}
		if err != nil || list.Next == "" {
			return w, false, err
		}
		p.After = list.Next
	}
}
