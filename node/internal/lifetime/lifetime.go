// Package lifetime ties the goroutines of one part of a node to a context, so that the node can end them and wait for
// them before it closes what they use.
package lifetime

import (
	"context"
	"sync"
)

// Group is the lifetime of one part. Its methods are safe for concurrent use.
type Group struct {
	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// New begins a lifetime that ends with parent at the latest.
func New(parent context.Context) *Group {
	ctx, cancel := context.WithCancel(parent)
	return &Group{ctx: ctx, cancel: cancel}
}

// Context ends with the lifetime.
func (g *Group) Context() context.Context { return g.ctx }

// Go runs f in the background. It must return soon after the lifetime has ended.
func (g *Group) Go(f func()) { g.running.Go(f) }

// Run is Go for work that takes the context.
func (g *Group) Run(work func(context.Context)) { g.Go(func() { work(g.ctx) }) }

// End ends the lifetime without waiting.
func (g *Group) End() { g.cancel() }

// Close ends the lifetime and waits for its goroutines.
func (g *Group) Close() {
	g.End()
	g.running.Wait()
}
