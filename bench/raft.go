package bench

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/p2p/net/gostream"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/internal/sys/checked"
	"github.com/deliberd/deliberd/internal/sys/tcphost"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath"
)

// bareRaft is the floor: what the libraries do as they come, on the same
// stores. Four nodes run hashicorp/raft with its own transport over libp2p
// (TCP, noise, yamux), raft-boltdb with NoFreelistSync behind a log cache, and
// a state machine that puts each entry under its index into a bbolt file: one
// transaction a batch, on disk before it answers. It checks no signature,
// decodes nothing and keeps no history.
type bareRaft struct {
	hosts  []host.Host
	nodes  []*raft.Raft
	leader *raft.Raft
	term   uint64 // in which leader was found
	states []*bareState
	close  []func() error // called last to first
}

const bareProtocol = "/bare/raft/1"

// startBareRaft returns once there is a leader. dialer may be nil.
func startBareRaft(ctx context.Context, dir string, dialer tcp.ContextDialer) (*bareRaft, error) {
	f := &bareRaft{}
	if err := f.found(ctx, dir, dialer); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func (f *bareRaft) found(ctx context.Context, dir string, dialer tcp.ContextDialer) error {
	if err := f.listen(dialer); err != nil {
		return err
	}
	var config raft.Configuration
	for _, h := range f.hosts {
		config.Servers = append(config.Servers, raft.Server{ID: raft.ServerID(h.ID().String()), Address: raft.ServerAddress(h.ID().String())})
	}
	for i, h := range f.hosts {
		if err := f.start(filepath.Join(dir, fmt.Sprint(i)), h, config); err != nil {
			return err
		}
	}
	return Await(ctx, "a leader of bare Raft", func() bool {
		for _, r := range f.nodes {
			if r.State() == raft.Leader && r.Barrier(0).Error() == nil {
				f.leader, f.term = r, r.CurrentTerm()
			}
		}
		return f.leader != nil
	})
}

func (f *bareRaft) start(dir string, h host.Host, config raft.Configuration) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	state, err := checked.Open(filepath.Join(dir, "state.db"), bbolt.Options{NoFreelistSync: true, InitialMmapSize: 1 << 30}, bareSpace)
	if err != nil {
		return err
	}
	f.close = append(f.close, state.Close)
	logs, err := raftboltdb.New(raftboltdb.Options{Path: filepath.Join(dir, "raft.db"), BoltOptions: &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType}, MsgpackUseNewTimeFormat: true})
	if err != nil {
		return err
	}
	f.close = append(f.close, logs.Close)
	cached, err := raft.NewLogCache(1024, logs)
	if err != nil {
		return err
	}
	listener, err := gostream.Listen(h, bareProtocol)
	if err != nil {
		return err
	}
	silent := hclog.NewNullLogger()
	transport := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: streamLayer{listener, h}, MaxPool: 3, Timeout: 10 * time.Second, Logger: silent})
	f.close = append(f.close, transport.Close)
	c, t := raft.DefaultConfig(), raftpath.DefaultTiming
	c.LocalID, c.Logger, c.NoLegacyTelemetry = raft.ServerID(h.ID().String()), silent, true
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = t.Heartbeat, t.Election, t.Lease
	c.SnapshotThreshold = 1 << 40
	snapshots := raft.NewDiscardSnapshotStore()
	if err := raft.BootstrapCluster(c, cached, logs, snapshots, transport, config); err != nil {
		return err
	}
	fsm := &bareState{store: state}
	r, err := raft.NewRaft(c, fsm, cached, logs, snapshots, transport)
	if err != nil {
		return err
	}
	f.nodes, f.states = append(f.nodes, r), append(f.states, fsm)
	f.close = append(f.close, func() error { return r.Shutdown().Error() })
	return nil
}

// apply orders one entry and waits until the leader has applied it.
func (f *bareRaft) apply(entry []byte) error {
	future := f.leader.Apply(entry, 0)
	if err := future.Error(); err != nil {
		return err
	}
	err, _ := future.Response().(error)
	return err
}

