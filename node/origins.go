// Members tell each other their HTTP origins, so that a browser can fail over from one to another.

package node

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/node/internal/peers"
)

const (
	// originsProtocol swaps two members' HTTP origins, each a JSON list of strings.
	originsProtocol = "origins"

	maxOrigins     = 8 // of one member
	maxOriginsText = 4096
	refreshOrigins = time.Minute
)

// originBook exchanges this node's origins for those of the other members.
type originBook struct {
	mount
	members func() *peers.Set
	network peerNetwork
	door    *door.Listener // nil without an HTTP API
	origins origins
}

// start takes the listener late, because a listener needs memberOrigins to be made.
func (b *originBook) start(network peerNetwork, listener *door.Listener) {
	b.network, b.door = network, listener
	network.Handle(originsProtocol, b.serveOrigins)
	b.life.Run(b.swapOrigins)
}

// webOrigin matches an origin that a Content-Security-Policy can name, which excludes IPv6 addresses,
// and the path prefix of a proxy behind it.
var webOrigin = lazyregexp.New(`^(https?://[a-z0-9.-]{1,253}(?::[0-9]{1,5})?)(?:/[A-Za-z0-9._~%-]+)*$`)

// origins are the HTTP origins of the other members, unverified. They are not replicated: a wrong
// one gains nothing, because every cross-origin request needs a signature or a token of its own.
type origins struct {
	mu sync.Mutex
	of map[string][]string
}

func usableOrigins(list []string) []string {
	list = slices.DeleteFunc(list, func(origin string) bool { return !webOrigin.MatchString(origin) })
	return append([]string{}, list[:min(len(list), maxOrigins)]...)
}

// learn stores what a member has sent.
func (o *origins) learn(member string, text []byte) error {
	var list []string
	if len(text) > maxOriginsText || json.Unmarshal(text, &list) != nil {
		return errors.New("not a short list of origins")
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.of == nil {
		o.of = map[string][]string{}
	}
	o.of[member] = usableOrigins(list)
	return nil
}

// get returns nil for a member that has not been heard from.
func (o *origins) get(member string) []string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.of[member]
}

func (b *originBook) ownOrigins() []string {
	if b.door == nil {
		return []string{}
	}
	own := b.door.Origins()
	if public := httpapi.ParseBase(b.cfg.PublicURL); public.Prefix != "" {
		own = slices.DeleteFunc(own, func(origin string) bool { return origin == public.Origin })
		own = slices.Insert(own, 0, public.Origin+public.Prefix)
	}
	return usableOrigins(own)
}

func (b *originBook) serveOrigins(_ context.Context, from string, request []byte) ([]byte, error) {
	if err := b.origins.learn(from, request); err != nil {
		return nil, err
	}
	return json.Marshal(b.ownOrigins())
}

// swapOrigins asks each new member until it responds, and all of them now and then. A member
// that restarts at another address asks in turn, so the others learn of that at once.
func (b *originBook) swapOrigins(ctx context.Context) {
	var refreshed time.Time
	for wait := 100 * time.Millisecond; b.door != nil; wait = min(2*wait, peers.AskEvery) {
		all := time.Since(refreshed) > refreshOrigins
		if all {
			refreshed = time.Now()
		}
		var wg sync.WaitGroup
		for _, m := range b.members().Members {
			if m.Node != b.self && (all || b.origins.get(m.Node) == nil) {
				wg.Go(func() { b.askOrigins(ctx, m.Node) })
			}
		}
		wg.Wait()
		if idle.Pause(ctx, wait) != nil {
			return
		}
	}
}

func (b *originBook) askOrigins(ctx context.Context, member string) {
	own, _ := json.Marshal(b.ownOrigins()) // strings always encode
	response, err := b.network.Call(ctx, member, originsProtocol, own)
	if err == nil {
		err = b.origins.learn(member, response)
	}
	if err != nil {
		b.log.Debug("a member's HTTP origins are not known", "peer", health.Short(member), "err", err)
	}
}

type nodeOrigins struct {
	NodeID  string   `json:"node_id"`
	Origins []string `json:"origins"`
}

// originsByNode lists the current members, so a removed one loses its origins at once.
func (b *originBook) originsByNode() []nodeOrigins {
	out := []nodeOrigins{{b.self, b.ownOrigins()}}
	for _, m := range b.members().Members {
		if list := b.origins.get(m.Node); len(list) > 0 {
			out = append(out, nodeOrigins{m.Node, list})
		}
	}
	return out
}

// memberOrigins are the origins that the console may call, and that may call this node.
func (b *originBook) memberOrigins() (all []string) {
	for _, m := range b.originsByNode() {
		for _, base := range m.Origins {
			all = append(all, webOrigin.FindStringSubmatch(base)[1])
		}
	}
	return all
}
