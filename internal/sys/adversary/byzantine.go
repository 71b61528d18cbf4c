//go:build byzantine

// Package adversary makes a node of the test build misbehave on the frames of every peer
// protocol. A seed gives a plan of episodes, and each applies one operator to one protocol.
// The operators know no message: a [Dialect] tells them how a protocol's frames are built.
package adversary

import (
	"context"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// Conn is a stream to a peer, below the framing.
type Conn interface {
	io.ReadWriter
	Reset() error
	SetWriteDeadline(time.Time) error
}

// Dialect describes the messages of one protocol. Every field is optional.
type Dialect struct {
	// Edit decodes a frame, passes a pointer to its message to edit, and encodes and signs the
	// result. It returns nil for a frame that it cannot decode.
	Edit func(frame []byte, served bool, edit func(message any)) []byte
	// Invent yields well-formed frames of one kind of exchange, without end.
	Invent func(Occasion) iter.Seq[[]byte]
	// Local takes the frames of a protocol that has no streams, such as a leader's entries.
	Local func(frame []byte) error
	// Signatures is set for the protocol on which the node helps to form quorums.
	Signatures bool
}

// Occasion is what frames are invented for.
type Occasion struct {
	Random  *rand.Rand
	Served  bool
	Request []byte // the last frame of the peer; nil: none
	Filler  []byte // a payload of the episode's size
}

// Config connects an adversary to its node.
type Config struct {
	Protocols []string
	Dialects  map[string]Dialect
	Peers     func() []string // ascending
	// Open opens a stream on which nothing has been sent, and returns the hello that is due.
	Open func(ctx context.Context, peer, protocol string) (conn Conn, hello []byte, err error)
	Did  func() // called for each frame that an operator has handled
}

// Adversary is honest until [Adversary.Run] is called. The zero value is ready for use.
type Adversary struct {
	corpus corpus
	active sync.Map // *performance by protocol

	mu    sync.Mutex
	begun []*performance
}

// performance is an episode under way.
type performance struct {
	episode
	*Config
	corpus  *corpus
	dialect Dialect
	ctx     context.Context
	filler  []byte
	frames  *rate.Limiter
	bytes   *rate.Limiter
	streams atomic.Uint64 // that have drawn a random source
	handled atomic.Uint64 // frames
}

// What one episode sends is bounded, since the honest nodes share the machine.
const (
	maxByteRate = 96 << 20
	byteBurst   = 16 << 20
)

// Run carries out the plan of a seed until ctx ends.
func (a *Adversary) Run(ctx context.Context, seed uint64, cfg Config) {
	a.mu.Lock()
	a.begun = nil
	a.mu.Unlock()
	began := time.Now()
	for r := range plan(seed, cfg.Protocols, cfg.Dialects) {
		var running sync.WaitGroup
		for _, e := range r.episodes {
			running.Go(func() {
				if sleep.For(ctx, e.start-time.Since(began)) == nil {
					a.perform(ctx, e, &cfg)
				}
			})
		}
		running.Wait()
		if sleep.For(ctx, r.end-time.Since(began)) != nil {
			return
		}
	}
}

func (a *Adversary) perform(ctx context.Context, e episode, cfg *Config) {
	ctx, cancel := context.WithTimeout(ctx, e.length)
	defer cancel()
	p := &performance{episode: e, Config: cfg, corpus: &a.corpus, dialect: cfg.Dialects[e.protocol], ctx: ctx, filler: make([]byte, e.size),
		frames: rate.NewLimiter(rate.Limit(e.rate), 1), bytes: rate.NewLimiter(maxByteRate, byteBurst)}
	if !e.zeros {
		_, _ = rand.NewChaCha8([32]byte{byte(e.seed)}).Read(p.filler) // never fails
	}
	a.mu.Lock()
	a.begun = append(a.begun, p)
	a.mu.Unlock()
	a.active.Store(e.protocol, p)
	defer a.active.Delete(e.protocol)
	p.openStreams()
	<-ctx.Done()
}

// Played lists the episodes that have begun, one a line, with the number of frames that each has handled.
func (a *Adversary) Played() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	var b strings.Builder
	for _, p := range a.begun {
		fmt.Fprintf(&b, "%v: %d frames\n", p.episode, p.handled.Load())
	}
	return b.String()
}

func (p *performance) newRandom() *rand.Rand { return rand.New(rand.NewPCG(p.seed, p.streams.Add(1))) }

func (p *performance) hits(peer string) bool {
	place := slices.Index(p.Peers(), peer)
	return p.victims == everybody || place >= 0 && p.victims>>(place%3)&1 != 0
}

// openStreams keeps the episode's own streams open until it ends.
func (p *performance) openStreams() {
	if p.dialect.Local != nil {
		if p.direction != "served" {
			p.speak(local(p.dialect.Local), nil)
		}
		return
	}
	var open sync.WaitGroup
	defer open.Wait()
	pause := 100*time.Millisecond + time.Duration(p.extra)*5*time.Millisecond
	for _, peer := range slices.DeleteFunc(p.Peers(), func(peer string) bool { return !p.hits(peer) }) {
		for range p.extra {
			open.Go(func() {
				for again := true; again; again = sleep.For(p.ctx, pause) == nil {
					if conn, hello, err := p.Open(p.ctx, peer, p.protocol); err == nil {
						p.speak(conn, hello)
					}
				}
			})
		}
	}
}

// speak sends plausible frames through the operator until the stream fails or the episode ends.
func (p *performance) speak(conn Conn, hello []byte) {
	defer conn.Reset()
	defer context.AfterFunc(p.ctx, func() { _ = conn.Reset() })()
	s := &sender{performance: p, conn: conn, random: p.newRandom()}
	if p.reads {
		go func() { _, _ = io.Copy(io.Discard, conn) }() // ends with the reset
	}
	if hello != nil && s.handle(frame{body: hello, hello: true}) != nil {
		return
	}
	for f := range s.plausible(frame{body: []byte("{}")}) {
		if s.handle(f) != nil || s.pace() != nil {
			return
		}
	}
}

// local is the stream of [Dialect.Local]. It relies on each write being one frame.
type local func(frame []byte) error

func (local) Read([]byte) (int, error)         { return 0, io.EOF }
func (local) Reset() error                     { return nil }
func (local) SetWriteDeadline(time.Time) error { return nil }

func (l local) Write(b []byte) (int, error) { return len(b), l(b[min(len(b), headSize):]) }

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }
