// Only a node that has caught up may refuse the position of a stream.

package core

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/node/internal/nodetest"
)

func TestAStreamAtANodeThatMayBeBehindIsNotRefused(t *testing.T) {
	t.Parallel()
	y := founded(t)
	y.start()
	var barrier atomic.Pointer[func() error]
	y.Node.unknown.do = func(context.Context) error { return (*barrier.Load())() }
	open := func(since uint64, catchUp func() error) api.Stream {
		t.Helper()
		barrier.Store(&catchUp)
		stream, err := y.Node.Subscribe(y.Ctx, "op", since, api.Ordered)
		y.Must(err)
		return stream
	}
	noLeader := func() error { return errors.New("no leader") }

	before := y.head().Size
	y.Register("abe")
	since := 2*y.head().Size - before // exactly the size after one more registration
	caughtUp := open(since, func() error { y.Register("ada"); return nil })
	behind := open(y.head().Size+1, noLeader)
	beyond := open(5000, noLeader)
	y.Register("ben")
	y.Register("cyd")
	for name, stream := range map[string]api.Stream{"that catches up at once": caughtUp, "that catches up later": behind} {
		if rec, err := stream.Next(y.Ctx); err != nil || rec.Index <= since {
			t.Errorf("at a node %s: got event %d (%v), want one after %d", name, rec.Index, err, since)
		}
	}

	level := func() error { return nil }
	barrier.Store(&level)
	_, err := beyond.Next(y.Ctx)
	nodetest.RefusedWith(t, err, api.CodeBeyondLog)

	y.Node.path.Halt(errors.New("out of service"))
	open(5000, func() error { t.Error("a node that is not ready delays the stream to ask the cluster"); return nil })
}
