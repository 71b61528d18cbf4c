package harness

// A node's ports stay reserved while it is down, so that no other test takes them before it restarts.

import (
	"fmt"

	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// Addresses are where a node listens, on loopback.
type Addresses struct {
	HTTP     string // host:port of the HTTP API
	URL      string // of the HTTP API
	PeerPort int
	Listen   string // the multiaddress of PeerPort
}

// Reserve finds the addresses for a node, and passes the functions that release them to cleanup.
func Reserve(cleanup func(release func())) (Addresses, error) {
	var ports [2]int
	for i := range ports {
		port, reservation, err := freeport.Reserve()
		if err != nil {
			return Addresses{}, err
		}
		cleanup(func() { _ = reservation.Close() }) // nothing was written to it
		ports[i] = port
	}
	http, listen := fmt.Sprint("127.0.0.1:", ports[0]), fmt.Sprint("/ip4/127.0.0.1/tcp/", ports[1])
	return Addresses{HTTP: http, URL: "http://" + http, PeerPort: ports[1], Listen: listen}, nil
}

// Flags returns the flags that give a node these addresses.
func (a Addresses) Flags() []string { return []string{"--listen", a.Listen, "--http", a.HTTP} }
