// Package domaincheck reads the domains' records, their members and their defects from a node.
// What it finds is advice for people, and the node's word: only the cluster decides.
package domaincheck

import (
	"context"
	"slices"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/registry"
)

// People has the principals that records pin, by id.
type People map[string]Person

// Person is a principal with the kids of its passkeys, which are loaded only if a record pins one.
type Person struct {
	registry.View
	Passkeys []string
}

// Load adds those whom a record, which may be nil, pins.
func (p People) Load(ctx context.Context, c *client.Client, r *authority.Record, options ...client.ReadOption) error {
	for _, pin := range r.Pins() {
		person, known := p[pin.ID]
		var err error
		if !known {
			person.View, err = client.Query(ctx, c, registry.QueryGet, registry.GetParams{ID: pin.ID}, options...)
		}
		if err == nil && pin.Passkey && person.Passkeys == nil {
			person.Passkeys, err = passkeysOf(ctx, c, pin.ID, options)
		}
		if err != nil {
			return err
		}
		p[pin.ID] = person
	}
	return nil
}

func passkeysOf(ctx context.Context, c *client.Client, id string, options []client.ReadOption) ([]string, error) {
	list, err := client.Query(ctx, c, registry.QueryPasskeys, registry.GetParams{ID: id}, options...)
	kids := []string{}
	for _, p := range list.Passkeys {
		kids = append(kids, p.KID)
	}
	return kids, err
}

// Live reports whether a member has a key that the pin accepts.
func (p People) Live(pin authority.Pin) bool {
	if pin.Passkey {
		return slices.Contains(p[pin.ID].Passkeys, pin.Origin)
	}
	return slices.ContainsFunc(p[pin.ID].Origins, func(o registry.Origin) bool { return o.Origin == pin.Origin && len(o.Keys) > 0 })
}
