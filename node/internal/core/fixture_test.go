// These tests run a core with only the monitor and JSON-RPC mounted on it.

package core

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/door"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/joining"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

type object = map[string]any

// Monitor is a status.Monitor.
type Monitor interface {
	Ready() bool
	Observe(context.Context)
	Status(context.Context) (api.Status, error)
	Peers(context.Context) ([]api.Peer, error)
	Trouble() *machine.Refusal
}

// NewMonitor is set in monitor_test.go.
var NewMonitor func(c *Core, s Storage, n Network, dir string) Monitor

// served is a core as an api.Backend.
type served struct {
	*Core
	Monitor
	door *door.Listener
}

func (n *served) ID() string               { return n.keys.ID() }
func (n *served) Cluster() string          { return n.cluster }
func (n *served) URL() string              { return n.door.URL() }
func (n *served) Addrs() []string          { return n.host.Addrs() }
func (n *served) Kinds() []machine.Kind    { return n.fsm.Kinds() }
func (n *served) Queries() []machine.Query { return n.fsm.Queries() }

func (n *served) bareHooks() Hooks {
	return Hooks{
		Ordered: func(fsm.Record) {}, Applied: func(uint64) {}, Attested: func(fsm.Record) {}, Decided: func() {},
		Failed: func(error) {}, Committed: func(time.Duration) {}, Stored: func(time.Duration) {},
		Urgent: func(fsm.Record) bool { return false },
		MayRead: func(_ context.Context, principal string) finality.MayRead {
			return func(tx machine.Tx, r fsm.Record) (bool, error) { return n.fsm.MayRead(tx, principal, r) }
		},
	}
}

type solo struct {
	nodetest.Solo[*served]
	cfg Config

	servesOldVersions bool // and so never asks for the switch
}

func TestMain(m *testing.M) { nodetest.Main(m) }

func (s *solo) machines() string { return s.Machines(s.Node.store) }

func (s *solo) head() fsm.Head { return s.Head(s.Node.store) }

func founded(t testing.TB) *solo { return foundedWith(t, nil) }

func foundedWith(t testing.TB, change func(*membership.Genesis)) *solo {
	s := &solo{cfg: Config{
		Timing: nodetest.QuickTiming, BFTTick: 100 * time.Millisecond, Clock: time.Now, Logger: nodetest.Quiet(),
	}}
	s.cfg.Dir, s.cfg.Listen = s.Found(t, change)
	t.Cleanup(s.stop)
	return s
}

func (s *solo) start() {
	s.Helper()
	s.launch()
	s.awaitQuiet()
}

func (s *solo) launch() {
	s.Helper()
	n := &served{Core: New(s.Ctx, s.cfg)}
	s.Node = n
	storage, err := n.Open(s.Ctx)
	s.Must(err)
	if s.servesOldVersions {
		n.versions.open()
	}
	network, err := n.Connect(n.bareHooks())
	s.Must(err)
	n.Monitor = NewMonitor(n.Core, storage, network, s.cfg.Dir)
	n.Run(n.Ready)
	n.life.Run(n.Observe)
	n.door, err = door.Listen(door.Config{Addr: "127.0.0.1:0", Log: n.log})
	s.Must(err)
	n.life.Run(func(ctx context.Context) {
		if err := door.Serve(ctx, n.door, n, n.cluster, nil); err != nil {
			s.Error(err)
		}
	})
}

func (s *solo) awaitQuiet() {
	s.Helper()
	n := s.Node
	s.Await(func() bool {
		if !n.Ready() {
			return false
		}
		next, err := n.finality.NextKey() // once named, the node says nothing more by itself
		return err == nil && next == ""
	})
}

func (s *solo) stop() {
	if s.Node == nil {
		return
	}
	if err := errors.Join(s.Node.Stop(), s.Node.Close()); err != nil {
		s.Error(err)
	}
	s.Node = nil
}

func withAda(t *testing.T) *solo {
	s := founded(t)
	s.start()
	s.AddAda()
	return s
}

// stranger is the configuration of a node that has not joined.
func (s *solo) stranger(t testing.TB) Config { return Config{Dir: t.TempDir(), Logger: s.cfg.Logger} }

func join(ctx context.Context, cfg Config, inv membership.Invitation) error {
	_, err := joining.Redeem(ctx, joining.Config{Dir: cfg.Dir, Logger: cfg.Logger}, inv)
	return err
}
