package catchup

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/apply"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A server sends the entries that a peer lacks, or a signed snapshot if those are no longer kept.

// Server serves the sync protocol. Set the exported fields before use.
type Server struct {
	Store             *store.Store
	Prover            Prover // nil: nothing is proven
	State             *apply.State
	Dumps             *dumps.Set
	Tasks             *tasks.Runner
	Leader            func() string // of the group in which Raft runs here; empty if there is none
	Group             func() wire.PlainGroup
	RPC, FrameTimeout time.Duration // as for a client

	feeds feeds
}

// Prover is what a server needs of raftpath.Prover.
type Prover interface {
	Signed(ctx context.Context, above uint64) uint64
	ProveLog(ctx context.Context, at machine.Checkpoint, known uint64) (proof []byte, err error)
}

// Serve sends a node that is behind what it lacks, and then what comes,
// until either end closes. It sends final entries only.
func (srv *Server) Serve(ctx context.Context, s *p2p.Stream) error {
	s.SetReadDeadline(time.Now().Add(srv.RPC))
	frame, err := s.Recv()
	if err != nil {
		return err
	}
	request, err := wire.DecodeSyncRequest(frame)
	if err != nil {
		return machine.Refuse("malformed", "", "not a request of the sync protocol")
	}
	s.SetReadDeadline(time.Time{})
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // the client sends nothing more: this sees it leave
		defer cancel()
		_, _ = s.Recv()
	}()
	stop := context.AfterFunc(srv.Tasks.Ctx, cancel)
	defer stop()
	feed := &feed{srv: srv, s: s, at: request, sized: frame[0] == wire.SizedVersion}
	defer srv.feeds.add(s)()
	return feed.run(ctx)
}

// MaxFeeds is how many sync streams one peer is served at a time. Each holds one frame, and one
// snapshot's file or read transaction.
const MaxFeeds = 2

// feeds are the sync streams that this node serves.
type feeds struct {
	mu sync.Mutex
	of map[string][]*p2p.Stream // by peer, the oldest first
}

// add counts a stream until remove is called. A surplus one ends the peer's oldest, which may
// belong to a process that has died.
func (f *feeds) add(s *p2p.Stream) (remove func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.of == nil {
		f.of = map[string][]*p2p.Stream{}
	}
	peer := s.Peer()
	if f.of[peer] = append(f.of[peer], s); len(f.of[peer]) > MaxFeeds {
		go f.of[peer][0].Reset() // it may wait for the connection
		f.of[peer] = slices.Delete(f.of[peer], 0, 1)
	}
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.of[peer] = slices.DeleteFunc(f.of[peer], func(o *p2p.Stream) bool { return o == s }); len(f.of[peer]) == 0 {
			delete(f.of, peer)
		}
	}
}

// feed is one node being fed.
type feed struct {
	srv *Server
	s   *p2p.Stream
	at  wire.SyncRequest // where the other node stands after what has been sent

	sized bool // it knows wire.SyncSize frames
}

func (f *feed) run(ctx context.Context) error {
	for ctx.Err() == nil {
		beat, size, err := f.beat(ctx)
		if err != nil {
			return err
		}
		if f.at.Seq < beat.Target {
			if err := f.sendNext(ctx, beat); err != nil {
				return err
			}
			continue
		}
		if err := f.send(beat.Append([]byte{wire.SyncBeat})); err != nil {
			return err
		}
		if beat.Leader == "" {
			return machine.Refuse(wire.CodeNotReady, "ask another node",
				"this node has nothing more, and follows no leader")
		}
		f.await(ctx, beat.Target, size)
	}
	return nil
}

// beat says how much this node can prove, and how many leaves are signed.
func (f *feed) beat(ctx context.Context) (m wire.BeatFrame, signed uint64, err error) {
	srv := f.srv
	if err := srv.Tasks.Fatal(); err != nil {
		return m, 0, wire.Halted(err)
	}
	m.Leader = srv.Leader()
	if m.Group, m.Target = srv.Group(), srv.State.Final(); srv.Prover == nil {
		return m, 0, nil
	}
	now, cancel := context.WithTimeout(ctx, 0)
	defer cancel()
	signed = srv.Prover.Signed(now, 0)
	err = srv.Store.ViewFinal(func(tx machine.Tx) (err error) {
		m.Target, _, err = srv.State.LastWithin(tx, signed)
		return err
	})
	return m, signed, err
}

// await waits until there may be more to send, or the next beat is due.
func (f *feed) await(ctx context.Context, target, signed uint64) {
	ctx, cancel := context.WithTimeout(ctx, wire.SyncEvery)
	defer cancel()
	if f.srv.State.Wait(ctx, 0, target+1) == nil && f.srv.Prover != nil { // a timeout is as good as news
		var next wire.LogHead
		_ = f.srv.Store.View(func(tx machine.Tx) (err error) { // the next beat reports an error
			next, err = f.srv.State.HeadAt(tx, target+1)
			return err
		})
		if next.Size > signed {
			f.srv.Prover.Signed(ctx, signed)
		}
	}
}

