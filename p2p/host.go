package p2p

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/connmgr"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
	madns "github.com/multiformats/go-multiaddr-dns"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/internal/sys/tcphost"
	"github.com/deliberd/deliberd/machine"
)

// Codes of this package's errors.
const (
	CodeWrongGenesis    = "wrong_genesis"    // the peer belongs to another cluster
	CodeWrongGeneration = "wrong_generation" // the peer is before or after a reset this node is not
	CodeWrongBuild      = "wrong_build"      // the peer runs a release with another wire version
	CodeNotAdmitted     = "not_admitted"     // the peer may not talk to this node
	CodeUnreachable     = "unreachable"      // no connection or stream to the peer
	CodeQueueFull       = "queue_full"       // frames to the peer pile up
	CodeFrameTooLarge   = "frame_too_large"
	CodeBadAddress      = "bad_address" // not a multiaddr, or not a peer id
	CodePortInUse       = "port_in_use" // another process listens there
	CodeInternal        = "internal"    // the peer's handler failed; its log says why
	CodeRemoved         = "removed"     // the peer says that this node has been removed from the cluster
)

// Admission says whether a peer id may connect. It is asked for every
// connection, in both directions, and must be fast and safe for concurrent use.
type Admission func(id string) bool

// Dialer opens connections, as a net.Dialer does.
type Dialer = tcp.ContextDialer

// Config is what a host needs.
type Config struct {
	Key        ed25519.PrivateKey // identity
	Listen     []string           // multiaddrs; "/ip4/127.0.0.1/tcp/0" picks a port; none: dial only
	Genesis    string             // genesis hash, 64 hex digits
	Generation func() uint64      // this node's raft generation now; nil: always 0
	Admit      Admission
	// Removed is true for peers that Admit refuses because they have been
	// removed. They may connect, and are told so with [CodeRemoved] on every
	// stream they open; nil: such peers are strangers.
	Removed Admission
	// Refusal is what other peers that Admit refuses are told in the same way,
	// such as the holder of an invitation that has expired; a nil function or
	// answer: such a peer is a stranger.
	Refusal func(id string) *machine.Refusal
	// Serves says which protocols an admitted peer may open; nil: all.
	Serves func(id, proto string) bool
	// Voters lists the current voters, and must be fast and safe for concurrent use. Other peers
	// get smaller budgets, and [Host.Exceeded] spares a quorum. With it, the protocols of a node
	// have the bounds of docs/internals/peers.md; nil: the default bounds, for every peer.
	Voters func() []string
	Logger *slog.Logger // nil: slog.Default

	// Dialer opens every TCP connection to a peer; nil: the system's.
	Dialer Dialer
	// DialTimeout bounds one attempt to connect; 0: 3 s.
	DialTimeout time.Duration
	// CallTimeout bounds a Call whose context has no earlier deadline; 0: 10 s.
	CallTimeout time.Duration

	resolver     network.MultiaddrDNSResolver // for tests; nil: the system's
	now          func() time.Time             // for tests: the clock of cut-offs
	frameTimeout time.Duration                // for tests; 0: the constant
}

// Host is one node's end of the network. Its methods are safe for concurrent use.
type Host struct {
	cfg      Config
	genesis  [32]byte
	process  uint64 // names this run: see copies.go
	log      *slog.Logger
	h        *tcphost.Host
	router   *router
	ctx      context.Context
	stop     context.CancelFunc
	wg       sync.WaitGroup // handlers and queues
	mixed    rate.Sometimes // logs a peer of another release
	metOther atomic.Int64   // when the last one was refused, in Unix milliseconds

	resolver network.MultiaddrDNSResolver
	named    map[string]string // the names that were given to listen on, by what they resolved to
	book     book

	nonVoters *semaphore.Weighted // free bytes of inFlightOfNonVoters

	mu        sync.Mutex
	closed    bool
	cut       map[peer.ID]bool
	penalties penalties
	accounts  map[peer.ID]*account
	idle      map[route][]*Stream // pooled streams for Call
	queues    map[route]*queue
	heard     map[peer.ID]time.Time // last frame of each peer
	processes map[peer.ID]*processes
	told      func(id string) // see HandleRemoved; nil: nobody listens
}

// route is one protocol towards one peer.
type route struct {
	peer  peer.ID
	proto string
}

