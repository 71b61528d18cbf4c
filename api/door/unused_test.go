package door

import (
	"net"
	"net/http"
	"testing"
)

type closable struct {
	net.Conn
	closed bool
}

func (c *closable) Close() error { c.closed = true; return nil }

func TestStoppingClosesOnlyConnectionsWithoutARequest(t *testing.T) {
	t.Parallel()
	open, unused, active := newConnections(4), &closable{}, &closable{}
	open.watch(unused, http.StateNew)
	open.watch(active, http.StateNew)
	open.watch(active, http.StateActive)
	if open.closeUnused(); !unused.closed || active.closed {
		t.Errorf("closed: the unused one %t, the active one %t", unused.closed, active.closed)
	}
}