func (f *feed) send(frame []byte) error {
	f.s.SetWriteDeadline(time.Now().Add(max(f.srv.RPC, f.srv.FrameTimeout))) // as long as the other node may wait
	return f.s.Send(frame)
}

// sendNext sends some entries, or a state if they are no longer kept. Without proofs a
// node cannot make the first state itself.
func (f *feed) sendNext(ctx context.Context, beat wire.BeatFrame) error {
	srv, m := f.srv, wire.EntriesFrame{BeatFrame: beat, Seq: f.at.Seq}
	for size := 0; m.Seq < m.Target && len(m.Entries) < wire.SyncBatch && size < wire.SyncBatchSize; m.Seq++ {
		entry, err := srv.Store.Record(m.Seq + 1)
		if err != nil {
			return err
		} else if entry == nil {
			break
		}
		m.Entries, size = append(m.Entries, entry), size+len(entry)
	}
	if srv.Prover == nil && (len(m.Entries) == 0 || f.at.Seq == 0) {
		return f.sendState()
	} else if len(m.Entries) == 0 {
		return f.sendDump()
	}
	err := srv.Store.View(func(tx machine.Tx) (err error) {
		m.Head, err = srv.State.HeadAt(tx, m.Seq)
		return err
	})
	if err == nil && srv.Prover != nil {
		m.Proof, err = srv.Prover.ProveLog(ctx, machine.Checkpoint{Seq: m.Seq, Size: m.Head.Size, Root: m.Head.Root},
			f.at.Known)
	}
	if err != nil {
		return err
	}
	f.at.Seq = m.Seq
	return f.send(m.Encode())
}

// sendState sends the present state, without proof.
func (f *feed) sendState() error {
	snapshot, err := f.srv.Store.SnapshotFinal()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	m := wire.StateHeader{Size: snapshot.Size()}
	err = snapshot.View(func(tx machine.Tx) (err error) {
		m.Seq, _, err = f.srv.State.Applier.Head(tx)
		return err
	})
	if err != nil {
		return err
	}
	return f.stream(m, func(w io.Writer) error {
		_, err := snapshot.Stream(w)
		return err
	})
}

// sendDump sends the newest dump that enough voters have signed.
func (f *feed) sendDump() error {
	d, proof, ok := f.srv.Dumps.Newest(f.at.Known)
	if !ok || d.Seq <= f.at.Seq {
		return machine.Refuse(wire.CodeNotReady, "ask another node",
			"this node has no copy of the state that enough voters have signed")
	}
	last, err := f.srv.Store.Record(d.Seq)
	if err != nil {
		return err
	} else if last == nil {
		return wire.Compacted()
	}
	file, err := f.srv.Dumps.Read(d)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := f.sendSize(d.Seq); err != nil {
		return err
	}
	return dumps.ReadStream(file, func(state io.Reader, size int64) error {
		return f.stream(wire.StateHeader{Size: size, Seq: d.Seq, Last: last, Proof: proof}, func(w io.Writer) error {
			_, err := io.Copy(w, state)
			return err
		})
	})
}

// sendSize sends the proof of a dump's size, if there is one and the other node can read it.
func (f *feed) sendSize(seq uint64) error {
	sizer, ok := f.srv.Prover.(dumps.SizeProver)
	if !ok || !f.sized {
		return nil
	}
	proof := sizer.ProveSize(seq)
	if proof == nil {
		return nil
	}
	return f.send(append([]byte{wire.SyncSize}, proof...))
}

func (f *feed) stream(m wire.StateHeader, write func(io.Writer) error) error {
	if err := f.send(m.Encode()); err != nil {
		return err
	}
	w := &pieces{f: f}
	if err := write(w); err != nil {
		return err
	}
	f.at.Seq = m.Seq
	return w.flush()
}

// pieces is a writer that cuts a state's stream into frames.
type pieces struct {
	f   *feed
	buf []byte
}

func (w *pieces) Write(b []byte) (int, error) {
	n := len(b)
	for len(b) > 0 {
		if w.buf == nil {
			w.buf = append(make([]byte, 0, wire.SyncPiece+1), wire.SyncData)
		}
		k := min(len(b), wire.SyncPiece+1-len(w.buf))
		w.buf = append(w.buf, b[:k]...)
		b = b[k:]
		if len(w.buf) == wire.SyncPiece+1 {
			if err := w.flush(); err != nil {
				return 0, err
			}
		}
	}
	return n, nil
}

func (w *pieces) flush() error {
	if w.buf == nil {
		return nil
	}
	frame := w.buf
	w.buf = nil
	return w.f.send(frame)
}
