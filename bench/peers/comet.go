package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cometbft/cometbft/abci/example/kvstore"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
	"github.com/cometbft/cometbft/types"
	"github.com/cometbft/cometbft/version"

	"github.com/deliberd/deliberd/bench"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// comet is a CometBFT network that runs the example key-value application in memory.
// Writes enter a validator's mempool in process.
type comet struct {
	validators []*validator
	ports      []io.Closer
	keys       atomic.Uint64
	route      bench.Route // nil: no delay
}

type validator struct {
	config *config.Config
	signer *privval.FilePV
	key    *p2p.NodeKey
	app    *notifyingApp
	node   *node.Node // nil until it runs
	stores stores
}

// cometOver is CometBFT with its connections opened through a route, or directly if that is nil.
func cometOver(route bench.Route) bench.System {
	return func(ctx context.Context, dir string) (bench.Cluster, error) {
		c := &comet{route: route}
		if err := c.start(ctx, dir); err != nil {
			return nil, errors.Join(fmt.Errorf("CometBFT: %w", err), c.Close())
		}
		return c, nil
	}
}

// peersOfNext lists the validators that already run when the next one starts.
func (c *comet) peersOfNext() (_ string, err error) {
	var peers []string
	for i, v := range c.validators {
		address := strings.TrimPrefix(v.config.P2P.ListenAddress, "tcp://")
		if c.route != nil {
			if address, err = c.route(len(c.validators), i, address); err != nil {
				return "", err
			}
		}
		peers = append(peers, p2p.IDAddressString(v.key.ID(), address))
	}
	return strings.Join(peers, ","), nil
}

func (c *comet) start(ctx context.Context, dir string) error {
	genesis := &types.GenesisDoc{ChainID: "bench", GenesisTime: time.Now().Add(-time.Second)}
	for i := range bench.Nodes {
		port, reservation, err := freeport.Reserve()
		if err != nil {
			return err
		}
		c.ports = append(c.ports, reservation)
		address := fmt.Sprintf("127.0.0.1:%d", port)
		v, err := newValidator(filepath.Join(dir, fmt.Sprint(i)), address)
		if err != nil {
			return err
		}
		if v.config.P2P.PersistentPeers, err = c.peersOfNext(); err != nil {
			return err
		}
		genesis.Validators = append(genesis.Validators, types.GenesisValidator{PubKey: v.signer.Key.PubKey, Power: 1})
		c.validators = append(c.validators, v)
	}
	if err := genesis.ValidateAndComplete(); err != nil {
		return err
	}
	for _, v := range c.validators {
		if err := v.start(ctx, genesis); err != nil {
			return err
		}
	}
	return bench.Await(ctx, "a first block at connected validators", func() bool {
		return !slices.ContainsFunc(c.validators, func(v *validator) bool {
			return v.node.Switch().Peers().Size() < bench.Nodes-1 || v.node.BlockStore().Height() == 0 || v.node.ConsensusReactor().WaitSync()
		})
	})
}

// tuned is CometBFT's configuration with every pause and limit removed that a loopback network does not need.
func tuned(dir, address string) *config.Config {
	c := config.DefaultConfig().SetRoot(dir)
	c.DBBackend, c.RPC.ListenAddress, c.TxIndex.Indexer = "goleveldb", "", "null"
	c.P2P.ListenAddress = "tcp://" + address
	c.P2P.PexReactor, c.P2P.AddrBookStrict, c.P2P.AllowDuplicateIP = false, false, true
	c.P2P.FlushThrottleTimeout, c.P2P.SendRate, c.P2P.RecvRate = 0, 1<<30, 1<<30
	c.Mempool.Size, c.Mempool.Recheck = 100_000, false
	c.Consensus.TimeoutCommit, c.Consensus.CreateEmptyBlocks = 0, false
	c.Consensus.PeerGossipSleepDuration = time.Millisecond
	return c
}

func newValidator(dir, address string) (v *validator, err error) {
	config.EnsureRoot(dir)
	v = &validator{config: tuned(dir, address), app: &notifyingApp{Application: kvstore.NewInMemoryApplication()}}
	if v.signer, err = privval.LoadOrGenFilePV(v.config.PrivValidatorKeyFile(), v.config.PrivValidatorStateFile(), nil); err != nil {
		return nil, err
	}
	v.key, err = p2p.LoadOrGenNodeKey(v.config.NodeKeyFile())
	return v, err
}

