package door

import (
	"container/list"
	"context"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/limits"
)

// limitedConnections bounds the open connections by the process's file descriptor limit,
// and logs once a minute that the bound is reached.
func limitedConnections(log *slog.Logger) *connections {
	limit := limits.Current()
	c := newConnections(limits.Connections(limit))
	sometimes := rate.Sometimes{Interval: time.Minute}
	c.full = func() {
		sometimes.Do(func() {
			log.Warn("too many HTTP connections: closing the oldest", "connections", c.max, "descriptor_limit", limit)
		})
	}
	return c
}

// connections closes the oldest connection over which no member has spoken
// when there are too many, and a member's only when there is no other: whoever
// opens connections to hold them shuts nobody out.
type connections struct {
	mu       sync.Mutex
	max      int
	full     func() // called before a connection is closed for a new one
	open     map[net.Conn]*list.Element
	unproven list.List // of net.Conn, the oldest first
	members  list.List
	unused   map[net.Conn]bool // no request has begun on them
}

func newConnections(max int) *connections {
	return &connections{max: max, full: func() {}, open: map[net.Conn]*list.Element{}, unused: map[net.Conn]bool{}}
}

// watch is the server's ConnState.
func (c *connections) watch(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch state {
	case http.StateNew:
		if len(c.open) >= c.max {
			c.full()
			c.closeOldest()
		}
		c.open[conn] = c.unproven.PushBack(conn)
		c.unused[conn] = true
	case http.StateActive:
		delete(c.unused, conn)
	case http.StateClosed, http.StateHijacked:
		c.forget(conn)
	}
}

// closeUnused closes the connections that clients have opened in advance. A server
// that shuts down would wait five seconds for their first request.
func (c *connections) closeUnused() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for conn := range c.unused {
		c.forget(conn)
		_ = conn.Close() // the server notices
	}
}

func (c *connections) closeOldest() {
	e := c.unproven.Front()
	if e == nil {
		e = c.members.Front()
	}
	conn := e.Value.(net.Conn)
	c.forget(conn)
	_ = conn.Close() // the server notices
}

func (c *connections) forget(conn net.Conn) {
	if e := c.open[conn]; e != nil {
		c.unproven.Remove(e) // each does nothing to the other's
		c.members.Remove(e)
		delete(c.open, conn)
		delete(c.unused, conn)
	}
}

// context is the server's ConnContext.
func (c *connections) context(ctx context.Context, conn net.Conn) context.Context {
	return api.WithConnection(ctx, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if _, open := c.open[conn]; open {
			c.forget(conn)
			c.open[conn] = c.members.PushBack(conn)
		}
	})
}
