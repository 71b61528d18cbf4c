package raftpath

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// fetch takes state and entries from one peer until stop says so, ctx ends or
// the stream fails. Raft may apply the same entries meanwhile.
type fetch struct {
	p       *Path
	ctx     context.Context
	s       *p2p.Stream
	peer    string
	start   time.Time
	prog    Progress
	stop    func(Progress) bool
	sent    uint64 // entry up to which the peer has sent everything
	greeted bool   // a frame has come

	// Since this node last lacked nothing, as far as it knows:
	waited time.Duration // for frames of the peer
	got    int64         // bytes of state and entries that came
}

// fetchFrom runs one fetch.
func (p *Path) fetchFrom(ctx context.Context, peer string, stop func(Progress) bool) error {
	s, err := p.cfg.Host.Open(ctx, peer, p2p.Sync)
	if err != nil {
		return err
	}
	defer s.Reset()
	defer context.AfterFunc(ctx, s.Reset)()
	f := &fetch{p: p, ctx: ctx, s: s, peer: peer, start: time.Now(), prog: Progress{From: peer}, stop: stop, sent: p.pos.get().seq}
	s.SetWriteDeadline(time.Now().Add(p.cfg.Timing.RPC))
	request := syncRequest{seq: f.sent}
	if p.cfg.Prover != nil {
		request.known = p.cfg.Prover.Known()
	}
	if err := s.Send(request.encode()); err != nil {
		return err
	}
	if err = f.run(); ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

func (f *fetch) recv() ([]byte, error) {
	began := time.Now()
	f.s.SetReadDeadline(began.Add(f.frameTime()))
	frame, err := f.s.Recv()
	f.waited, f.greeted = f.waited+time.Since(began), true
	if err == nil && len(frame) == 0 {
		err = errFrame
	}
	return frame, err
}

// frameTime bounds the wait for one frame. A peer sends one each syncEvery to a
// node that is level with it, so a few missing ones mean that the peer is frozen.
func (f *fetch) frameTime() time.Duration {
	if f.prog.Done || !f.greeted {
		return min(f.p.cfg.Timing.CatchUp, starvedAfter)
	}
	return f.p.cfg.Timing.CatchUp
}

func (f *fetch) run() error {
	for {
		frame, err := f.recv()
		if err != nil {
			return err
		}
		switch frame[0] {
		case syncState:
			err = f.takeState(frame[1:])
		case syncEntries:
			err = f.takeEntries(frame[1:])
		case syncBeat:
			var m beatFrame
			if m, err = decodeBeatFrame(frame[1:]); err == nil {
				f.heard(m)
			}
		default:
			err = errFrame
		}
		if err != nil {
			return err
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

// A peer that has what this node lacks sends so many bytes a second at least, but
// for a first delay.
const (
	starvedAfter = 5 * syncEvery
	slowest      = 1 << 20
)

// starves refuses a peer that holds this node back, knowingly or not.
func (f *fetch) starves() error {
	if f.prog.Done && f.sent > 0 && (f.p.cfg.Prover == nil || f.p.cfg.Prover.Lacking() <= starvedAfter) {
		f.waited, f.got = 0, 0
		f.p.starved.Store(0)
		return nil
	}
	return f.slow()
}

// slow refuses one that sends too little. A node that finds no faster one comes
// back to it, and is more patient each time.
func (f *fetch) slow() error {
	starved := f.p.starved.Load()
	if f.waited <= (starvedAfter+time.Duration(f.got)*time.Second/slowest)<<starved {
		return nil
	}
	f.p.starved.Store(min(starved+1, 10))
	return machine.Refuse(CodeNotReady, "ask another node", "node %s sends too little although there is more", f.peer)
}

func (f *fetch) heard(m beatFrame) {
	f.prog.Target = m.target + 1
	if f.p.running() == nil {
		f.p.hear(m.leader, m.target)
	}
	if !f.p.cfg.Provisional && m.group.epoch > 0 {
		f.p.enterPlain(m.group)
	}
}

// report tells how far the fetch is.
func (f *fetch) report() {
	f.prog.Index = f.p.pos.get().seq + 1
	f.prog.Done = f.prog.Target > 0 && f.sent+1 >= f.prog.Target
	f.prog.Elapsed = time.Since(f.start)
	if f.p.cfg.OnProgress != nil {
		f.p.cfg.OnProgress(f.prog)
	}
}

// takeState puts a peer's state in the place of this node's. Its hash shows
// that it arrived whole, and the proof that it is true.
func (f *fetch) takeState(b []byte) error {
	m, err := decodeStateHeader(b)
	if err != nil {
		return err
	}
	f.prog.Of, f.prog.Done = m.size, false
	p := f.p
	forked, err := f.replace(m)
	if err != nil {
		return err
	}
	f.sent = m.seq
	call(p.cfg.OnReplaced)
	if forked {
		call(p.cfg.OnRevoked)
	}
	return nil
}

// replace reports whether this node had applied entries that the new state lacks.
func (f *fetch) replace(m stateHeader) (forked bool, err error) {
	p, r := f.p, &stateReader{f: f}
	p.applying.Lock()
	defer p.applying.Unlock()
	if err := p.Fatal(); err != nil {
		return false, halted(err)
	}
	own := p.pos.get()
	if m.seq <= own.seq { // old copies are signed too
		return false, machine.Refuse(CodeNotReady, "ask another node", "the state of %s ends at entry %d, this node's at %d", f.peer, m.seq, own.seq)
	}
	_, err = p.cfg.Store.Replace(r, func(sum store.Sum, state machine.Tx) error {
		if err := f.checkState(m, sum, state); err != nil || len(r.piece) > 0 { // bytes behind the state's end
			return errors.Join(err, errFrame)
		}
		head, err := p.headAt(state, own.seq)
		if forked = err == nil && own.seq > p.pos.getFinal() && head != own.head; forked {
			call(p.cfg.OnRevoking)
		}
		return err
	})
	if err != nil {
		return false, err
	}
	p.dumps.retake(m)
	if x := p.running(); forked && x != nil {
		x.closed.Store(true)
		_ = x.diverge(x.cursor.Load().index) // for raft's callers
	}
	p.revocable.changing.Lock()
	defer p.revocable.changing.Unlock()
	p.revocable.dropAfter(0)
	defer p.pos.setFinal(m.seq)
	return forked, p.loadPosition()
}

func (f *fetch) checkState(m stateHeader, sum store.Sum, state machine.Tx) error {
	seq, _, err := f.p.cfg.Applier.Head(state)
	if err == nil && seq != m.seq {
		err = machine.Refuse(CodeDiverged, "ask another node", "the state of %s ends at entry %d, not at %d", f.peer, seq, m.seq)
	}
	if err != nil || f.p.cfg.Prover == nil {
		return err
	}
	return f.p.cfg.Prover.CheckState(m.proof, sum, state, m.last)
}

// stateReader is a state's stream as it comes, byte by byte so that nothing
// behind its end is read.
type stateReader struct {
	f     *fetch
	piece []byte
}

func (r *stateReader) fill() error {
	if len(r.piece) > 0 {
		return nil
	}
	frame, err := r.f.recv()
	if err != nil {
		return err
	}
	if frame[0] != syncData || len(frame) == 1 {
		return errFrame
	}
	r.piece = frame[1:]
	r.f.prog.Bytes += int64(len(r.piece))
	r.f.got += int64(len(r.piece))
	r.f.report()
	return r.f.slow()
}

func (r *stateReader) Read(b []byte) (int, error) {
	if err := r.fill(); err != nil {
		return 0, noEOF(err)
	}
	n := copy(b, r.piece)
	r.piece = r.piece[n:]
	return n, nil
}

func (r *stateReader) ReadByte() (byte, error) {
	if err := r.fill(); err != nil {
		return 0, noEOF(err)
	}
	b := r.piece[0]
	r.piece = r.piece[1:]
	return b, nil
}

// noEOF keeps a connection's end from looking like the state's.
func noEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// proven checks that the log which these entries lead to is signed, before any
// is applied, and begins the state where there is none.
func (f *fetch) proven(m entriesFrame) error {
	prover := f.p.cfg.Prover
	if prover == nil {
		return nil
	}
	if err := prover.CheckLog(m.proof, machine.Checkpoint{Seq: m.seq, Size: m.head.size, Root: m.head.root}); err != nil || f.p.pos.get().seq > 0 {
		return err
	}
	f.p.applying.Lock()
	defer f.p.applying.Unlock()
	if err := prover.Begin(); err != nil {
		return err
	}
	return f.p.loadPosition()
}

// takeEntries applies a frame of entries if they lead to the head that came with them,
// and writes them to disk: raft's log may not have them.
func (f *fetch) takeEntries(b []byte) error {
	m, err := decodeEntriesFrame(b)
	if err != nil {
		return err
	}
	if len(m.entries) == 0 || m.seq != f.sent+uint64(len(m.entries)) {
		return errFrame
	}
	if err := f.proven(m); err != nil {
		return err
	}
	if err := f.p.awaitRoom(f.ctx); err != nil {
		return err
	}
	if err := f.p.applyProven(m); err != nil {
		return err
	}
	if err := f.p.cfg.Store.Flush(f.ctx); err != nil {
		return err
	}
	f.sent, f.got = m.seq, f.got+int64(len(b))
	f.heard(m.beatFrame)
	return nil
}

// applyProven applies those entries of a frame that this node lacks, and makes all final.
func (p *Path) applyProven(m entriesFrame) (err error) {
	p.applying.Lock()
	defer p.applying.Unlock()
	switch seq, check := p.pos.get().seq, endsAt(m.head); {
	case seq+uint64(len(m.entries)) < m.seq:
		return machine.Refuse(CodeNotReady, "ask again", "entries have been revoked meanwhile")
	case seq < m.seq:
		_, err = p.apply(m.entries[uint64(len(m.entries))-(m.seq-seq):], applyRules{check: check})
	default:
		err = p.cfg.Store.View(func(tx machine.Tx) error {
			head, err := p.headAt(tx, m.seq)
			if err == nil && head != m.head {
				err = disproven{check(tx, position{seq: m.seq, head: head})}
			}
			return err
		})
	}
	if err == nil {
		p.finalize(m.seq)
	}
	return err
}
