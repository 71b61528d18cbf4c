package tcphost

import (
	"context"
	"net"
	"sync/atomic"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
)

// Traffic counts the bytes of a connection. It counts below Noise, because Noise delivers only
// whole messages of up to 64 KiB, and a slow link would look silent between two of them.
type Traffic struct{ Received, Sent atomic.Int64 }

// TrafficOf returns the counters of a connection of a [Host].
func TrafficOf(c network.Conn) (t *Traffic) {
	c.As(&t)
	return t
}

type meteredConn struct {
	net.Conn
	traffic *Traffic
}

func (c meteredConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.traffic.Received.Add(int64(n))
	return n, err
}

func (c meteredConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.traffic.Sent.Add(int64(n))
	return n, err
}

// meteredSecurity gives each connection its counters, and passes them on to [meteredMuxer].
type meteredSecurity struct{ sec.SecureTransport }

type securedConn struct {
	sec.SecureConn
	traffic *Traffic
}

// SecureInbound implements [sec.SecureTransport].
func (s meteredSecurity) SecureInbound(ctx context.Context, c net.Conn, p peer.ID) (sec.SecureConn, error) {
	traffic := new(Traffic)
	secured, err := s.SecureTransport.SecureInbound(ctx, meteredConn{c, traffic}, p)
	return securedConn{secured, traffic}, err
}

// SecureOutbound implements [sec.SecureTransport].
func (s meteredSecurity) SecureOutbound(ctx context.Context, c net.Conn, p peer.ID) (sec.SecureConn, error) {
	traffic := new(Traffic)
	secured, err := s.SecureTransport.SecureOutbound(ctx, meteredConn{c, traffic}, p)
	return securedConn{secured, traffic}, err
}

type meteredMuxer struct{ network.Multiplexer }

// NewConn implements [network.Multiplexer].
func (m meteredMuxer) NewConn(c net.Conn, isServer bool, scope network.PeerScope) (network.MuxedConn, error) {
	muxed, err := m.Multiplexer.NewConn(c, isServer, scope)
	if err != nil {
		return nil, err
	}
	return muxedConn{muxed, c.(securedConn).traffic}, nil
}

type muxedConn struct {
	network.MuxedConn
	traffic *Traffic
}

// As implements [network.MuxedConn].
func (c muxedConn) As(target any) bool {
	if t, ok := target.(**Traffic); ok {
		*t = c.traffic
		return true
	}
	return c.MuxedConn.As(target)
}
