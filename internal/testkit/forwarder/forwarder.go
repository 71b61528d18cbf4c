// Package forwarder is a TCP forwarder with the faults of NATs and proxies.
package forwarder

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// Forwarder passes connections on. Set its fields before [Forwarder.Serve].
type Forwarder struct {
	Dial func() (net.Conn, error)
	Idle time.Duration // after which a connection without traffic is closed; 0: never
	Pace time.Duration // the pause after each KiB

	era      atomic.Int32
	ignored  atomic.Int32
	accepted atomic.Int32
}

// Forget makes the open connections silent without closing them. New ones work.
func (f *Forwarder) Forget() { f.era.Add(1) }

// IgnoreNext makes the next connection silent from its start.
func (f *Forwarder) IgnoreNext() { f.ignored.Store(f.accepted.Load() + 1) }

// Accepted counts the connections so far.
func (f *Forwarder) Accepted() int { return int(f.accepted.Load()) }

// Serve forwards until ctx ends, and then closes the listener and all connections.
func (f *Forwarder) Serve(ctx context.Context, l net.Listener) {
	var open sync.WaitGroup
	defer open.Wait()
	closeAfter(ctx, l)
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		if closeAfter(ctx, client); f.accepted.Add(1) != f.ignored.Load() {
			open.Go(func() { f.forward(ctx, client) })
		}
	}
}

func closeAfter(ctx context.Context, c io.Closer) {
	context.AfterFunc(ctx, func() { _ = c.Close() }) // it may be closed already
}

func (f *Forwarder) forward(ctx context.Context, client net.Conn) {
	era := f.era.Load()
	ctx, end := context.WithCancel(ctx)
	defer end()
	closeAfter(ctx, client)
	server, err := f.Dial()
	if err != nil {
		return
	}
	closeAfter(ctx, server)
	pass := func(from, to net.Conn) {
		for buffer := make([]byte, 1024); ; time.Sleep(f.Pace) {
			if f.Idle > 0 {
				_ = client.SetReadDeadline(time.Now().Add(f.Idle)) // fails only on a closed connection
			}
			n, err := from.Read(buffer)
			if f.era.Load() != era {
				return
			}
			if _, failed := to.Write(buffer[:n]); failed != nil || err != nil {
				end()
				return
			}
		}
	}
	var both sync.WaitGroup
	both.Go(func() { pass(client, server) })
	both.Go(func() { pass(server, client) })
	both.Wait()
	<-ctx.Done()
}
