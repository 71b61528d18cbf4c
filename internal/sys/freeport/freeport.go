// Package freeport finds loopback ports for nodes that are killed and come back. They
// lie below those that systems give to outgoing connections.
package freeport

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"time"
)

// Reserve finds a TCP port that is the caller's own until it closes the reservation,
// also while nobody listens: the UDP port of the same number is held, and other callers,
// in any process, look there first.
func Reserve() (port int, reservation io.Closer, err error) {
	for range 1000 {
		port = 10000 + rand.IntN(22000)
		if reservation, err = hold(port); err == nil {
			return port, reservation, nil
		}
	}
	return 0, nil, fmt.Errorf("no free port: %w", err)
}

// hold reserves one port, if nobody has reserved it or listens on it.
func hold(port int) (io.Closer, error) {
	addr := fmt.Sprintf("127.0.0.1:%d", port)
	reservation, err := net.ListenPacket("udp", addr)
	if err != nil {
		return nil, err
	}
	// To try listening would not do: a child process that starts just then keeps the
	// socket open for a moment after it is closed here.
	if conn, err := net.DialTimeout("tcp", addr, 250*time.Millisecond); err == nil {
		_, _ = conn.Close(), reservation.Close() // neither was used
		return nil, fmt.Errorf("%s is in use", addr)
	}
	return reservation, nil
}

// Find reserves a port until a test ends.
func Find(t interface {
	Fatal(...any)
	Cleanup(func())
}) int {
	port, reservation, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = reservation.Close() })
	return port
}
