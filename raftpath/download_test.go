package raftpath

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/catchup"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// offered is a signed state of some entries, and a prover that knows its hash and size.
type offered struct {
	Prover
	header wire.StateHeader
	stream []byte
	sum    store.Sum
}

func (*offered) Known() uint64                                          { return 1 }
func (*offered) Lacking() time.Duration                                 { return 0 }
func (*offered) CheckLog([]byte, machine.Checkpoint) error              { return nil }
func (*offered) CheckState([]byte, store.Sum, machine.Tx, []byte) error { return nil }
func (*offered) DumpedWithSize(uint64, store.Sum, uint64)               {}
func (*offered) ProveSize(uint64) []byte                                { return nil }

func (o *offered) CheckOffer(stateProof, sizeProof []byte) (leaves uint64, sum store.Sum, size uint64, err error) {
	if string(stateProof) != "signed" {
		return 0, sum, 0, machine.Refuse("unsigned", "", "nobody has signed this state")
	} else if sizeProof != nil {
		size = binary.BigEndian.Uint64(sizeProof)
	}
	return o.header.Seq, o.sum, size, nil
}

func (o *offered) Write(b []byte) (int, error) {
	o.stream = append(o.stream, b...)
	return len(b), nil
}

// downloading is a node with one entry that does not run, and a state of nine that it may be offered.
func downloading(t *testing.T) (*cluster, *node, *offered) {
	c, o := newCluster(t, 0, quick), new(offered)
	snapshot, err := c.with(9).store.Snapshot()
	noError(t, err)
	defer snapshot.Release()
	o.sum, err = snapshot.Stream(o)
	noError(t, err)
	o.header = wire.StateHeader{Size: int64(len(o.stream)), Seq: 9, Proof: []byte("signed")}
	x := c.with(1)
	x.path.state.FinalizeEntry(1)
	x.path.cfg.Prover, x.path.fetcher.Prover, x.path.dumps.Prover = o, o, o
	x.path.fetcher.Members = func() []string { return nil }
	noError(t, os.MkdirAll(x.path.dumps.Dir, 0o700))
	return c, x, o
}

func sizeFrame(size int64) []byte {
	return binary.BigEndian.AppendUint64([]byte{wire.SyncSize}, uint64(size))
}

func dataFrame(b []byte) []byte { return append([]byte{wire.SyncData}, b...) }

// frames are those of an honest peer.
func (o *offered) frames() [][]byte {
	return [][]byte{sizeFrame(o.header.Size), o.header.Encode(), dataFrame(o.stream),
		wire.BeatFrame{Target: 9}.Append([]byte{wire.SyncBeat})}
}

// sending is a new peer that sends some frames, and then calls more until that errs.
func (c *cluster) sending(frames [][]byte, more func(*p2p.Stream) error) string {
	peer := c.add()
	peer.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
		_, err := s.Recv()
		for _, frame := range frames {
			err = errors.Join(err, s.Send(frame))
		}
		for err == nil {
			err = more(s)
		}
		return io.EOF
	})
	return peer.id
}

func silence(s *p2p.Stream) error {
	_, err := s.Recv()
	return err
}

// endless sends ascending keys with values of zeros.
func endless() func(*p2p.Stream) error {
	var key atomic.Uint64
	return func(s *p2p.Stream) error {
		pair := binary.AppendUvarint(binary.BigEndian.AppendUint64([]byte{wire.SyncData, 8}, key.Add(1)), 1<<16)
		return s.Send(append(pair, make([]byte, 1<<16)...))
	}
}

var streamStart = dataFrame([]byte("deliberd/state/1\n"))

func (p *Path) fetchFrom(ctx context.Context, peer string, stop func(Progress) bool) error {
	return p.fetcher.FetchSource(ctx, catchup.Source{Peer: peer}, stop)
}

func untilLevel(p Progress) bool { return p.Done }

func TestAStateWithoutEndIsTakenOnlyUpToItsSignedSize(t *testing.T) {
	testmode.E2E(t)
	c, x, o := downloading(t)
	const signed = 1 << 20
	header := func(size int64, proof string) []byte {
		return wire.StateHeader{Size: size, Seq: 9, Proof: []byte(proof)}.Encode()
	}
	for name, test := range map[string]struct {
		frames [][]byte
		code   string
		most   int64
	}{
		"unsigned":              {[][]byte{header(1<<40, "")}, "unsigned", 0},
		"announced as larger":   {[][]byte{sizeFrame(signed), header(1<<40, "signed")}, CodeTooLarge, 0},
		"longer than announced": {[][]byte{sizeFrame(signed), header(signed, "signed")}, CodeTooLarge, signed + 1<<17},
		"without a signed size": {[][]byte{header(1<<40, "signed")}, "", 0},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		x.path.fetcher.OnProgress = func(p Progress) {
			if p.Bytes > test.most {
				cancel()
			}
		}
		err := x.path.CatchUp(ctx, c.sending(append(test.frames, streamStart), endless()))
		if err == nil || ctx.Err() != nil || test.code != "" && !errors.Is(err, &machine.Refusal{Code: test.code}) {
			t.Errorf("%s: %v", name, err)
		}
		cancel()
	}
	if left, err := filepath.Glob(filepath.Join(x.path.dumps.Dir, "*")); err != nil || len(left) > 0 || x.entries() != 1 {
		t.Errorf("%d entries, and the files %v: %v", x.entries(), left, err)
	}
	x.path.fetcher.OnProgress = nil
	if err := x.path.fetchFrom(t.Context(), c.sending(o.frames(), silence), untilLevel); err != nil || x.entries() != 9 {
		t.Errorf("the true state: %d entries, %v", x.entries(), err)
	}
}

