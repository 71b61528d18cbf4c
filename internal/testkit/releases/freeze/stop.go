package main

import (
	"context"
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

// killUnderLoad kills all nodes while a client writes without pause. The last acknowledged write is then only in
// their Raft logs.
func (c *cluster) killUnderLoad() {
	ctx, cancel := context.WithCancel(c.Ctx)
	defer cancel()
	for range 10 {
		check(c.write(ctx))
	}
	time.AfterFunc(2*time.Millisecond, func() {
		kill(c.nodes...)
		cancel()
	})
	for ctx.Err() == nil {
		_ = c.write(ctx) // what was acknowledged is recorded
	}

	last := c.Acknowledged[len(c.Acknowledged)-1].Seq
	for _, p := range c.nodes {
		if len(readEntries(c.path(p.Data()), last)) > 0 {
			fatalf("%s has stored the last acknowledged write in its state, so it would not replay it; run this again", p.Home)
		}
	}
}