// Writers are Apply alone, and Apply after one signature check for each node: what
// signed actions cost before any other work while all nodes share one machine.
func (f *bareRaft) Writers() []Writer {
	return []Writer{
		{"bare Raft", func(_ context.Context, w Write) error { return f.apply(w.Text) }},
		{verifiedName, func(_ context.Context, w Write) error {
			for range Nodes {
				if err := w.verify(); err != nil {
					return err
				}
			}
			return f.apply(w.Text)
		}},
	}
}

func (f *bareRaft) Settle(ctx context.Context) error {
	if err := f.leader.Barrier(0).Error(); err != nil { // tells the followers what is committed
		return err
	}
	return Await(ctx, "the followers of bare Raft", func() bool {
		first := f.states[0].applied.Load()
		return !slices.ContainsFunc(f.states, func(s *bareState) bool { return s.applied.Load() != first })
	})
}

func (f *bareRaft) Steady() bool {
	return f.leader.State() == raft.Leader && f.leader.CurrentTerm() == f.term
}

func (f *bareRaft) Close() (err error) {
	for _, c := range slices.Backward(f.close) {
		err = errors.Join(err, c())
	}
	return err
}

// bareSpace holds the floor's records, uncompressed.
const bareSpace = "state"

// bareState is the floor's state machine.
type bareState struct {
	store   *checked.File
	applied atomic.Uint64 // index of the last entry
}

func (s *bareState) ApplyBatch(logs []*raft.Log) []any {
	err := s.store.Update(bareSpace, func(tx machine.Tx) error {
		for _, l := range logs {
			if err := tx.Put(binary.BigEndian.AppendUint64(nil, l.Index), l.Data); err != nil {
				return err
			}
		}
		return nil
	})
	s.applied.Store(logs[len(logs)-1].Index)
	out := make([]any, len(logs))
	for i := range out {
		out[i] = err
	}
	return out
}

func (s *bareState) Apply(l *raft.Log) any               { return s.ApplyBatch([]*raft.Log{l})[0] }
func (s *bareState) Snapshot() (raft.FSMSnapshot, error) { return noSnapshot{}, nil }
func (s *bareState) Restore(r io.ReadCloser) error       { return r.Close() }

type noSnapshot struct{}

func (noSnapshot) Persist(s raft.SnapshotSink) error { return s.Close() }
func (noSnapshot) Release()                          {}

// streamLayer lets raft's transport dial libp2p streams.
type streamLayer struct {
	net.Listener
	h host.Host
}

func (l streamLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	id, err := peer.Decode(string(to))
	if err != nil {
		return nil, err
	}
	return gostream.Dial(ctx, l.h, id, bareProtocol)
}

func (l streamLayer) Addr() net.Addr { return address(l.h.ID().String()) }

type address string

func (a address) Network() string { return "libp2p" }
func (a address) String() string  { return string(a) }

// listen makes hosts that know each other, with the transports that package p2p uses.
func (f *bareRaft) listen(dialer tcp.ContextDialer) error {
	for range Nodes {
		key, _, err := crypto.GenerateEd25519Key(nil)
		if err != nil {
			return err
		}
		h, err := tcphost.New(tcphost.Config{Key: key, Dialer: dialer})
		if err != nil {
			return err
		}
		f.hosts, f.close = append(f.hosts, h), append(f.close, h.Close)
		if err := h.Network().Listen(multiaddr.StringCast("/ip4/127.0.0.1/tcp/0")); err != nil {
			return fmt.Errorf("listen on the loopback address: %w", err)
		}
	}
	for _, h := range f.hosts {
		for _, other := range f.hosts {
			if other != h {
				h.Peerstore().AddAddrs(other.ID(), other.Addrs(), peerstore.PermanentAddrTTL)
			}
		}
	}
	return nil
}
