// A feature gets a mount, and declares an interface with the methods of the core that it calls. It sees the Node only
// through such an interface, so it cannot depend on another feature without saying so.

package node

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/sys/idle"
	"github.com/deliberd/deliberd/node/internal/lifetime"
)

// mount is the lifetime of one feature, with the facts about the node that never change.
type mount struct {
	life    *lifetime.Group
	cfg     Config
	self    string
	cluster string
	log     *slog.Logger
	idle    *idle.Monitor
	fsm     *fsm.FSM
	onCall  func(method, code string) // counts a request

	switched <-chan struct{} // see [core.Core.Switched]
}

// newMount begins a lifetime that ends when the core stops. The node waits for it before it closes the store.
// Only the start may call this.
func (n *Node) newMount() mount {
	life := lifetime.New(n.core.Context())
	n.mounted = append(n.mounted, life)
	return mount{
		life: life, cfg: n.cfg, self: n.ID(), cluster: n.cluster, log: n.log,
		idle: n.parts.Idle, fsm: n.parts.FSM, onCall: n.metrics.Call, switched: n.core.Switched(),
	}
}

// run starts a feature's background work once the node serves, so that no feature acts under an old version's rules.
func (m *mount) run(work func(context.Context)) {
	m.life.Run(func(ctx context.Context) {
		select {
		case <-m.switched:
			work(ctx)
		case <-ctx.Done():
		}
	})
}

// runEvery is [mount.run] for work that is repeated.
func (m *mount) runEvery(every time.Duration, do func(context.Context) error) {
	m.run(func(context.Context) { m.repeat(every, do) })
}

// peerNetwork lets a feature speak a protocol of its own with the other members.
type peerNetwork interface {
	Handle(protocol string, serve func(ctx context.Context, from string, request []byte) ([]byte, error))
	Call(ctx context.Context, peer, protocol string, request []byte) ([]byte, error)
}

// adminOnly restricts a route to the holder of the admin token.
type adminOnly = func(http.HandlerFunc) http.Handler

func (m *mount) repeat(every time.Duration, do func(context.Context) error) {
	again, stop := m.idle.Ticker(every)
	defer stop()
	for {
		select {
		case <-m.life.Context().Done():
			return
		case <-again:
		}
		ctx, cancel := context.WithTimeout(m.life.Context(), 20*time.Second)
		if err := do(ctx); err != nil && m.life.Context().Err() == nil {
			m.idle.Wake()
			m.log.Info("the Coalitions' host will try again", "err", err)
		}
		cancel()
	}
}
