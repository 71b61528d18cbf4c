package tcphost

import (
	"maps"
	"net/netip"
	"sync"
	"syscall"
	"time"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

const (
	smallMSS   = 536 // TCP's default maximum segment size, which every path carries
	clampedFor = 10 * time.Minute
)

// clamps holds the IP addresses that are dialed with smallMSS.
type clamps struct {
	mu    sync.Mutex
	until map[netip.Addr]time.Time
}

// ClampMSS makes the connections that the host dials to an IP address in the next ten minutes use small
// packets in both directions. That gets through a path which drops large packets without reporting it
// (a path MTU black hole). It has no effect with [Config].Dialer, or on Windows.
func (h *Host) ClampMSS(remote multiaddr.Multiaddr) {
	ip, err := manet.ToIP(remote)
	if err != nil {
		return
	}
	addr, _ := netip.AddrFromSlice(ip)
	h.clamps.mu.Lock()
	defer h.clamps.mu.Unlock()
	maps.DeleteFunc(h.clamps.until, func(_ netip.Addr, until time.Time) bool { return time.Now().After(until) })
	h.clamps.until[addr.Unmap()] = time.Now().Add(clampedFor)
}

// control is the Control function of a net.Dialer.
func (c *clamps) control(_, address string, socket syscall.RawConn) error {
	to, _ := netip.ParseAddrPort(address) // the dialer has resolved it
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().After(c.until[to.Addr()]) {
		return nil
	}
	return socket.Control(func(fd uintptr) { setMSS(fd, smallMSS) })
}
