// Package network is a switch in user space that can treat packets badly. It needs
// neither netem nor a firewall, counts what it does, and draws its chances from a seed.
package network

import (
	"io"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// Rule says what happens to the packets on some links. Rules add up.
type Rule struct {
	Links func(from, to int) bool // by port

	Loss      float64       // share of packets that are dropped; 1 cuts the link
	Duplicate float64       // share that arrives twice
	Reorder   float64       // share that is held back while later ones pass
	Reset     float64       // share of TCP segments that are answered by a reset instead
	Delay     time.Duration // of every packet
	Jitter    time.Duration // at most so much more, in the order sent
	Rate      int           // bytes a second on each link; 0: no limit

	// Redirect, if not 0, is the port that gets the packets instead. Its host must have the same address.
	Redirect int

	hits int
}

const (
	heldBack = 20 * time.Millisecond // a reordered packet
	backlog  = 512                   // packets that wait on one link; more are dropped
)

// Switch forwards IPv4 packets between its ports, 1 to 254.
type Switch struct {
	running sync.WaitGroup

	mu     sync.Mutex
	random *rand.Rand
	ports  map[int]io.ReadWriteCloser
	rules  []*Rule
	links  map[[2]int]*link
}

// link holds the packets that wait in one direction between two ports.
type link struct {
	queue []waiting
	busy  time.Time // until then a limited rate is used up
}

type waiting struct {
	packet []byte
	due    time.Time
}

// NewSwitch makes a switch without ports.
func NewSwitch(seed uint64) *Switch {
	return &Switch{random: rand.New(rand.NewPCG(seed, 0)), ports: map[int]io.ReadWriteCloser{}, links: map[[2]int]*link{}}
}

// Address is that of the host at a port.
func Address(port int) netip.Addr { return netip.AddrFrom4([4]byte{10, 77, 0, byte(port)}) }

// Attach connects a host. Each read and write of wire is one packet, and writes do not block.
func (s *Switch) Attach(port int, wire io.ReadWriteCloser) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ports[port] = wire
	s.running.Go(func() {
		for buffer := make([]byte, 1<<16); ; {
			n, err := wire.Read(buffer)
			if err != nil {
				return
			}
			s.forward(port, buffer[:n])
		}
	})
}

// Close closes all wires.
func (s *Switch) Close() {
	s.mu.Lock()
	for _, wire := range s.ports {
		_ = wire.Close() // nothing on it needs to arrive
	}
	clear(s.ports)
	s.mu.Unlock()
	s.running.Wait()
}

// Impose puts a rule in force until lift is called, which says how many packets it has affected.
func (s *Switch) Impose(r Rule) (lift func() int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rules = append(s.rules, &r)
	return func() int {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.rules = slices.DeleteFunc(s.rules, func(other *Rule) bool { return other == &r })
		return r.hits
	}
}

func (s *Switch) forward(from int, packet []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	to := destination(packet)
	for _, r := range s.rules {
		if r.Redirect != 0 && r.Links(from, to) {
			to = r.Redirect
		}
	}
	if s.ports[to] == nil {
		return
	}
	l := s.links[[2]int{from, to}]
	if l == nil {
		l = &link{}
		s.links[[2]int{from, to}] = l
	}
	if len(l.queue) >= backlog {
		return
	}
	copies, reordered, delay := 1, false, time.Duration(0)
	for _, r := range s.rules {
		if !r.Links(from, to) {
			continue
		}
		if s.hits(r, r.Loss) {
			return
		}
		if resettable(packet) && s.hits(r, r.Reset) {
			s.deliver(from, resetFor(packet))
			return
		}
		if s.hits(r, r.Duplicate) {
			copies++
		}
		reordered = s.hits(r, r.Reorder) || reordered
		delay += s.delay(r, l, len(packet))
	}
	for range copies {
		if reordered {
			s.send(&link{}, to, packet, delay+heldBack)
		} else {
			s.send(l, to, packet, delay)
		}
	}
}

func (s *Switch) hits(r *Rule, share float64) bool {
	hit := share > 0 && s.random.Float64() < share
	if hit {
		r.hits++
	}
	return hit
}

func (s *Switch) delay(r *Rule, l *link, bytes int) time.Duration {
	d := r.Delay + time.Duration(s.random.Int64N(int64(r.Jitter)+1))
	if r.Rate > 0 {
		sending := max(time.Until(l.busy), 0) + time.Duration(bytes)*time.Second/time.Duration(r.Rate)
		l.busy, d = time.Now().Add(sending), d+sending
	}
	if d > 0 {
		r.hits++
	}
	return d
}

// send delivers a packet after a delay, and behind those that wait on its link.
func (s *Switch) send(l *link, to int, packet []byte, delay time.Duration) {
	if delay == 0 && len(l.queue) == 0 {
		s.deliver(to, packet)
		return
	}
	if l.queue = append(l.queue, waiting{slices.Clone(packet), time.Now().Add(delay)}); len(l.queue) == 1 {
		s.running.Go(func() { s.drain(l, to) })
	}
}

func (s *Switch) drain(l *link, to int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for ; len(l.queue) > 0 && s.ports[to] != nil; l.queue = l.queue[1:] {
		next := l.queue[0]
		s.mu.Unlock()
		time.Sleep(time.Until(next.due))
		s.mu.Lock()
		s.deliver(to, next.packet)
	}
}

func (s *Switch) deliver(to int, packet []byte) {
	if wire := s.ports[to]; wire != nil {
		_, _ = wire.Write(packet) // a network may lose it
	}
}
