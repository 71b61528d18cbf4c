package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"go.etcd.io/etcd/api/v3/version"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"

	"github.com/deliberd/deliberd/bench"
	"github.com/deliberd/deliberd/internal/sys/freeport"
	"github.com/deliberd/deliberd/raftpath"
)

// etcd is a cluster with etcd's defaults, but for deliberd's election timeout.
type etcd struct {
	members       []*embed.Etcd
	ports         []io.Closer
	leader        *etcdserver.EtcdServer
	term          uint64 // in which leader was found
	local, remote *clientv3.Client
	keys          atomic.Uint64
}

func startEtcd(ctx context.Context, dir string) (bench.Cluster, error) {
	e := &etcd{}
	err := e.start(dir)
	if err == nil {
		err = e.connect(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("etcd: %w", err), e.Close())
	}
	return e, nil
}

func (e *etcd) start(dir string) error {
	var urls [2 * bench.Nodes][]url.URL // for peers, then for clients
	for i := range urls {
		port, reservation, err := freeport.Reserve()
		if err != nil {
			return err
		}
		e.ports = append(e.ports, reservation)
		urls[i] = []url.URL{{Scheme: "http", Host: fmt.Sprintf("127.0.0.1:%d", port)}}
	}
	var founders []string
	for i := range bench.Nodes {
		founders = append(founders, fmt.Sprintf("node%d=%s", i, &urls[i][0]))
	}
	for i := range bench.Nodes {
		c := embed.NewConfig()
		c.Name = fmt.Sprintf("node%d", i)
		c.Dir, c.InitialCluster = filepath.Join(dir, c.Name), strings.Join(founders, ",")
		c.ListenPeerUrls, c.AdvertisePeerUrls = urls[i], urls[i]
		c.ListenClientUrls, c.AdvertiseClientUrls = urls[bench.Nodes+i], urls[bench.Nodes+i]
		c.ElectionMs = uint(raftpath.DefaultTiming.Election.Milliseconds())
		c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
		member, err := embed.StartEtcd(c)
		if err != nil {
			return err
		}
		e.members = append(e.members, member)
	}
	return nil
}

// connect waits for a leader and makes its clients.
func (e *etcd) connect(ctx context.Context) error {
	for _, m := range e.members {
		select {
		case <-m.Server.ReadyNotify():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	var at int
	err := bench.Await(ctx, "a leader", func() bool {
		at = slices.IndexFunc(e.members, func(m *embed.Etcd) bool { return m.Server.Leader() == m.Server.MemberID() })
		return at >= 0
	})
	if err != nil {
		return err
	}
	e.leader = e.members[at].Server
	e.term, e.local = e.leader.Term(), v3client.New(e.leader)
	e.remote, err = clientv3.New(clientv3.Config{Endpoints: []string{e.members[at].Clients[0].Addr().String()}, Logger: zap.NewNop()})
	return err
}

func (e *etcd) Writers() []bench.Writer {
	return []bench.Writer{e.writer("in process", e.local), e.writer("gRPC", e.remote)}
}

func (e *etcd) writer(way string, c *clientv3.Client) bench.Writer {
	return bench.Writer{Name: "etcd " + version.Version + ", " + way, Write: func(ctx context.Context, w bench.Write) error {
		_, err := c.Put(ctx, fmt.Sprintf("%08x", e.keys.Add(1)), string(w.Text))
		return err
	}}
}

// Settle also commits the backends, which etcd would do during another system's turn.
func (e *etcd) Settle(ctx context.Context) error {
	revision := int64(e.keys.Load()) + 1 // an empty store is at revision 1
	for _, m := range e.members {
		if err := bench.Await(ctx, "the followers", func() bool { return m.Server.KV().Rev() >= revision }); err != nil {
			return err
		}
		m.Server.Backend().ForceCommit()
	}
	return nil
}

func (e *etcd) Steady() bool {
	return e.leader.Leader() == e.leader.MemberID() && e.leader.Term() == e.term
}

func (e *etcd) Close() (err error) {
	for _, c := range []*clientv3.Client{e.local, e.remote} {
		if c != nil {
			_ = c.Close() // a client without a connection reports its own cancellation
		}
	}
	for _, m := range e.members {
		m.Server.HardStop() // Close alone would wait to hand over the leadership
	}
	for _, m := range e.members {
		m.Close()
	}
	for _, p := range e.ports {
		err = errors.Join(err, p.Close())
	}
	return err
}
