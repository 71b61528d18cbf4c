// A node bounds the writes that are under way, so that an overload does not look like a faulty leader.

package core

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/internal/inflight"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/registry"
)

// writeLimits bound the clients' writes that are under way. Operators administer the
// cluster through a limiter of their own, so that they can end an overload.
type writeLimits struct {
	ordinary, operators *inflight.Limiter
	administrative      map[string]bool // by kind
}

// newWriteLimits aims at a latency well below the two election timeouts that voters wait for a leader.
func newWriteLimits(election time.Duration, kinds []machine.Kind) *writeLimits {
	target := max(election, raftpath.DefaultTiming.Election) * 3 / 4
	l := &writeLimits{inflight.New(target), inflight.New(target), map[string]bool{}}
	for _, k := range kinds {
		owner, _, _ := strings.Cut(k.Name, ".")
		l.administrative[k.Name] = owner == membership.Name || owner == registry.Name || slices.Equal(k.By, []machine.PrincipalKind{machine.Operator})
	}
	return l
}

// enterWrite waits for the turn of an action whose signature is verified, or refuses with busy.
func (n *Core) enterWrite(ctx context.Context, u sign.Unverified) (leave func(submitted bool), err error) {
	limiter := n.writes.ordinary
	if a := u.Action(); n.writes.administrative[a.Kind] && n.isOperator(a.Actor) {
		limiter = n.writes.operators
	}
	return limiter.Enter(ctx, u.Size())
}

func (n *Core) isOperator(id string) bool {
	var p machine.Principal
	err := n.store.ViewOrdered(func(tx machine.Tx) error {
		_, ctx, err := n.fsm.View(tx, membership.Name)
		if err == nil {
			p, _, err = ctx.World.Principal(id)
		}
		return err
	})
	return err == nil && p.Kind == machine.Operator
}

// Shed refuses with busy a write that would not get a turn.
func (n *Core) Shed(kind string, size int) error {
	if !n.writes.administrative[kind] {
		return n.writes.ordinary.Check(size)
	}
	return nil
}
