package demo

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

// domain is where the cast holds authority.
const domain = "ops.storage"

// role is one member of the cast.
type role struct {
	name             string
	kind             machine.PrincipalKind
	authority, trust string
}

// roles are the cast: names tell agents apart, nothing more.
var roles = []role{
	{"ada", machine.Agent, "0.95", "0.95"},
	{"ben", machine.Agent, "0.4", "0.7"},
	{"cyd", machine.Agent, "0.8", "0.9"},
	{"dee", machine.Agent, "0.8", "0.9"},
	{"eve", machine.Agent, "0.9", "0.9"},
	{"kim", machine.Human, "1", "1"},
}

// participants are the agents among the roles.
var participants = []string{"ada", "ben", "cyd", "dee", "eve"}

// Cast registers the demo's agents with an operator and gives them authority.
// names not registered yet only: a cast found in members is used again.
func Cast(ctx context.Context, c *embedded.Cluster, members map[string]*client.Identity) error {
	op, err := client.New(c.URLs(), client.As(c.Operator()), client.WithPatience(time.Minute)) // a busy machine may need several elections
	if err != nil {
		return err
	}
	for _, r := range roles {
		if members[r.name] != nil {
			continue
		}
		id, err := register(ctx, op, r.name, r.kind, strings.ToUpper(r.name[:1])+r.name[1:])
		if err != nil {
			return err
		}
		grant := registry.Grant{Principal: r.name, Pattern: "ops.*", Authority: registry.NewDecimal(r.authority), Trust: registry.NewDecimal(r.trust)}
		if _, err := op.Do(ctx, "registry.grant", grant); err != nil {
			return fmt.Errorf("grant to %s: %w", r.name, err)
		}
		members[r.name] = id
	}
	return nil
}

// CastApprovers returns the two people who approve the demo's call, and adds to members whom it
// has to register. They are not part of [Cast], because scripts register a lee of their own on a
// development cluster. For the same reason lee gets no display name and no grant: repeating that
// registration then changes nothing.
func CastApprovers(ctx context.Context, c *embedded.Cluster, members map[string]*client.Identity) ([]string, error) {
	op, err := client.New(c.URLs(), client.As(c.Operator()), client.WithPatience(time.Minute))
	if err != nil {
		return nil, err
	}
	approvers := []string{"kim", "lee"}
	for i, name := range approvers {
		if approvers[i], err = castPerson(ctx, op, members, name); err != nil {
			return nil, err
		}
	}
	return approvers, nil
}

// castPerson returns a human whose key is in members. If the name is taken by a principal that
// the demo cannot act as, it appends a number.
func castPerson(ctx context.Context, op *client.Client, members map[string]*client.Identity, base string) (string, error) {
	for n, name := 1, base; ; n, name = n+1, fmt.Sprint(base, n+1) {
		key := members[name]
		known, err := client.Query(ctx, op, registry.QueryGet, registry.GetParams{ID: name})
		switch free := client.CodeOf(err) == machine.CodeNotFound; {
		case free && key == nil:
			members[name], err = register(ctx, op, name, machine.Human, "")
			return name, err
		case err != nil && !free:
			return "", fmt.Errorf("look up %s: %w", name, err)
		case key != nil && known.Active && known.Kind == machine.Human && known.JWK != nil && known.JWK.KID == key.Key().KID():
			return name, nil
		}
	}
}

func register(ctx context.Context, op *client.Client, name string, kind machine.PrincipalKind, displayName string) (*client.Identity, error) {
	id, err := client.NewIdentity(name)
	if err != nil {
		return nil, err
	}
	id.Cluster = op.Me().Cluster
	body, err := registry.NewRegister(id.Cluster, embedded.OperatorID, id.ID, kind, displayName, id.Key())
	if err != nil {
		return nil, err
	}
	if _, err := op.Do(ctx, "registry.register", body); err != nil {
		return nil, fmt.Errorf("register %s: %w", name, err)
	}
	return id, nil
}
