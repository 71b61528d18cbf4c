package p2p

import (
	"bytes"
	"context"
	"encoding/binary"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/deliberd/deliberd/machine"
)

// cluster is a host with a node's bounds, and its peers. These have the default bounds,
// so they can send what a node would not.
type cluster struct {
	node    *endpoint
	voters  []*endpoint
	removed rules
}

// newCluster makes the node and as many voters. Further ids fill the list up to four.
func newCluster(t *testing.T, voters int, change func(*Config)) *cluster {
	c, ids := &cluster{}, []string{"a", "b", "c", "d"}
	for i := range voters {
		c.voters = append(c.voters, newPeer(t, nil))
		ids[i] = c.voters[i].ID()
	}
	c.node = newPeer(t, func(cfg *Config) {
		cfg.Voters, cfg.Removed = func() []string { return ids }, c.removed.admit
		if change != nil {
			change(cfg)
		}
	})
	for _, v := range c.voters {
		befriend(t, v, c.node)
	}
	return c
}

func (c *cluster) observer(t *testing.T) *endpoint {
	p := newPeer(t, nil)
	befriend(t, p, c.node)
	return p
}

// announce opens a stream and sends the length of a frame, and so many of its bytes.
func (c *cluster) announce(from *endpoint, proto string, size, sent int) (*Stream, error) {
	s, err := from.Open(context.Background(), c.node.ID(), proto)
	if err != nil {
		return nil, err
	}
	_, _ = s.w.Write(frameHead(size)) // Flush reports it
	_, _ = s.w.Write(make([]byte, sent))
	return s, s.Flush()
}

func frameHead(size int) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(size+1)), frameOK)
}

