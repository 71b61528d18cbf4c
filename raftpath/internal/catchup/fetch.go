package catchup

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

// Fetch takes state and entries from one peer until stop says so, ctx ends or
// the stream fails. Raft may apply the same entries meanwhile.
type Fetch struct {
	Client  *Client
	Ctx     context.Context
	S       *p2p.Stream
	peer    string
	start   time.Time
	Prog    Progress
	stop    func(Progress) bool
	sent    uint64 // entry up to which the peer has sent everything
	greeted bool   // a frame has come
	Queued  bool   // the last frame was waiting already, so its target may be old

	sizeProof []byte // of the state that is announced next
	unsized   int64  // up to how many bytes a state without a signed size is taken

	pace    pace
	failing bool          // if the fetch ends now, that counts against the peer
	wasted  time.Duration // on checking what was false
}

// FetchSource runs one fetch. It ends with [unsizedOffer] if the peer offers a state that has no
// signed size and is larger than the source allows.
func (c *Client) FetchSource(ctx context.Context, from Source, stop func(Progress) bool) error {
	f := &Fetch{Client: c, Ctx: ctx, peer: from.Peer, start: time.Now(), Prog: Progress{From: from.Peer}, stop: stop,
		sent: c.State.At().Seq, unsized: from.Unsized, pace: pace{patience: c.Sources.patience(from.Peer)}}
	err := f.ask(wire.SizedVersion)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeMalformed && !f.greeted {
		err = f.ask(wire.SyncVersion)
	}
	if ctx.Err() != nil && f.wasted == 0 { // false data counts even if its check has outlasted the turn
		return ctx.Err()
	}
	if f.failing {
		c.Sources.failed(f.peer, f.wasted)
	}
	return err
}

// ask sends a request on a new stream, and takes what comes.
func (f *Fetch) ask(version byte) error {
	c := f.Client
	s, err := c.Host.Open(f.Ctx, f.peer, p2p.Sync)
	if err != nil {
		return err
	}
	defer s.Reset()
	defer context.AfterFunc(f.Ctx, s.Reset)()
	f.S = s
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

// Recv reads the next frame, which is never empty, within the peer's time.
func (f *Fetch) Recv() ([]byte, error) {
	began, limit := time.Now(), f.frameTime()
	f.S.SetReadDeadline(began.Add(limit))
	frame, err := f.S.Recv()
	switch {
	case err != nil && time.Since(began) >= limit:
		return nil, f.tooSlow()
	case err != nil:
		return nil, err
	case len(frame) == 0:
		return nil, wire.ErrFrame
	}
	f.greeted, f.Queued = true, time.Since(began) < queuedWithin
	return frame, f.pace.count(f.Ctx, frame[0], began)
}

// frameTime bounds the wait for one frame. A peer sends one each wire.SyncEvery to a
// node that is level with it, so a few missing ones mean that the peer is frozen.
func (f *Fetch) frameTime() time.Duration {
	if f.Prog.Done {
		return min(f.Client.FrameTimeout, StarvedAfter)
	}
	return min(f.Client.FrameTimeout, StarvedAfter<<f.pace.patience)
}

func (f *Fetch) run() error {
	for {
		frame, err := f.Recv()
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
				f.Heard(m)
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
		if f.stop(f.Prog) {
			return nil
		}
		if err := f.starves(); err != nil {
			return err
		}
	}
}

// starves refuses a peer that holds this node back, knowingly or not.
func (f *Fetch) starves() error {
	if f.Prog.Done && f.sent > 0 && !f.Client.Node.Overtaken() &&
		(f.Client.Prover == nil || f.Client.Prover.Lacking() <= StarvedAfter) {
		f.pace.restart()
		f.Client.Sources.forget()
		return nil
	}
	return f.slow()
}

// slow refuses a peer that sends too little.
func (f *Fetch) slow() error {
	if f.pace.kept() {
		return nil
	}
	return f.tooSlow()
}

func (f *Fetch) tooSlow() error {
	f.failing = true
	return machine.Refuse(wire.CodeNotReady, "ask another node", "node %s sends too little although there is more", f.peer)
}

// exceeded cuts off a peer that has gone beyond a bound.
func (f *Fetch) exceeded(format string, args ...any) error {
	err := machine.Refuse(wire.CodeTooLarge, "ask another node", format, args...)
	f.failing = true
	f.Client.Host.Exceeded(f.peer, err)
	return err
}

// Heard takes the peer's report of how far the log is.
func (f *Fetch) Heard(m wire.BeatFrame) {
	f.Prog.Target = m.Target + 1
	f.Client.Node.Heard(m, f.Queued)
}

// report tells how far the fetch is.
func (f *Fetch) report() {
	f.Prog.Index = f.Client.State.At().Seq + 1
	f.Prog.Done = f.Prog.Target > 0 && f.sent+1 >= f.Prog.Target
	f.Prog.Elapsed = time.Since(f.start)
	if f.Client.OnProgress != nil {
		f.Client.OnProgress(f.Prog)
	}
}

// proven checks that the log which these entries lead to is signed, before any
// is applied, and begins the state where there is none.
func (f *Fetch) proven(m wire.EntriesFrame) error {
	prover := f.Client.Prover
	if prover == nil {
		return nil
	}
	if err := prover.CheckLog(m.Proof, machine.Checkpoint{Seq: m.Seq, Size: m.Head.Size,
		Root: m.Head.Root}); err != nil || f.Client.State.At().Seq > 0 {
		return err
	}
	f.Client.State.Applying.Lock()
	defer f.Client.State.Applying.Unlock()
	if err := prover.Begin(); err != nil {
		return err
	}
	return f.Client.State.LoadPosition()
}

// takeEntries applies a frame of entries if they lead to the head that came with them,
// and writes them to disk: raft's log may not have them.
func (f *Fetch) takeEntries(b []byte) error {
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
	if err := f.Client.awaitRoom(f.Ctx); err != nil {
		return err
	}
	began := time.Now()
	if err = f.proven(m); err == nil {
		began, err = f.Client.State.ApplyProven(m)
	}
	if err != nil {
		f.failing, f.wasted = true, time.Since(began)
		return err
	}
	if err := f.Client.Store.Flush(f.Ctx); err != nil {
		return err
	}
	f.sent = m.Seq
	for _, e := range m.Entries { // the rest of the frame may be padding
		f.pace.got += int64(len(e))
	}
	f.Heard(m.BeatFrame)
	return nil
}

// awaitRoom holds an observer up while its disk is full.
func (c *Client) awaitRoom(ctx context.Context) error {
	for c.Store.Room() == store.Full {
		select {
		case <-time.After(tasks.RoomEvery):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
