package bench

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// delayer dials TCP connections on which every byte arrives late, in both directions.
// A proxy in front of each node would not do: libp2p tells its peers where it really listens.
type delayer struct {
	delay  time.Duration
	dialed sync.Map // the addresses reached, host:port
}

func (d *delayer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	socket, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	near, far, err := socketPair()
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	d.join(far, socket, address)
	return near, nil
}

// proxy delays the connections of a system that takes no dialer, and dials only the addresses that it is given.
func (d *delayer) proxy(ctx context.Context, address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", loopback)
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
			if err != nil {
				_ = caller.Close() // the caller dials again
				continue
			}
			d.join(caller, socket, address)
		}
	}()
	return listener, nil
}

// join forwards between a caller and the socket that was dialed for it.
func (d *delayer) join(caller, socket net.Conn, address string) {
	d.dialed.Store(address, true)
	go d.forward(socket, caller)
	go d.forward(caller, socket)
}

func (d *delayer) reached(address string) bool {
	_, ok := d.dialed.Load(address)
	return ok
}

// forward copies until from ends, and then closes to. It reads on while earlier
// bytes wait, so that delays do not add up.
func (d *delayer) forward(to, from net.Conn) {
	type chunk struct {
		data []byte
		due  time.Time
	}
	queue := make(chan chunk, 1024)
	go func() {
		defer close(queue)
		for buffer := make([]byte, 32<<10); ; {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			queue <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(d.delay)}
		}
	}()
	defer to.Close()
	for c := range queue {
		time.Sleep(time.Until(c.due))
		_, _ = to.Write(c.data) // if to is broken, the other direction closes from
	}
}

// socketPair is net.Pipe made of TCP sockets, on which libp2p wants to set options.
func socketPair() (near, far net.Conn, err error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer listener.Close()
	if near, err = net.Dial("tcp", listener.Addr().String()); err != nil {
		return nil, nil, err
	}
	for {
		if far, err = listener.Accept(); err != nil {
			return nil, nil, errors.Join(err, near.Close())
		}
		if far.RemoteAddr().String() == near.LocalAddr().String() {
			return near, far, nil
		}
		_ = far.Close() // another program's
	}
}
