package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A fetch reads one peer's stream. It checks the proof of each frame of entries before it applies them.

// fetch takes state and entries from one peer until stop says so, ctx ends or
// the stream fails. Raft may apply the same entries meanwhile.
type fetch struct {
	client  *syncClient
	ctx     context.Context
	s       *p2p.Stream
	peer    string
	start   time.Time
	prog    fetchProgress
	stop    func(fetchProgress) bool
	sent    uint64 // entry up to which the peer has sent everything
	greeted bool   // a frame has come
	queued  bool   // the last frame was waiting already, so its target may be old

	sizeProof []byte // of the state that is announced next
	unsized   int64  // up to how many bytes a state without a signed size is taken

	pace    pace
	failing bool          // if the fetch ends now, that counts against the peer
	wasted  time.Duration // on checking what was false
}

// fetchSource runs one fetch. It ends with [unsizedOffer] if the peer offers a state that has no
// signed size and is larger than the source allows.
func (c *syncClient) fetchSource(ctx context.Context, from source, stop func(fetchProgress) bool) error {
	f := &fetch{client: c, ctx: ctx, peer: from.peer, start: time.Now(), prog: fetchProgress{From: from.peer}, stop: stop,
		sent: c.state.At().Seq, unsized: from.unsized, pace: pace{patience: c.sources.patience(from.peer)}}
	err := f.ask(wire.SizedVersion)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeMalformed && !f.greeted {
		err = f.ask(wire.SyncVersion)
	}
	if ctx.Err() != nil && f.wasted == 0 { // false data counts even if its check has outlasted the turn
		return ctx.Err()
	}
	if f.failing {
		c.sources.failed(f.peer, f.wasted)
	}
	return err
}

// ask sends a request on a new stream, and takes what comes.
func (f *fetch) ask(version byte) error {
	c := f.client
	s, err := c.Host.Open(f.ctx, f.peer, p2p.Sync)
	if err != nil {
		return err
	}
	defer s.Reset()
	defer context.AfterFunc(f.ctx, s.Reset)()
	f.s = s
	s.SetWriteDeadline(time.Now().Add(c.RPC))
	request := wire.SyncRequest{Seq: f.sent}
	if c.Prover != nil {
		request.Known = c.Prover.Known()
	}
	if err := s.Send(request.EncodeAs(version)); err != nil {
		return err
	}
	return f.run()
}

// queuedWithin is how fast a frame is read that has arrived before.
const queuedWithin = time.Millisecond

// recv reads the next frame, which is never empty, within the peer's time.
func (f *fetch) recv() ([]byte, error) {
	began, limit := time.Now(), f.frameTime()
	f.s.SetReadDeadline(began.Add(limit))
	frame, err := f.s.Recv()
	switch {
	case err != nil && time.Since(began) >= limit:
		return nil, f.tooSlow()
	case err != nil:
		return nil, err
	case len(frame) == 0:
		return nil, wire.ErrFrame
	}
	f.greeted, f.queued = true, time.Since(began) < queuedWithin
	return frame, f.pace.count(f.ctx, frame[0], began)
}

// frameTime bounds the wait for one frame. A peer sends one each wire.SyncEvery to a
// node that is level with it, so a few missing ones mean that the peer is frozen.
func (f *fetch) frameTime() time.Duration {
	if f.prog.Done {
		return min(f.client.FrameTimeout, starvedAfter)
	}
	return min(f.client.FrameTimeout, starvedAfter<<f.pace.patience)
}

func (f *fetch) run() error {
	for {
		frame, err := f.recv()
		if err != nil {
			return err
		} else if f.sizeProof != nil && frame[0] != wire.SyncState {
			return wire.ErrFrame
		}
		switch frame[0] {
		case wire.SyncSize:
			f.sizeProof = frame[1:]
		case wire.SyncState:
			err = f.takeState(frame[1:])
		case wire.SyncEntries:
			err = f.takeEntries(frame[1:])
		case wire.SyncBeat:
			var m wire.BeatFrame
			if m, err = wire.DecodeBeatFrame(frame[1:]); err == nil {
				f.heard(m)
			}
		default:
			err = wire.ErrFrame
		}
		if err != nil {
			return err
		}
		if f.sizeProof != nil { // its state follows
			continue
		}
		f.report()
		if f.stop(f.prog) {
			return nil
		}
		if err := f.starves(); err != nil {
			return err
		}
	}
}