func (v *validator) start(ctx context.Context, genesis *types.GenesisDoc) error {
	if err := genesis.SaveAs(v.config.GenesisFile()); err != nil {
		return err
	}
	n, err := node.NewNode(ctx, v.config, v.signer, v.key, proxy.NewLocalClientCreator(v.app), node.DefaultGenesisDocProviderFunc(v.config),
		v.stores.open, node.DefaultMetricsProvider(v.config.Instrumentation), log.NewNopLogger())
	if err == nil {
		err = n.Start()
	}
	if err == nil {
		v.node = n
	}
	return err
}

// notifyingApp reports the transactions of a block once it is committed. CometBFT calls
// FinalizeBlock and Commit one after the other.
type notifyingApp struct {
	*kvstore.Application
	block   [][]byte
	applied atomic.Uint64
	waiting sync.Map // by key: a channel that is closed when the write is committed
}

func (a *notifyingApp) FinalizeBlock(ctx context.Context, req *abci.FinalizeBlockRequest) (*abci.FinalizeBlockResponse, error) {
	a.block = req.Txs
	return a.Application.FinalizeBlock(ctx, req)
}

func (a *notifyingApp) Commit(ctx context.Context, req *abci.CommitRequest) (*abci.CommitResponse, error) {
	res, err := a.Application.Commit(ctx, req)
	a.applied.Add(uint64(len(a.block)))
	for _, tx := range a.block {
		a.acknowledge(tx)
	}
	return res, err
}

func (a *notifyingApp) acknowledge(tx []byte) {
	key, _, _ := bytes.Cut(tx, []byte("="))
	if done, ok := a.waiting.LoadAndDelete(string(key)); ok {
		close(done.(chan struct{}))
	}
}

// The application takes a transaction with exactly one of these characters.
var separators = strings.NewReplacer("=", "-", ":", ";")

// Writers write at the first validator. Under a delay it matters who proposes, so they
// write at the next block's proposer, at another validator, and at each in turn.
func (c *comet) Writers() []bench.Writer {
	if c.route == nil {
		return []bench.Writer{c.writer(func() int { return 0 })}
	}
	var sent atomic.Uint64
	return []bench.Writer{
		c.writer(c.proposer),
		c.writer(func() int { return (c.proposer() + 1) % bench.Nodes }),
		c.writer(func() int { return int(sent.Add(1) % bench.Nodes) }),
	}
}

func (c *comet) proposer() int {
	next := c.validators[0].node.EvidencePool().State().Validators.GetProposer()
	return slices.IndexFunc(c.validators, func(v *validator) bool { return bytes.Equal(v.signer.GetAddress(), next.Address) })
}

func (c *comet) writer(at func() int) bench.Writer {
	return bench.Writer{Name: "CometBFT " + version.CMTSemVer, Write: func(ctx context.Context, w bench.Write) error {
		v := c.validators[at()]
		key, done := fmt.Sprintf("%08x", c.keys.Add(1)), make(chan struct{})
		v.app.waiting.Store(key, done)
		checked, err := v.node.Mempool().CheckTx(types.Tx(key+"="+separators.Replace(string(w.Text))), "")
		if err != nil {
			return err
		}
		if res := checked.Response.GetCheckTx(); res.IsErr() {
			return fmt.Errorf("the application refused a write with code %d", res.Code)
		}
		select {
		case <-done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}}
}

func (c *comet) Settle(ctx context.Context) error {
	return bench.Await(ctx, "the other validators", func() bool {
		return !slices.ContainsFunc(c.validators, func(v *validator) bool { return v.app.applied.Load() < c.keys.Load() })
	})
}

// Steady is always true: the proposer changes with every block by design.
func (c *comet) Steady() bool { return true }

func (c *comet) Close() (err error) {
	for _, v := range c.validators {
		if v.node != nil {
			err = errors.Join(err, v.node.Stop())
		}
		err = errors.Join(err, v.stores.close())
	}
	for _, p := range c.ports {
		err = errors.Join(err, p.Close())
	}
	return err
}
