// Package memnet is a TCP network in memory, whose waits let the time of testing/synctest pass.
// Hosts are IP addresses. The links between them can be slow or broken in each direction, and a
// host can lose its power. Nothing is lost or reordered within a connection, as with TCP.
package memnet

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"syscall"
	"time"
)

// Network is a set of hosts. Its methods are safe for concurrent use.
type Network struct {
	mu        sync.Mutex // guards all that belongs to the network
	delay     func(from, to netip.Addr, bytes int) time.Duration
	listeners map[netip.AddrPort]*listener
	conns     map[*conn]bool
	broken    map[link]int // how many calls of Break are in force
	off       map[netip.Addr]bool
	boots     map[netip.Addr]int // how often each host has lost its power
	lastPort  uint16
}

type link struct{ from, to netip.Addr }

// New returns a network without delays.
func New() *Network {
	return &Network{
		delay:     func(_, _ netip.Addr, _ int) time.Duration { return 0 },
		listeners: map[netip.AddrPort]*listener{},
		conns:     map[*conn]bool{},
		broken:    map[link]int{},
		off:       map[netip.Addr]bool{},
		boots:     map[netip.Addr]int{},
	}
}

// SetDelay has f decide how long each write takes to arrive. f is called by one goroutine at a
// time, and must not call the network.
func (n *Network) SetDelay(f func(from, to netip.Addr, bytes int) time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delay = f
}

// Break holds back all that one host sends to another, until mend is called.
func (n *Network) Break(from, to netip.Addr) (mend func()) {
	count := func(by int) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.broken[link{from, to}] += by
		for c := range n.conns {
			c.notify()
		}
	}
	count(1)
	return func() { count(-1) }
}

// PowerOff ends a host's listeners, connections and dialers without a word to its peers.
func (n *Network) PowerOff(host netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.off[host] = true
	n.boots[host]++
	for at, l := range n.listeners {
		if at.Addr() == host {
			l.close()
		}
	}
	for c := range n.conns {
		if c.local.Addr() == host {
			c.lost = true
			c.end(net.ErrClosed)
		}
	}
}

// PowerOn lets a host be reached again. It resets the connections that its peers still have.
func (n *Network) PowerOn(host netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.off, host)
	for c := range n.conns {
		if c.remote.Addr() == host && c.peer.lost {
			c.end(syscall.ECONNRESET)
		}
	}
}

// The ports that the network chooses.
const firstPort, ports = 32768, 28000

func (n *Network) freePort(host netip.Addr) netip.AddrPort {
	n.lastPort = (n.lastPort + 1) % ports
	return netip.AddrPortFrom(host, firstPort+n.lastPort)
}

// Listen is [net.Listen] for an IP address and a port, which may be 0.
func (n *Network) Listen(address string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if at.Port() == 0 {
		at = n.freePort(at.Addr())
	}
	if n.listeners[at] != nil {
		return nil, syscall.EADDRINUSE
	}
	l := &listener{net: n, at: at, backlog: make(chan *conn, maxBacklog), closed: make(chan struct{})}
	n.listeners[at] = l
	return l, nil
}

// DialContext connects from 127.0.0.1.
func (n *Network) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	return n.From(netip.AddrFrom4([4]byte{127, 0, 0, 1})).DialContext(ctx, network, address)
}

// Dialer connects from one host, until that loses its power.
type Dialer struct {
	net  *Network
	host netip.Addr
	boot int
}

// From returns a host's dialer.
func (n *Network) From(host netip.Addr) Dialer {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Dialer{n, host, n.boots[host]}
}

// retransmit is the pause before a connection request that got no response is repeated.
const retransmit = time.Second

// DialContext is [net.Dialer.DialContext].
func (d Dialer) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	for {
		if c, err := d.connect(to); c != nil || err != nil {
			return c, err
		}
		select {
		case <-time.After(retransmit):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// connect returns neither a connection nor an error if the other host cannot respond.
func (d Dialer) connect(to netip.AddrPort) (net.Conn, error) {
	n := d.net
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[to]
	switch {
	case n.boots[d.host] != d.boot:
		return nil, syscall.ENETDOWN
	case n.off[to.Addr()] || n.broken[link{d.host, to.Addr()}] > 0 || n.broken[link{to.Addr(), d.host}] > 0:
		return nil, nil
	case l == nil || len(l.backlog) == maxBacklog:
		return nil, syscall.ECONNREFUSED
	}
	from := n.freePort(d.host)
	near, far := n.newConn(from, to), n.newConn(to, from)
	near.peer, far.peer = far, near
	l.backlog <- far
	return near, nil
}

const maxBacklog = 1024

type listener struct {
	net     *Network
	at      netip.AddrPort
	backlog chan *conn
	closed  chan struct{}
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.backlog:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

func (l *listener) Close() error {
	l.net.mu.Lock()
	defer l.net.mu.Unlock()
	l.close()
	return nil
}

// close resets the connections that were not accepted. The caller holds the network's lock.
func (l *listener) close() {
	if l.net.listeners[l.at] != l {
		return
	}
	delete(l.net.listeners, l.at)
	close(l.closed)
	for {
		select {
		case c := <-l.backlog:
			c.end(net.ErrClosed)
			c.peer.end(syscall.ECONNRESET)
		default:
			return
		}
	}
}
