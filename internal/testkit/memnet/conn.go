package memnet

import (
	"bytes"
	"io"
	"net"
	"net/netip"
	"os"
	"time"
)

// conn is one end of a connection. Writes never wait: the protocols above have windows of their own.
// One goroutine at a time may read.
type conn struct {
	net           *Network
	local, remote netip.AddrPort
	peer          *conn
	changed       chan struct{} // wakes the reader

	incoming []segment
	readBy   time.Time
	ended    error // what every call returns
	lost     bool  // in a power cut
}

// segment is one write. Without data it is the end of the stream.
type segment struct {
	data    []byte
	arrives time.Time
}

func (n *Network) newConn(local, remote netip.AddrPort) *conn {
	c := &conn{net: n, local: local, remote: remote, changed: make(chan struct{}, 1)}
	n.conns[c] = true
	return c
}

func (c *conn) notify() {
	select {
	case c.changed <- struct{}{}:
	default:
	}
}

// end fails all later calls. The caller holds the network's lock.
func (c *conn) end(why error) {
	c.ended, c.incoming = why, nil
	delete(c.net.conns, c)
	c.notify()
}

func (c *conn) Read(b []byte) (int, error) {
	for len(b) > 0 {
		n, next, err := c.take(b)
		if n > 0 || err != nil {
			return n, err
		}
		var due <-chan time.Time
		if !next.IsZero() {
			due = time.After(time.Until(next))
		}
		select {
		case <-due:
		case <-c.changed:
		}
	}
	return 0, nil
}

// take reads what has arrived. Otherwise next is when that may change by itself, or zero.
func (c *conn) take(b []byte) (n int, next time.Time, err error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	now := time.Now()
	switch {
	case c.ended != nil:
		return 0, next, c.ended
	case !c.readBy.IsZero() && !now.Before(c.readBy):
		return 0, next, os.ErrDeadlineExceeded
	case len(c.incoming) == 0 || c.net.broken[link{c.remote.Addr(), c.local.Addr()}] > 0:
		return 0, c.readBy, nil
	}
	first := &c.incoming[0]
	switch {
	case first.arrives.After(now) && !c.readBy.IsZero() && c.readBy.Before(first.arrives):
		return 0, c.readBy, nil
	case first.arrives.After(now):
		return 0, first.arrives, nil
	case first.data == nil:
		return 0, next, io.EOF
	}
	n = copy(b, first.data)
	if first.data = first.data[n:]; len(first.data) == 0 {
		*first, c.incoming = segment{}, c.incoming[1:]
	}
	return n, next, nil
}

func (c *conn) Write(b []byte) (int, error) {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.ended != nil {
		return 0, c.ended
	}
	if len(b) > 0 {
		c.send(bytes.Clone(b))
	}
	return len(b), nil
}

// send queues a segment at the other end. The caller holds the network's lock.
func (c *conn) send(data []byte) {
	if to := c.peer; to.ended == nil {
		delay := c.net.delay(c.local.Addr(), c.remote.Addr(), len(data))
		if to.incoming = append(to.incoming, segment{data, time.Now().Add(delay)}); len(to.incoming) == 1 {
			to.notify()
		}
	}
}

func (c *conn) Close() error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	if c.ended == nil {
		c.send(nil)
		c.end(net.ErrClosed)
	}
	return nil
}

func (c *conn) LocalAddr() net.Addr              { return net.TCPAddrFromAddrPort(c.local) }
func (c *conn) RemoteAddr() net.Addr             { return net.TCPAddrFromAddrPort(c.remote) }
func (c *conn) SetDeadline(t time.Time) error    { return c.SetReadDeadline(t) }
func (c *conn) SetWriteDeadline(time.Time) error { return nil }

func (c *conn) SetReadDeadline(t time.Time) error {
	c.net.mu.Lock()
	defer c.net.mu.Unlock()
	c.readBy = t
	c.notify()
	return nil
}