func TestAStateWithAnotherHashIsNotParsed(t *testing.T) {
	testmode.E2E(t)
	c, x, o := downloading(t)
	o.sum[0]++
	if err := x.path.fetchFrom(t.Context(), c.sending(o.frames(), silence), untilLevel); code(err) != store.CodeBadStream || x.entries() != 1 {
		t.Errorf("%d entries, %v", x.entries(), err)
	}
}

func TestANodeAppliesAndWritesDuringADownloadAndEndsOneThatIsOvertaken(t *testing.T) {
	testmode.E2E(t)
	c, x, o := downloading(t)
	begun, resume, ended := make(chan struct{}, 1), make(chan struct{}), make(chan error, 1)
	x.path.fetcher.OnProgress = func(Progress) { begun <- struct{}{} }
	peer := c.sending(append(o.frames()[:2], streamStart), func(s *p2p.Stream) error {
		<-resume
		return errors.Join(s.Send(dataFrame([]byte{1})), silence(s))
	})
	go func() { ended <- x.path.fetchFrom(t.Context(), peer, untilLevel) }()
	<-begun
	if !x.path.state.Applying.TryLock() {
		t.Fatal("the download holds up entries")
	}
	_, err := x.path.state.Apply(slices.Repeat([][]byte{encodeEntry(0, 0, 1, nil)}, 8), apply.Rules{})
	x.path.state.Applying.Unlock()
	x.path.state.FinalizeEntry(9)
	noError(t, errors.Join(err, x.store.Flush(t.Context())))
	close(resume)
	if err := <-ended; code(err) != CodeNotReady || x.path.state.Lacks(9).Error() != err.Error() {
		t.Errorf("the download ends with %v", err)
	}
}

// A voter without a leader asks a member whose state never ends, and then a leader is elected.
func TestAVoterEndsItsDownloadAndTakesWritesWhenALeaderIsBack(t *testing.T) {
	testmode.E2E(t)
	var fetched atomic.Int64
	c := newClusterWith(t, 3, quick, func(x *node, cfg *Config) {
		cfg.OnProgress = func(p Progress) { fetched.Store(max(fetched.Load(), p.Bytes)) }
	})
	c.leader().submit("before")
	c.same(c.nodes...)
	voters, ended := slices.Clone(c.nodes), make(chan struct{}, 1000)
	c.sending([][]byte{wire.StateHeader{Size: catchup.UnsizedFloor, Seq: 1 << 30}.Encode(), streamStart},
		func(s *p2p.Stream) error {
			time.Sleep(10 * time.Millisecond) // fast enough not to be left
			err := s.Send(dataFrame(make([]byte, 32<<10)))
			if err != nil {
				ended <- struct{}{}
			}
			return err
		})
	voters[1].kill()
	voters[2].kill()
	eventually(t, "the download to begin", func() bool { return fetched.Load() > 0 })
	voters[1].start()
	voters[0].submit("after")
	eventually(t, "the download to end", func() bool { return len(ended) > 0 })
	if fetched.Load() > catchup.UnsizedFloor/2 {
		t.Errorf("it ends only after %d bytes", fetched.Load())
	}
}

func TestAStateWithoutASignedSizeIsTheLastResort(t *testing.T) {
	testmode.E2E(t)
	c, x, o := downloading(t)
	var from []string
	x.path.fetcher.OnProgress = func(p Progress) { from = append(from, p.From) }
	liar := c.sending([][]byte{wire.StateHeader{Size: 1 << 20, Seq: 9, Proof: []byte("signed")}.Encode(), streamStart},
		endless())
	honest := c.sending(o.frames(), silence)
	x.path.fetcher.Members = func() []string { return []string{liar, honest} }
	if err := x.path.CatchUp(t.Context(), liar); err != nil || slices.Contains(from, liar) || x.entries() != 9 {
		t.Errorf("%d entries from %v: %v", x.entries(), from, err)
	}
}