func liveHeap() int {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

func length(_ context.Context, _ string, request []byte) ([]byte, error) {
	return binary.BigEndian.AppendUint32(nil, uint32(len(request))), nil
}

func TestStreamsWithOnlyALengthHoldLittleMemory(t *testing.T) {
	for _, role := range []string{"voter", "observer", "removed"} {
		t.Run(role, func(t *testing.T) {
			c := newCluster(t, 1, nil)
			c.node.Handle(Raft, length)
			from := c.voters[0]
			if role != "voter" {
				from = c.observer(t)
			}
			c.node.rules.set(from.ID(), role != "removed")
			c.removed.set(from.ID(), role == "removed")
			before, greeted := liveHeap(), 0
			for range 200 {
				s, err := from.Open(t.Context(), c.node.ID(), Raft)
				if err != nil || role == "removed" && greeted == guestAllowance.opensPerSecond { // further ones are delayed
					break
				}
				if role == "removed" {
					s.w.Reset(s.s) // the length takes the hello's place
				}
				_, _ = s.w.Write(frameHead(MaxFrame)) // Flush reports it
				if s.Flush() != nil || s.readHello() != nil {
					break
				}
				greeted++
			}
			if grown := liveHeap() - before; greeted == 0 || grown > 16*mib {
				t.Fatalf("%d streams hold %d MiB", greeted, grown/mib)
			}
			t.Logf("%d streams, %d KiB", greeted, (liveHeap()-before)/kib)
		})
	}
}

// hold serves Forward with a handler that keeps each large request until the result is called.
func (c *cluster) hold(held *atomic.Int64) (release func()) {
	released := make(chan struct{})
	c.node.Handle(Forward, func(ctx context.Context, from string, request []byte) ([]byte, error) {
		if len(request) >= mib {
			held.Add(int64(len(request)))
			defer held.Add(-int64(len(request)))
			select {
			case <-released:
			case <-ctx.Done():
			}
		}
		return length(ctx, from, request)
	})
	return func() { close(released) }
}

func TestFramesBeyondAPeersBudgetWaitAndOtherPeersDoNot(t *testing.T) {
	c := newCluster(t, 2, nil)
	var held atomic.Int64
	release := c.hold(&held)
	var calls sync.WaitGroup
	observer := c.observer(t)
	for _, from := range []*endpoint{c.voters[0], observer} {
		for range 12 {
			calls.Go(func() {
				if _, err := from.Call(t.Context(), c.node.ID(), Forward, make([]byte, 2*mib)); err != nil {
					t.Error(err)
				}
			})
		}
	}
	most := int64(nodeBounds[Forward].inFlight + inFlightOfOneNonVoter)
	eventually(t, "both budgets to be used", func() bool { return held.Load() >= most })
	for from, size := range map[*endpoint]int{c.voters[0]: smallFrame, observer: smallFrame, c.voters[1]: mib / 2, c.observer(t): mib / 2} {
		if _, err := from.Call(t.Context(), c.node.ID(), Forward, make([]byte, size)); err != nil {
			t.Error(err)
		}
	}
	if got := held.Load(); got != most {
		t.Errorf("handlers hold %d bytes, want %d", got, most)
	}
	release()
	calls.Wait()
	if cut := c.node.CutOffs(); len(cut) > 0 {
		t.Errorf("load has cut off %v", cut)
	}
}

func TestNonVotersShareABudgetThatNoVoterWaitsFor(t *testing.T) {
	c := newCluster(t, 1, nil)
	c.node.Handle(Raft, length)
	for range inFlightOfNonVoters / MaxFrame {
		if _, err := c.announce(c.observer(t), Raft, MaxFrame, 0); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "the shared budget to be used", func() bool {
		free := charge{1, []*semaphore.Weighted{c.node.nonVoters}}
		if !free.tryTake() {
			return true
		}
		free.release()
		return false
	})
	if _, err := c.voters[0].Call(t.Context(), c.node.ID(), Raft, make([]byte, mib)); err != nil {
		t.Fatal(err)
	}
}

func TestARequestThatIsReadAheadCountsUntilItsResponse(t *testing.T) {
	c := newCluster(t, 1, nil)
	outcome := make(chan error, 1)
	c.node.HandleStream(Raft, func(_ context.Context, s *Stream) error {
		_, _ = s.Recv()
		_, _ = s.Recv()
		_ = s.Send(nil)
		if _, err := s.Recv(); err != nil {
			t.Errorf("after a response: %v", err)
		}
		s.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
		_, err := s.Recv()
		outcome <- err
		return err
	})
	s, err := c.voters[0].Open(t.Context(), c.node.ID(), Raft)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Reset()
	go func() {
		for s.Send(make([]byte, 6*mib)) == nil {
		}
	}()
	if err := <-outcome; code(err) != machine.CodeBusy && !timedOut(err) {
		t.Fatalf("a third unanswered request of 6 MiB: %v", err)
	}
}

func TestAStalledFrameEndsItsStreamAndFreesItsBytes(t *testing.T) {
	c := newCluster(t, 1, func(cfg *Config) { cfg.frameTimeout = 50 * time.Millisecond })
	c.node.Handle(Raft, length)
	for range 3 {
		s, err := c.announce(c.voters[0], Raft, MaxFrame, 100)
		if err != nil {
			t.Fatal(err)
		}
		s.SetDeadline(time.Now().Add(patience))
		if _, err := s.Recv(); err == nil || timedOut(err) {
			t.Fatalf("the stream goes on: %v", err)
		}
	}
	lane := c.node.laneOf(route{c.voters[0].h.ID(), Raft})
	eventually(t, "the whole budget", func() bool { return lane.room[requestsIn].TryAcquire(int64(lane.inFlight)) })
	if cut := c.node.CutOffs(); len(cut) > 0 {
		t.Errorf("a pause has cut off %v", cut)
	}
}

func TestResponsesThatAPeerDoesNotReadAreDropped(t *testing.T) {
	c := newCluster(t, 1, nil)
	failed := make(chan error, 3)
	c.node.HandleStream(Forward, func(_ context.Context, s *Stream) error {
		failed <- s.Send(make([]byte, 4*mib))
		return nil
	})
	for range 3 {
		if _, err := c.announce(c.voters[0], Forward, 0, 0); err != nil {
			t.Fatal(err)
		}
	}
	if err := <-failed; err != errUnread {
		t.Fatalf("the third response: %v", err)
	}
}

func TestAStreamBeyondAProtocolsLimitIsBusy(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2, nil)
	c.node.Handle(Sync, length)
	for range nodeBounds[Sync].streams {
		s, err := c.announce(c.voters[0], Sync, 0, 0)
		if err == nil {
			_, err = s.Recv()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.voters[0].Call(t.Context(), c.node.ID(), Sync, make([]byte, mib)); code(err) != machine.CodeBusy {
		t.Errorf("one more stream: %v", err)
	}
	if _, err := c.voters[1].Call(t.Context(), c.node.ID(), Sync, nil); err != nil {
		t.Errorf("another peer: %v", err)
	}
}

func TestAFloodOfCallsIsSlowedToItsRate(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, nil)
	c.node.Handle(Join, length)
	rate, start := nodeBounds[Join].framesPerSecond, time.Now()
	calls := rate*int(paceBurst.Seconds()) + rate/2
	for range calls {
		if _, err := c.voters[0].Call(t.Context(), c.node.ID(), Join, nil); err != nil {
			t.Fatal(err)
		}
	}
	if took := time.Since(start); took < 400*time.Millisecond { // load only makes it longer
		t.Fatalf("%d calls were served in %v", calls, took)
	}
}

func TestANodeUnderHeavyLoadWaitsForItsTurnAndIsNotRefused(t *testing.T) {
	node := func(cfg *Config) { cfg.Voters = func() []string { return nil } }
	a, b := newPeer(t, node), newPeer(t, node)
	befriend(t, a, b)
	b.Handle(Forward, func(_ context.Context, _ string, request []byte) ([]byte, error) { return request[:8], nil })
	var calls sync.WaitGroup
	for i := range 300 {
		calls.Go(func() {
			request := bytes.Repeat([]byte{byte(i)}, 8+i*500)
			if got, err := a.Call(t.Context(), b.ID(), Forward, request); err != nil || !bytes.Equal(got, request[:8]) {
				t.Errorf("call %d: %x, %v", i, got, err)
			}
		})
	}
	calls.Wait()
	if _, err := a.Call(t.Context(), b.ID(), Forward, make([]byte, MaxFrame)); code(err) != CodeFrameTooLarge {
		t.Errorf("a request beyond the protocol's bound: %v", err)
	}
	if cut := append(a.CutOffs(), b.CutOffs()...); len(cut) > 0 {
		t.Errorf("load has cut off %v", cut)
	}
}

func TestACallWaitsWhileThePeerStillCountsEarlierStreams(t *testing.T) {
	b := newPeer(t, func(cfg *Config) { cfg.Voters = func() []string { return nil } })
	a := newPeer(t, func(cfg *Config) { cfg.Voters = func() []string { return []string{b.ID()} } })
	befriend(t, a, b)
	b.Handle(Forward, func(_ context.Context, _ string, request []byte) ([]byte, error) { return request, nil })
	notice, letThemNotice := context.WithCancel(t.Context())
	defer letThemNotice()
	b.HandleStream("slow", func(_ context.Context, s *Stream) error {
		err := s.Send(nil)
		<-notice.Done()
		return err
	})
	for served := 0; served < observerAllowance.streams; {
		s, err := a.Open(t.Context(), b.ID(), "slow")
		if err != nil {
			t.Fatal(err)
		}
		if err = s.Flush(); err == nil {
			_, err = s.Recv()
		}
		if s.Reset(); err == nil {
			served++
		} else if !crowded(err) { // libp2p's own streams count for a moment
			t.Fatal(err)
		}
	}
	brief, cancel := context.WithTimeout(t.Context(), 20*crowdedPause)
	defer cancel()
	if _, err := a.Call(brief, b.ID(), Forward, []byte("x")); err == nil || crowded(err) {
		t.Errorf("the call does not wait: %v", err)
	}
	letThemNotice()
	if got, err := a.Call(t.Context(), b.ID(), Forward, []byte("x")); err != nil || string(got) != "x" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAPeersRefusalIsShortened(t *testing.T) {
	long := strings.Repeat("é", 5000)
	r := remoteError([]byte(`{"code":"` + long + `","message":"` + long + `","fix":"` + long + `"}`))
	if got := len(r.Code) + len(r.Message) + len(r.Fix); got > 3*(maxPeerText+len("…")) || !strings.HasPrefix(r.Message, "é") {
		t.Fatalf("%d bytes: %.20s", got, r.Message)
	}
}
