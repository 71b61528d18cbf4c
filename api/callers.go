package api

import (
	"hash/maphash"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
)

// Callers bounds how often strangers may try something, by the address that they
// call from; in IPv6 by its network of 64 bits. It takes the same memory however
// many there are, so that a few share a count by chance.
type Callers struct {
	mu   sync.Mutex
	seed maphash.Seed
	used [1 << 14]machine.Usage
}

// NewCallers counts from now on.
func NewCallers() *Callers { return &Callers{seed: maphash.MakeSeed()} }

// Charge counts one attempt of a kind that one address may make perHour times; an
// hour's worth can be made at once. Beyond it refuses with over_quota and says in
// data.wait_ms when to try again. Attempts of different kinds add up.
func (c *Callers) Charge(r *http.Request, perHour int64) error {
	at := maphash.Comparable(c.seed, callerOf(r)) % uint64(len(c.used))
	c.mu.Lock()
	defer c.mu.Unlock()
	wait := c.used[at].Charge(machine.Quota{Actions: perHour, Bytes: 1}, 0, SteadyNow())
	if wait == 0 {
		return nil
	}
	return machine.Refuse(machine.CodeOverQuota, "try again after data.wait_ms", "there were too many attempts from this address").With("wait_ms", wait)
}

var started = time.Now()

// SteadyNow is the time for rate limits that a node keeps to itself. It does not jump when the clock is set.
func SteadyNow() machine.Stamp { return machine.Stamp(started.Add(time.Since(started)).UnixMilli()) }

// callerOf is the network that a request comes from; without an address all are one.
func callerOf(r *http.Request) netip.Prefix {
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	addr, bits := from.Addr().Unmap().WithZone(""), 64
	if addr.Is4() {
		bits = 32
	}
	network, _ := addr.Prefix(bits)
	return network
}