func TestAPeerOfTheLastReleaseIsAskedInItsVersionAndTheSmallestOfferComesFirst(t *testing.T) {
	testmode.E2E(t)
	c, x, o := downloading(t)
	var from []string
	x.path.fetcher.OnProgress = func(p Progress) { from = append(from, p.From) }
	liar, old := c.sending([][]byte{wire.StateHeader{Size: 1 << 20, Seq: 9, Proof: []byte("signed")}.Encode(),
		streamStart}, endless()), c.add()
	old.host.HandleStream(p2p.Sync, func(_ context.Context, s *p2p.Stream) error {
		request, err := s.Recv()
		if err != nil || request[0] != wire.SyncVersion {
			return machine.Refuse("malformed", "", "not a request of the sync protocol")
		}
		for _, frame := range o.frames()[1:] {
			err = errors.Join(err, s.Send(frame))
		}
		return errors.Join(err, silence(s))
	})
	x.path.fetcher.Members = func() []string { return []string{liar, old.id} }
	if err := x.path.CatchUp(t.Context(), liar); err != nil || slices.Contains(from, liar) || x.entries() != 9 {
		t.Errorf("%d entries from %v: %v", x.entries(), from, err)
	}
}

func TestOnlyMoreThanFVotersRaiseTheCapOfAStateWithoutASignedSize(t *testing.T) {
	testmode.E2E(t)
	_, x, _ := downloading(t)
	x.path.setGroup(Group{Voters: []string{"a", "b", "c", "d"}})
	const large = 1 << 35
	if limit := x.path.fetcher.UnsizedCap([]catchup.Source{{Peer: "a", Unsized: large},
		{Peer: "observer", Unsized: large}}); limit >= large {
		t.Errorf("one voter raises it to %d", limit)
	}
	if limit := x.path.fetcher.UnsizedCap([]catchup.Source{{Peer: "a", Unsized: large},
		{Peer: "b", Unsized: 2 * large}}); limit != large {
		t.Errorf("two voters raise it to %d", limit)
	}
}

func TestAFrameOfTooManyEntriesIsNotApplied(t *testing.T) {
	testmode.E2E(t)
	c, x, _ := downloading(t)
	frame := wire.EntriesFrame{Entries: slices.Repeat([][]byte{encodeEntry(0, 0, 1, nil)}, wire.SyncBatch+1),
		Seq: wire.SyncBatch + 2}
	if err := x.path.fetchFrom(t.Context(), c.sending([][]byte{frame.Encode()}, silence),
		untilLevel); code(err) != CodeTooLarge {
		t.Errorf("%v", err)
	}
}

func TestATailWithoutEndIsTakenOnlyUpToItsAllowance(t *testing.T) {
	testmode.E2E(t)
	c, x, _ := downloading(t)
	liar := c.add()
	var asked atomic.Int64
	liar.host.Handle(p2p.Forward, func(context.Context, string, []byte) ([]byte, error) {
		return wire.Link{Seq: 1, Before: wire.LogHead{Size: 1<<20 - uint64(asked.Add(1))},
			Entry: make([]byte, 1<<20)}.Append(nil), nil
	})
	_, _, err := x.path.aligner.FetchTail(t.Context(), liar.id, wire.LogHead{Size: 1 << 20}, 4<<20)
	if !errors.Is(err, apply.ErrLongTail) || asked.Load() != 4 {
		t.Errorf("after %d MiB: %v", asked.Load(), err)
	}
}

func TestAPeersThirdSyncStreamEndsItsFirst(t *testing.T) {
	testmode.E2E(t)
	c := newCluster(t, 1, quick)
	l, x := c.leader(), c.add()
	l.submit("one")
	var streams []*p2p.Stream
	for range catchup.MaxFeeds + 1 {
		s, err := x.host.Open(t.Context(), l.id, p2p.Sync)
		noError(t, err)
		defer s.Reset()
		noError(t, s.Send(wire.SyncRequest{Seq: l.entries()}.Encode()))
		noError(t, silence(s))
		streams = append(streams, s)
	}
	eventually(t, "the first stream to end", func() bool { return silence(streams[0]) != nil })
}

func TestAPeerHasOneRequestForATailServedAtATime(t *testing.T) {
	testmode.E2E(t)
	d := newDriven(t, 4, patient)
	head, holder := d.order("one", d.nodes...), d.nodes[0]
	if err := holder.path.tails.Enter(d.nodes[1].id, maxPeerTails); err != nil {
		t.Fatal(err)
	}
	if _, err := d.nodes[1].path.aligner.AskTail(t.Context(), holder.id, head); code(err) != CodeBusy {
		t.Errorf("the second request of a peer: %v", err)
	}
	for range 2 {
		if _, err := d.nodes[2].path.aligner.AskTail(t.Context(), holder.id, head); err != nil {
			t.Errorf("the request of another peer: %v", err)
		}
	}
}
