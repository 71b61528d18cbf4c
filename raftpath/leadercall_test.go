package raftpath

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/submit"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// freeze makes a node accept forwarded requests and never reply. It counts them.
func (x *node) freeze() *atomic.Int64 {
	var taken atomic.Int64
	x.host.Handle(p2p.Forward, func(ctx context.Context, _ string, request []byte) ([]byte, error) {
		if request[0] != wire.AskSubmit && request[0] != wire.AskRead {
			return nil, wire.ErrRequest
		}
		taken.Add(1)
		<-ctx.Done()
		return nil, ctx.Err()
	})
	return &taken
}

// withoutCallLimit gives a node that is not open yet a host whose calls never time out.
func (x *node) withoutCallLimit() {
	x.c.t.Helper()
	err := x.host.Close()
	if err == nil {
		x.host, err = p2p.New(p2p.Config{Key: x.key, Listen: []string{x.listen}, Genesis: x.c.genesis, Admit: x.admit, Logger: x.log, CallTimeout: time.Hour})
	}
	if err != nil {
		x.c.t.Fatal(err)
	}
	x.c.introduce(x)
}

func TestForwardedWritesAndReadsFollowANewLeader(t *testing.T) {
	c := newCluster(t, 0, quick)
	x, old, next := c.add(), c.add(), c.add()
	x.withoutCallLimit()
	x.open()
	taken := old.freeze()
	next.host.Handle(p2p.Forward, func(_ context.Context, _ string, request []byte) ([]byte, error) {
		if request[0] == wire.AskRead {
			return make([]byte, 8), nil
		}
		return nil, machine.Refuse("junk", "", "the new leader's answer")
	})
	x.path.hear(old.id, 0)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	const queued = 3
	read, errs := make(chan error, 1), make(chan error, wire.MaxForwards+queued)
	go func() { read <- x.path.ReadIndex(ctx) }()
	for n := range wire.MaxForwards + queued {
		go func() {
			_, _, err := x.path.Submit(ctx, fmt.Append(nil, "junk ", n))
			errs <- err
		}()
	}
	eventually(t, "requests in flight and queued", func() bool {
		return taken.Load() == 1+wire.MaxForwards && x.path.submitter.Forwards.Waiting() == queued
	})
	x.path.hear(next.id, 0)
	if err := <-read; err != nil {
		t.Errorf("the read has failed: %v", err)
	}
	for range cap(errs) {
		if err := <-errs; code(err) != "junk" {
			t.Errorf("got %v, want the new leader's answer", err)
		}
	}
	if got := taken.Load(); got != 1+wire.MaxForwards {
		t.Errorf("the old leader got %d requests, want only the %d from before the change", got, 1+wire.MaxForwards)
	}
}

func TestAWriteThatAFormerLeaderTookHasAnUnknownOutcome(t *testing.T) {
	c := newCluster(t, 0, quick)
	x, old := c.add(), c.add()
	x.withoutCallLimit()
	x.open()
	taken := old.freeze()
	x.path.hear(old.id, 0)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	done := make(chan wire.Result, 1)
	go func() { done <- x.path.submitter.Once(ctx, x.path.submitter.Waits.Add([]byte("x"), &submit.Sender{})) }()
	eventually(t, "the request", func() bool { return taken.Load() == 1 })
	x.path.hear(x.id, 0)
	err := (<-done).Err
	if _, refused := machine.IsRefusal(err); refused || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation, which is retried and may have been ordered", err)
	}
}

func TestAnElectionEndsOnlyTheCallsToOtherNodes(t *testing.T) {
	x := newCluster(t, 1, quick).leader()
	x.kill()
	x.open()
	other, endOther := x.path.calls.Begin(t.Context(), "a former leader")
	own, endOwn := x.path.calls.Begin(t.Context(), x.id)
	x.start()
	eventually(t, "the call to the former leader to end", func() bool { return other.Err() != nil })
	endOther()
	if own.Err() != nil {
		t.Error("the call to the elected node has ended too")
	}
	endOwn()
}

func TestAnObserverThatIsLevelLeavesAMemberThatFallsSilent(t *testing.T) {
	timing := quick
	timing.CatchUp = time.Hour
	c := newCluster(t, 0, timing)
	x, member := c.add(), c.add()
	x.open()
	member.host.HandleStream(p2p.Sync, func(ctx context.Context, _ *p2p.Stream) error {
		<-ctx.Done()
		return nil
	})
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	s, err := x.host.Open(ctx, member.id, p2p.Sync)
	if err != nil {
		t.Fatal(err)
	}
	defer context.AfterFunc(ctx, s.Reset)()
	f := &catchup.Fetch{Client: x.path.fetcher, S: s}
	f.Prog.Done = true
	if _, err := f.Recv(); err == nil || ctx.Err() != nil {
		t.Errorf("got %v, want a timeout before the test's own", err)
	}
}