// New makes a host and begins to listen. A taken port is refused with [CodePortInUse].
func New(cfg Config) (*Host, error) {
	genesis, err := parseGenesis(cfg.Genesis)
	if err != nil {
		return nil, err
	}
	if cfg.Admit == nil {
		return nil, errors.New("p2p: no admission rule")
	}
	if cfg.Generation == nil {
		cfg.Generation = func() uint64 { return 0 }
	}
	if cfg.now == nil {
		cfg.now = time.Now
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	cfg.DialTimeout = orElse(cfg.DialTimeout, 3*time.Second)
	cfg.CallTimeout = orElse(cfg.CallTimeout, 10*time.Second)
	cfg.frameTimeout = orElse(cfg.frameTimeout, frameTimeout)
	h := &Host{mixed: rate.Sometimes{Interval: time.Minute}, cfg: cfg, genesis: genesis, process: newProcess(), log: cfg.Logger.With("part", "p2p"),
		cut: map[peer.ID]bool{}, penalties: penalties{}, idle: map[route][]*Stream{}, queues: map[route]*queue{}, heard: map[peer.ID]time.Time{}, processes: map[peer.ID]*processes{}}
	h.accounts, h.nonVoters = map[peer.ID]*account{}, semaphore.NewWeighted(inFlightOfNonVoters)
	h.book = book{told: map[peer.ID][]multiaddr.Multiaddr{}, records: map[peer.ID]signedRecord{}, found: map[string]sighting{}}
	if h.resolver = cfg.resolver; h.resolver == nil {
		h.resolver = swarm.ResolverFromMaDNS{Resolver: madns.DefaultResolver}
	}
	h.ctx, h.stop = context.WithCancel(context.Background())
	h.router = newRouter(h)
	if h.h, err = h.listen(); err != nil {
		h.stop()
		return nil, err
	}
	h.h.Network().Notify(&network.NotifyBundle{DisconnectedF: func(_ network.Network, c network.Conn) { h.dropIdle(c.RemotePeer()) }})
	return h, nil
}

func orElse(d, standard time.Duration) time.Duration {
	if d == 0 {
		return standard
	}
	return d
}

func (h *Host) listen() (*tcphost.Host, error) {
	key, err := crypto.UnmarshalEd25519PrivateKey(h.cfg.Key)
	if err != nil {
		return nil, fmt.Errorf("p2p identity: %w", err)
	}
	var addrs []multiaddr.Multiaddr
	for _, s := range h.cfg.Listen {
		a, err := listenAddr(s)
		if err != nil {
			return nil, err
		}
		addrs = append(addrs, a)
	}
	limits, err := h.resources()
	if err != nil {
		return nil, err
	}
	conns, err := connmgr.NewConnManager(256, 512)
	if err != nil {
		return nil, errors.Join(err, limits.Close())
	}
	made, err := tcphost.New(tcphost.Config{
		Key:       key,
		UserAgent: "deliberd",
		Muxer:     muxer(h.largestAllowance()),
		Gater:     gater{h},
		Conns:     conns,
		Resources: limits,
		Dialer:    h.cfg.Dialer,
		TCP:       []tcp.Option{tcp.WithConnectionTimeout(h.cfg.DialTimeout)},
		Swarm: []swarm.Option{
			swarm.WithMultiaddrResolver(h.resolver),
			swarm.WithDialTimeout(h.cfg.DialTimeout),
			swarm.WithDialTimeoutLocal(h.cfg.DialTimeout),
			// This detector counts for the whole host, so one dead peer would stop dials to all.
			swarm.WithIPv6BlackHoleSuccessCounter(nil),
		},
	})
	if err != nil {
		return nil, errors.Join(err, conns.Close(), limits.Close())
	}
	if h.named, err = listenOn(made.Network(), addrs); err != nil {
		return nil, errors.Join(listenError(h.cfg.Listen, err), made.Close())
	}
	return made, nil
}

// listenOn fails only if it can listen on none of the addresses. named has those that were given
// as names, with their actual ports, by what they resolved to.
func listenOn(n network.Network, addrs []multiaddr.Multiaddr) (named map[string]string, err error) {
	named = map[string]string{}
	for _, a := range addrs {
		before := n.ListenAddresses()
		err = errors.Join(err, n.Listen(a))
		for _, bound := range n.ListenAddresses() {
			if madns.Matches(a) && !multiaddr.Contains(before, bound) {
				named[bound.String()] = a[0].String() + bound[len(bound)-1].String()
			}
		}
	}
	if len(n.ListenAddresses()) > 0 {
		return named, nil
	}
	return nil, err
}

// ID is this host's peer id.
func (h *Host) ID() string { return h.h.ID().String() }

// Addrs are the multiaddrs this host listens on, without its peer id. A name stays a name.
func (h *Host) Addrs() []string {
	var out []string
	for _, a := range h.h.Addrs() {
		if !isCircuit(a) {
			out = append(out, cmp.Or(h.named[a.String()], a.String()))
		}
	}
	return out
}

// SetAddrs replaces the addresses that it was given for a peer; those that [Host.Discover]
// has found stay. Addresses are multiaddrs; a /p2p suffix naming the peer is accepted.
func (h *Host) SetAddrs(id string, addrs []string) error {
	p, err := parsePeer(id)
	if err != nil {
		return err
	}
	var out []multiaddr.Multiaddr
	for _, s := range addrs {
		a, err := multiaddr.NewMultiaddr(s)
		if err != nil {
			return machine.Refuse(CodeBadAddress, "write it like /ip4/10.0.0.1/tcp/7701", "not a multiaddr: %q", s)
		}
		bare, named := peer.SplitAddr(a)
		if named != "" && named != p {
			return machine.Refuse(CodeBadAddress, "", "the address %q names another peer than %s", s, id)
		}
		if bare != nil {
			out = append(out, bare)
		}
	}
	h.book.mu.Lock()
	defer h.book.mu.Unlock()
	h.book.told[p] = out
	h.publish(p)
	return nil
}

// Protect keeps connections to a peer when the host has too many.
func (h *Host) Protect(id string) {
	if p, err := parsePeer(id); err == nil {
		h.h.ConnManager().Protect(p, "member")
	}
}

// farewell is how long a refused peer may stay connected: long enough to be
// told why.
const farewell = 5 * time.Second

// Refresh asks Admission again about everybody connected and disconnects
// those it no longer admits; peers that have just called and may hear why they
// are refused stay for a moment. Call it when membership has changed, and now and then.
func (h *Host) Refresh() {
	for _, p := range h.h.Network().Peers() {
		if h.admitted(p) {
			continue
		}
		h.h.ConnManager().Unprotect(p, "member")
		if h.refusal(p) == nil || h.connectedFor(p) > farewell {
			h.disconnect(p)
		}
	}
}

// connectedFor is the age of the oldest connection to a peer.
func (h *Host) connectedFor(p peer.ID) (age time.Duration) {
	for _, c := range h.h.Network().ConnsToPeer(p) {
		age = max(age, time.Since(c.Stat().Opened))
	}
	return age
}

// HandleRemoved has f hear, each time, of a peer that refuses this node with
// [CodeRemoved]. That is one peer's word.
func (h *Host) HandleRemoved(f func(peer string)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.told = f
}

func (h *Host) tellRemoved(id string) {
	h.mu.Lock()
	f := h.told
	h.mu.Unlock()
	if f != nil {
		f(id)
	}
}

// Connected lists the peers this host has a connection to.
func (h *Host) Connected() []string {
	var out []string
	for _, p := range h.h.Network().Peers() {
		out = append(out, peerText(p))
	}
	return out
}

// Cut makes this host and a peer unable to talk, as a broken network would;
// for tests.
func (h *Host) Cut(id string) { h.setCut(id, true) }

// Heal ends Cut.
func (h *Host) Heal(id string) { h.setCut(id, false) }

func (h *Host) setCut(id string, cut bool) {
	p, err := parsePeer(id)
	if err != nil {
		return
	}
	h.mu.Lock()
	if cut {
		h.cut[p] = true
	} else {
		delete(h.cut, p)
	}
	h.mu.Unlock()
	if cut {
		h.disconnect(p)
	}
	h.forgive(p)
}

func (h *Host) disconnect(p peer.ID) {
	if err := h.h.Network().ClosePeer(p); err != nil {
		h.log.Debug("close connection", "peer", p, "err", err)
	}
	h.dropIdle(p)
}

// forgive forgets failed dials: libp2p's own backoff grows to five minutes.
func (h *Host) forgive(p peer.ID) {
	if s, ok := h.h.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(p)
	}
}

// Close ends all streams and connections and waits for handlers to return.
func (h *Host) Close() error {
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return nil
	}
	h.closed = true
	h.mu.Unlock()
	h.stop()
	err := h.h.Close()
	h.wg.Wait()
	return err
}
