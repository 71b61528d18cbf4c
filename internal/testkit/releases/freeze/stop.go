package main

import (
	"context"
	"slices"
	"syscall"
	"time"
)

// kill sends SIGKILL to all nodes before it waits for any.
func kill(nodes ...*process) {
	for _, p := range nodes {
		_ = p.Signal(syscall.SIGKILL) // it may have ended
	}
	for _, p := range nodes {
		_ = p.Wait() // reports the signal
	}
}

// stop ends all nodes at once, as a service manager would.
func (c *cluster) stop() {
	for _, p := range c.nodes {
		check(p.Signal(syscall.SIGTERM))
	}
	for _, p := range c.nodes {
		check(p.Wait())
	}
}

// write sends an action that changes the result of no recorded query.
func (c *cluster) write(ctx context.Context) error {
	_, err := c.Try(ctx, "eve", "acp.submit", object{"type": "observation", "domain": "ops.load", "payload": object{"n": len(c.Acknowledged)}})
	return err
}

// killUnderLoad kills all nodes while a client writes without pause.
func (c *cluster) killUnderLoad() {
	ctx, cancel := context.WithCancel(c.Ctx)
	defer cancel()
	for range 10 {
		check(c.write(ctx))
	}
	time.AfterFunc(50*time.Millisecond, func() {
		kill(c.nodes...)
		cancel()
	})
	for ctx.Err() == nil {
		_ = c.write(ctx) // what was acknowledged is recorded
	}
}

// killUnequal leaves one follower behind. Then it takes the quorum away, so that the
// leader stores an entry that it cannot commit.
func (c *cluster) killUnequal() {
	at := slices.IndexFunc(c.nodes, func(p *process) bool { return must(c.status(p)).Role == "leader" })
	if at != 0 {
		fatalf("the first node, which takes the writes, has lost the lead; run this again")
	}
	kill(c.nodes[3])
	for range 3 {
		check(c.write(c.Ctx))
	}
	c.agree(c.nodes[:3]...)
	kill(c.nodes[2])
	ctx, cancel := context.WithTimeout(c.Ctx, 400*time.Millisecond)
	defer cancel()
	if c.write(ctx) == nil {
		fatalf("two of four nodes have acknowledged a write")
	}
	kill(c.nodes[:2]...)
}
