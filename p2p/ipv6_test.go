package p2p

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
)

// countingDialer opens no connection. It counts the dials to one host.
type countingDialer struct {
	host  string
	dials atomic.Int32
}

func (d *countingDialer) DialContext(_ context.Context, _, address string) (net.Conn, error) {
	if strings.HasPrefix(address, "["+d.host+"]") {
		d.dials.Add(1)
	}
	return nil, errors.New("no route")
}

func TestADeadPeerOnPublicIPv6DoesNotStopDialsToOthers(t *testing.T) {
	t.Parallel()
	dialer := &countingDialer{host: "3fff::2"} // a documentation range that libp2p takes for public
	a := newPeer(t, func(c *Config) { c.Dialer = dialer })
	call := func(to *endpoint, host string) {
		a.rules.set(to.ID(), true)
		if err := a.SetAddrs(to.ID(), []string{"/ip6/" + host + "/tcp/7701"}); err != nil { // also clears the backoff
			t.Fatal(err)
		}
		if _, err := a.Call(t.Context(), to.ID(), Forward, nil); code(err) != CodeUnreachable {
			t.Fatal(err)
		}
	}
	dead, other := newPeer(t, nil), newPeer(t, nil)
	for range 110 {
		call(dead, "3fff::1")
	}
	if call(other, dialer.host); dialer.dials.Load() == 0 {
		t.Error("the other peer was not dialed")
	}
}
