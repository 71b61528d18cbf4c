// A Node is a core with the features that are mounted on it. This file starts and stops it as a whole.

package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/api/hosted"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node/internal/core"
	"github.com/deliberd/deliberd/node/internal/datadir"
	"github.com/deliberd/deliberd/node/internal/lifetime"
	"github.com/deliberd/deliberd/node/internal/status"
	"github.com/deliberd/deliberd/node/metrics"
	"github.com/deliberd/deliberd/store"
)

// Node is a running node. Its methods are safe for concurrent use.
type Node struct {
	cfg     Config
	log     *slog.Logger
	cluster string
	core    *core.Core
	parts   parts

	// These are mounted on the core.
	monitor      *status.Monitor
	metrics      *metrics.Metrics
	activity     *activityLog
	origins      *originBook
	resignations *resignations
	coalitions   coalitionServices
	webhooks     *webhookSource
	door         *door.Listener // nil without an HTTP API
	tokens       *hosted.Store  // likewise

	life    *lifetime.Group   // of the monitor and the HTTP server
	mounted []*lifetime.Group // of the features
	repair  repair
	failed  chan error // why the node stops by itself
	close   sync.Once
	closed  error
}

// parts are the components under the core. The node keeps them, and gives each feature only what it declares.
type parts struct {
	core.Storage
	core.Network
}

// Start runs the node of a founded data folder. Errors are refusals where the
// caller can do something: folder_in_use, port_in_use, wrong_node,
// wrong_genesis, not_founded, insecure_listen, disk_full, disk_failed, data_corrupt,
// data_format_newer, migration_unequal, migration_unapplied, migration_failed.
//
// A directory of the first release is migrated first. Start then blocks until every
// voter of the cluster has been started, or ctx ends: start such nodes concurrently.
//
// A cluster below state-machine version 5 switches to that version by itself, and is not ready before.
// A node whose state is damaged fetches it from the other voters, and is not ready meanwhile.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	n, err := launch(ctx, cfg.withDefaults(), make(chan error, 1))
	if err == nil {
		n.supervise()
	}
	return n, err
}

// launch starts a node, or its successor after a repair. failed hears why it stops by itself.
func launch(ctx context.Context, cfg Config, failed chan error) (_ *Node, err error) {
	defer datadir.RecoverCorrupt(&err, cfg.Dir)
	n := &Node{cfg: cfg, failed: failed, core: core.New(ctx, cfg.forCore())}
	n.life = lifetime.New(n.core.Context())
	if err := n.start(ctx); err != nil {
		if store.IsFull(err) {
			err = fmt.Errorf("%w (%w)", machine.Refuse(store.CodeDiskFull, "make room there and start again", "the disk of %s is too full to start", cfg.Dir), err)
		}
		return nil, errors.Join(datadir.ExplainDisk(err, cfg.Dir), n.Close())
	}
	return n, nil
}

// refusesToStop is replaced in the test build, where a removed node can continue to attack.
var refusesToStop = func(*Node) bool { return false }

func (n *Node) stopWith(err error) {
	if refusesToStop(n) {
		return
	}
	n.log.Error("this node stops", "err", err)
	select {
	case n.failed <- err:
	default:
	}
}

// Reload reads the doors' TLS certificate again.
func (n *Node) Reload() error {
	n = n.current()
	if n.door == nil {
		return nil
	}
	return n.door.Reload()
}

// Wait blocks until the node stops by itself, and says why, or until ctx
// ends. The caller closes the node in either case.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case err := <-n.failed:
		return datadir.ExplainDisk(err, n.cfg.Dir)
	case <-ctx.Done():
		return nil
	}
}

// Close stops the node: doors, duties, PBFT, Raft, network, store. It is safe
// to call twice.
func (n *Node) Close() error {
	n.endSupervision()
	return n.current().shutDown()
}

func (n *Node) shutDown() error {
	n.close.Do(func() {
		stopped := n.core.Stop()
		n.life.Close()
		for _, life := range n.mounted {
			life.Close()
		}
		if n.door != nil {
			_ = n.door.Close() // still open only after a start that failed
		}
		n.closed = errors.Join(stopped, n.core.Close())
	})
	return n.closed
}

// ID is the node's peer id.
func (n *Node) ID() string { return n.parts.Keys.ID() }

// Cluster is the cluster's id: its genesis hash.
func (n *Node) Cluster() string { return n.cluster }

// Addrs are the multiaddrs this node listens on.
func (n *Node) Addrs() []string { return n.current().parts.Host.Addrs() }

// URL is the doors' base URL; empty without doors.
func (n *Node) URL() string {
	n = n.current()
	if n.door == nil {
		return ""
	}
	return n.door.URL()
}

// Cut and Heal keep this node from one peer and let it back: for tests and
// for deliberd dev.
func (n *Node) Cut(peer string) { n.current().parts.Host.Cut(peer) }

// Heal ends a Cut.
func (n *Node) Heal(peer string) { n.current().parts.Host.Heal(peer) }

// Tokens are the bearer tokens of clients for which this node signs; nil without doors.
func (n *Node) Tokens() *hosted.Store { return n.current().tokens }
