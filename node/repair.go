// A damaged state is replaced at a start only, so a node that finds damage while it runs shuts down and starts a
// successor. The *Node that Start returned stays valid: each exported method begins with n.current().

package node

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/node/internal/core"
)

// repair is used only in the node that Start returned.
type repair struct {
	successor  atomic.Pointer[Node]
	stop       context.CancelFunc
	supervisor sync.WaitGroup
}

// current is the node that runs in the place of n since the last repair, or n.
func (n *Node) current() *Node {
	if next := n.repair.successor.Load(); next != nil {
		return next
	}
	return n
}

// supervise scrubs the state and replaces it when it is damaged, until endSupervision.
func (n *Node) supervise() {
	ctx, stop := context.WithCancel(context.WithoutCancel(n.life.Context()))
	n.repair.stop = stop
	n.repair.supervisor.Go(func() {
		for wait := time.Duration(0); ; wait = min(max(2*wait, core.RepairPause), core.RepairPauseMax) {
			running, began := n.current(), time.Now()
			damage := running.parts.Store.Scrub(ctx)
			if time.Since(began) > 2*core.RepairPauseMax {
				wait = 0
			}
			if damage == nil || !running.core.Withdraw(damage) || sleep.For(ctx, wait) != nil {
				return
			}
			next, err := running.restart(ctx)
			if err != nil {
				if ctx.Err() == nil {
					running.stopWith(err)
				}
				return
			}
			n.repair.successor.Store(next)
		}
	})
}

func (n *Node) endSupervision() {
	if n.repair.stop != nil {
		n.repair.stop()
	}
	n.repair.supervisor.Wait()
}

// restart shuts the node down and starts another at its addresses.
func (n *Node) restart(ctx context.Context) (*Node, error) {
	cfg := n.cfg
	if strings.HasSuffix(cfg.HTTP, ":0") {
		cfg.HTTP = n.door.Addr().String()
	}
	if slices.ContainsFunc(cfg.Listen, func(addr string) bool { return strings.HasSuffix(addr, "/0") }) {
		cfg.Listen = n.parts.Host.Addrs()
	}
	if err := n.shutDown(); err != nil {
		n.log.Warn("the damaged node did not stop cleanly", "err", err)
	}
	return launch(ctx, cfg, n.failed)
}
