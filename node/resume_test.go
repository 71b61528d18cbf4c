package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/sys/token"
)

func TestAStreamBeyondTheEndOfTheLogIsRefused(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t), agents: map[string]*client.Identity{}}
	y.start()
	size := y.head().Size
	bearer, err := token.Make(y.who("op").Key(), y.node.Cluster(), "op", time.Now(), time.Minute)
	y.must(err)
	for since, want := range map[uint64]int{size - 1: http.StatusOK, size: http.StatusOK, size + 1: http.StatusConflict} {
		req, err := http.NewRequestWithContext(y.ctx, http.MethodGet, fmt.Sprintf("%s/events?since=%d", y.node.URL(), since), nil)
		y.must(err)
		req.Header.Set("Authorization", "Bearer "+bearer)
		res, err := http.DefaultClient.Do(req)
		y.must(err)
		if y.must(res.Body.Close()); res.StatusCode != want {
			t.Errorf("since=%d in a log of %d leaves: got %s, want %d", since, size, res.Status, want)
		}
	}
	var end error
	for _, end = range y.as(y.who("op")).Events(y.ctx, 5000, false) {
	}
	if e, ok := client.AsError(end); !ok || e.Code != api.CodeBeyondLog || e.Fix == "" || fmt.Sprint(e.Data["size"]) != fmt.Sprint(size) {
		t.Errorf("the client got %#v, want beyond_log with advice and the size %d", end, size)
	}
}

func TestAStreamAtANodeThatMayBeBehindIsNotRefused(t *testing.T) {
	t.Parallel()
	y := &fixture{solo: founded(t), agents: map[string]*client.Identity{}}
	y.start()
	var barrier atomic.Pointer[func() error]
	y.node.unknown.do = func(context.Context) error { return (*barrier.Load())() }
	open := func(since uint64, catchUp func() error) api.Stream {
		t.Helper()
		barrier.Store(&catchUp)
		stream, err := y.node.Subscribe(y.ctx, "op", since, api.Ordered)
		y.must(err)
		return stream
	}
	noLeader := func() error { return errors.New("no leader") }

	before := y.head().Size
	y.register("abe")
	since := 2*y.head().Size - before // exactly the size after one more registration
	caughtUp := open(since, func() error { y.register("ada"); return nil })
	behind := open(y.head().Size+1, noLeader)
	beyond := open(5000, noLeader)
	y.register("ben")
	y.register("cyd")
	for name, stream := range map[string]api.Stream{"that catches up at once": caughtUp, "that catches up later": behind} {
		if rec, err := stream.Next(y.ctx); err != nil || rec.Index <= since {
			t.Errorf("at a node %s: got event %d (%v), want one after %d", name, rec.Index, err, since)
		}
	}

	level := func() error { return nil }
	barrier.Store(&level)
	_, err := beyond.Next(y.ctx)
	refusedWith(t, err, api.CodeBeyondLog)

	y.node.path.Halt(errors.New("out of service"))
	open(5000, func() error { t.Error("a node that is not ready delays the stream to ask the cluster"); return nil })
}