// starves refuses a peer that holds this node back, knowingly or not.
func (f *fetch) starves() error {
	if f.prog.Done && f.sent > 0 && !f.client.Node.Overtaken() &&
		(f.client.Prover == nil || f.client.Prover.Lacking() <= starvedAfter) {
		f.pace.restart()
		f.client.sources.forget()
		return nil
	}
	return f.slow()
}

// slow refuses a peer that sends too little.
func (f *fetch) slow() error {
	if f.pace.kept() {
		return nil
	}
	return f.tooSlow()
}

func (f *fetch) tooSlow() error {
	f.failing = true
	return machine.Refuse(wire.CodeNotReady, "ask another node", "node %s sends too little although there is more", f.peer)
}

// exceeded cuts off a peer that has gone beyond a bound.
func (f *fetch) exceeded(format string, args ...any) error {
	err := machine.Refuse(wire.CodeTooLarge, "ask another node", format, args...)
	f.failing = true
	f.client.Host.Exceeded(f.peer, err)
	return err
}

// heard takes the peer's report of how far the log is.
func (f *fetch) heard(m wire.BeatFrame) {
	f.prog.Target = m.Target + 1
	f.client.Node.Heard(m, f.queued)
}

// report tells how far the fetch is.
func (f *fetch) report() {
	f.prog.Index = f.client.state.At().Seq + 1
	f.prog.Done = f.prog.Target > 0 && f.sent+1 >= f.prog.Target
	f.prog.Elapsed = time.Since(f.start)
	if f.client.OnProgress != nil {
		f.client.OnProgress(f.prog)
	}
}

// proven checks that the log which these entries lead to is signed, before any
// is applied, and begins the state where there is none.
func (f *fetch) proven(m wire.EntriesFrame) error {
	prover := f.client.Prover
	if prover == nil {
		return nil
	}
	if err := prover.CheckLog(m.Proof, machine.Checkpoint{Seq: m.Seq, Size: m.Head.Size,
		Root: m.Head.Root}); err != nil || f.client.state.At().Seq > 0 {
		return err
	}
	f.client.state.Applying.Lock()
	defer f.client.state.Applying.Unlock()
	if err := prover.Begin(); err != nil {
		return err
	}
	return f.client.state.LoadPosition()
}

// takeEntries applies a frame of entries if they lead to the head that came with them,
// and writes them to disk: raft's log may not have them.
func (f *fetch) takeEntries(b []byte) error {
	m, err := wire.DecodeEntriesFrame(b)
	if err != nil {
		return err
	}
	if len(m.Entries) == 0 || m.Seq != f.sent+uint64(len(m.Entries)) {
		return wire.ErrFrame
	}
	if m.Oversized() {
		return f.exceeded("a frame of the sync stream has more than %d entries or %d bytes before the last",
			wire.SyncBatch, wire.SyncBatchSize)
	}
	if err := f.client.awaitRoom(f.ctx); err != nil {
		return err
	}
	began := time.Now()
	if err = f.proven(m); err == nil {
		began, err = f.client.state.ApplyProven(m)
	}
	if err != nil {
		f.failing, f.wasted = true, time.Since(began)
		return err
	}
	if err := f.client.Store.Flush(f.ctx); err != nil {
		return err
	}
	f.sent = m.Seq
	for _, e := range m.Entries { // the rest of the frame may be padding
		f.pace.got += int64(len(e))
	}
	f.heard(m.BeatFrame)
	return nil
}

// awaitRoom holds an observer up while its disk is full.
func (c *syncClient) awaitRoom(ctx context.Context) error {
	for c.Store.Room() == store.Full {
		select {
		case <-time.After(tasks.RoomEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
