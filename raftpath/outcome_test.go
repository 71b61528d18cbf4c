package raftpath

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// forwarding is a node that runs no raft and takes another for the leader,
// whose answers the test gives.
func forwarding(t *testing.T, answer func(attempt int64) error) *node {
	t.Helper()
	c := newCluster(t, 0, quick)
	x, leader := c.add(), c.add()
	x.open()
	var attempts atomic.Int64
	leader.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) { return nil, answer(attempts.Add(1)) })
	x.path.hear(leader.id, 0)
	return x
}

func TestAnActionThatMayHaveBeenOrderedIsNeverSaidNotToBe(t *testing.T) {
	t.Parallel()
	for _, unknown := range []int64{0, 1, 3} { // the attempt whose outcome is not known; 0: none
		t.Run(fmt.Sprint("attempt ", unknown), func(t *testing.T) {
			x := forwarding(t, func(attempt int64) error {
				if attempt == unknown {
					return machine.Refuse(CodeUnavailable, "ask again", "the leader is stopping")
				}
				return wire.NotLeader("")
			})
			want := CodeNoLeader
			if unknown > 0 {
				want = CodeUnavailable
			}
			if _, _, err := x.path.Submit(&betweenAttempts{Context: t.Context(), left: 4}, []byte("x")); code(err) != want {
				t.Errorf("got %v, want %s", err, want)
			}
		})
	}
}

// betweenAttempts is a context that ends in the pause after some attempts of a
// Submit, which waits for it twice an attempt: for the answer, then in the pause.
type betweenAttempts struct {
	context.Context
	left  int // attempts
	pause bool
}

func (c *betweenAttempts) Done() <-chan struct{} {
	if c.pause = !c.pause; c.pause {
		return c.Context.Done()
	}
	if c.left--; c.left > 0 {
		return c.Context.Done()
	}
	over := make(chan struct{})
	close(over)
	return over
}

func TestMoreActionsThanMayBeUnderWayAreForwardedInTurn(t *testing.T) {
	x := forwarding(t, func(int64) error { return machine.Refuse("junk", "", "this is the answer") })
	for n := range 3 * wire.MaxForwards {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		if _, _, err := x.path.Submit(ctx, fmt.Append(nil, "junk ", n)); code(err) != "junk" {
			t.Fatalf("action %d: %v", n+1, err)
		}
		cancel()
	}
}
