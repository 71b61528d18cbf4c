package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/sys/idle"
)

const (
	// originsProtocol swaps two members' HTTP origins, each a JSON list of strings.
	originsProtocol = "origins"
	// nodesPath tells the console where it can fail over to.
	nodesPath = "/.well-known/deliberd-nodes.json"

	maxOrigins     = 8 // of one member
	maxOriginsText = 4096
	refreshOrigins = time.Minute
)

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

func (n *Node) ownOrigins() []string {
	if n.door == nil {
		return []string{}
	}
	own := n.door.Origins()
	if public := httpapi.ParseBase(n.cfg.PublicURL); public.Prefix != "" {
		own = slices.DeleteFunc(own, func(origin string) bool { return origin == public.Origin })
		own = slices.Insert(own, 0, public.Origin+public.Prefix)
	}
	return usableOrigins(own)
}

func (n *Node) serveOrigins(_ context.Context, from string, request []byte) ([]byte, error) {
	if err := n.origins.learn(from, request); err != nil {
		return nil, err
	}
	return json.Marshal(n.ownOrigins())
}

// swapOrigins asks each new member until it responds, and all of them now and then. A member
// that restarts at another address asks in turn, so the others learn of that at once.
func (n *Node) swapOrigins(ctx context.Context) {
	var refreshed time.Time
	for wait := 100 * time.Millisecond; n.door != nil; wait = min(2*wait, askEvery) {
		all := time.Since(refreshed) > refreshOrigins
		if all {
			refreshed = time.Now()
		}
		var wg sync.WaitGroup
		for _, m := range n.peers.Load().members {
			if m.Node != n.keys.ID() && (all || n.origins.get(m.Node) == nil) {
				wg.Go(func() { n.askOrigins(ctx, m.Node) })
			}
		}
		wg.Wait()
		if idle.Pause(ctx, wait) != nil {
			return
		}
	}
}

func (n *Node) askOrigins(ctx context.Context, member string) {
	own, _ := json.Marshal(n.ownOrigins()) // strings always encode
	response, err := n.host.Call(ctx, member, originsProtocol, own)
	if err == nil {
		err = n.origins.learn(member, response)
	}
	if err != nil {
		n.log.Debug("a member's HTTP origins are not known", "peer", short(member), "err", err)
	}
}

type nodeOrigins struct {
	NodeID  string   `json:"node_id"`
	Origins []string `json:"origins"`
}

// originsByNode lists the current members, so a removed one loses its origins at once.
func (n *Node) originsByNode() []nodeOrigins {
	out := []nodeOrigins{{n.keys.ID(), n.ownOrigins()}}
	for _, m := range n.peers.Load().members {
		if list := n.origins.get(m.Node); len(list) > 0 {
			out = append(out, nodeOrigins{m.Node, list})
		}
	}
	return out
}

// memberOrigins are the origins that the console may call, and that may call this node.
func (n *Node) memberOrigins() (all []string) {
	for _, m := range n.originsByNode() {
		for _, base := range m.Origins {
			all = append(all, webOrigin.FindStringSubmatch(base)[1])
		}
	}
	return all
}

// consoleOrigins are the members' origins, and that of the single sign-on service.
func (n *Node) consoleOrigins() []string {
	if n.cfg.SSOURL == "" {
		return n.memberOrigins()
	}
	return append(n.memberOrigins(), n.ssoOrigin())
}

func (n *Node) ssoOrigin() string { return strings.TrimSuffix(n.cfg.SSOURL, "/") }

func (n *Node) serveNodes(w http.ResponseWriter, _ *http.Request) {
	directory := map[string]any{"cluster_id": n.cluster, "node_id": n.keys.ID(), "nodes": n.originsByNode()}
	var earlier []string // a browser looks for its key under these ids
	for _, r := range n.genesis.Restores {
		earlier = append(earlier, r.Cluster)
	}
	if earlier != nil {
		directory["restored_from"] = earlier
	}
	if n.cfg.SSOURL != "" {
		directory["sso_url"] = n.ssoOrigin()
	}
	api.WriteJSON(w, http.StatusOK, directory)
}
