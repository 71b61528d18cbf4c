// Package founding collects the operators' signatures of a genesis over the founding nodes' own connections.
//
// Each node starts with a copy that its operator has signed, and merges the copies of the others. A peer can add
// nothing but valid signatures of the same document, so it can delay the founding and cannot change it.
// The signatures become part of the state, and one key can make many. So a node keeps the first of each operator,
// and starts only when every other founding node has shown it the same bytes. A file that is fully signed already is
// used as it is, so its founders must compare their copies.
package founding

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/p2p"
)

// protocol has a copy of the genesis as its request and as its response, so a node behind NAT is heard too.
const protocol = "genesis"

const (
	askEvery = 250 * time.Millisecond
	logEvery = 10 * time.Second
)

// Serve gives a running node's genesis to the founders that still lack signatures.
func Serve(h *p2p.Host, g membership.Genesis) {
	text := g.Encode()
	h.Handle(protocol, func(context.Context, string, []byte) ([]byte, error) { return text, nil })
}

// Collect returns g once every operator has signed it. network needs the node's key, its addresses and a logger.
func Collect(ctx context.Context, network p2p.Config, g membership.Genesis) (membership.Genesis, error) {
	if len(g.Unsigned()) == 0 {
		return g, nil
	}
	network.Genesis = g.Hash()
	var voters []string
	for _, v := range g.Voters {
		voters = append(voters, v.Node)
	}
	network.Voters = func() []string { return voters }
	network.Admit = func(id string) bool { return slices.Contains(voters, id) }
	host, err := p2p.New(network)
	if err != nil {
		return g, err
	}
	defer host.Close()
	c := newCollection(g, host.ID())
	host.Handle(protocol, func(_ context.Context, from string, theirs []byte) ([]byte, error) {
		err := c.merge(from, theirs)
		return c.current().Encode(), err
	})

	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	for _, v := range g.Voters {
		if v.Node == host.ID() {
			continue
		}
		if err := host.SetAddrs(v.Node, v.Addrs); err != nil {
			return g, err
		}
		asking.Go(func() { c.ask(ctx, host, v) })
	}
	for {
		network.Logger.Info("waiting until every operator has signed this genesis", "missing", c.missing())
		select {
		case <-c.complete:
			return c.current(), nil
		case <-ctx.Done():
			return g, ctx.Err()
		case <-time.After(logEvery):
		}
	}
}

// collection is a genesis with the signatures that have arrived.
type collection struct {
	complete chan struct{}

	mu      sync.Mutex
	genesis membership.Genesis
	trouble map[string]error   // of the last call, by operator
	awaited []membership.Voter // have not shown the same complete copy
}

func newCollection(g membership.Genesis, self string) *collection {
	c := &collection{genesis: g, trouble: map[string]error{}, complete: make(chan struct{}), awaited: slices.Clone(g.Voters)}
	c.agrees(self)
	return c
}

func (c *collection) agrees(node string) {
	c.awaited = slices.DeleteFunc(c.awaited, func(v membership.Voter) bool { return v.Node == node })
}

// ask exchanges copies with one voter until ctx ends.
func (c *collection) ask(ctx context.Context, host *p2p.Host, v membership.Voter) {
	for {
		theirs, err := host.Call(ctx, v.Node, protocol, c.current().Encode())
		if err == nil {
			err = c.merge(v.Node, theirs)
		}
		c.mu.Lock()
		c.trouble[v.Operator] = err
		c.mu.Unlock()
		if sleep.For(ctx, askEvery) != nil {
			return
		}
	}
}

func (c *collection) merge(from string, text []byte) error {
	theirs, err := membership.ParseGenesis(text)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	merged := c.genesis
	if err := merged.Merge(theirs); err != nil {
		return err
	}
	for operator, first := range c.genesis.Signatures {
		if merged.Signatures[operator] != first {
			return fmt.Errorf("%s has signed twice, differently; write a new genesis", operator)
		}
	}
	c.genesis = merged
	if len(theirs.Unsigned()) > 0 || len(c.awaited) == 0 {
		return nil
	}
	c.agrees(from)
	if len(c.awaited) == 0 {
		close(c.complete)
	}
	return nil
}

// current is safe to share, because a merge replaces the map of signatures.
func (c *collection) current() membership.Genesis {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.genesis
}

// missing names the operators that have not signed, or else whose nodes lack the signatures,
// with the reason why their nodes do not respond.
func (c *collection) missing() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	operators := c.genesis.Unsigned()
	if operators == nil {
		for _, v := range c.awaited {
			operators = append(operators, v.Operator)
		}
	}
	for i, id := range operators {
		if err := c.trouble[id]; err != nil {
			operators[i] += " (" + err.Error() + ")"
		}
	}
	return strings.Join(operators, ", ")
}
