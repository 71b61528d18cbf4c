package raftpath

import (
	"context"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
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
	queued  bool   // the last frame was waiting already, so its target may be old

	sizeProof []byte // of the state that is announced next
	unsized   int64  // up to how many bytes a state without a signed size is taken

	pace    pace
	failing bool          // if the fetch ends now, that counts against the peer
	wasted  time.Duration // on checking what was false
}

// fetchSource runs one fetch. It ends with [unsizedOffer] if the peer offers a state that has no
// signed size and is larger than the source allows.
func (p *Path) fetchSource(ctx context.Context, from source, stop func(Progress) bool) error {
	f := &fetch{p: p, ctx: ctx, peer: from.peer, start: time.Now(), prog: Progress{From: from.peer}, stop: stop,
		sent: p.pos.get().seq, unsized: from.unsized, pace: pace{patience: p.sources.patience(from.peer)}}
	err := f.ask(sizedVersion)
	if r, ok := machine.IsRefusal(err); ok && r.Code == machine.CodeMalformed && !f.greeted {
		err = f.ask(syncVersion)
	}
	if ctx.Err() != nil && f.wasted == 0 { // false data counts even if its check has outlasted the turn
		return ctx.Err()
	}
	if f.failing {
		p.sources.failed(f.peer, f.wasted)
	}
	return err
}

// ask sends a request on a new stream, and takes what comes.
func (f *fetch) ask(version byte) error {
	p := f.p
	s, err := p.cfg.Host.Open(f.ctx, f.peer, p2p.Sync)
	if err != nil {
		return err
	}
	defer s.Reset()
	defer context.AfterFunc(f.ctx, s.Reset)()
	f.s = s
	s.SetWriteDeadline(time.Now().Add(p.cfg.Timing.RPC))
	request := syncRequest{seq: f.sent}
	if p.cfg.Prover != nil {
		request.known = p.cfg.Prover.Known()
	}
	if err := s.Send(request.encodeAs(version)); err != nil {
		return err
	}
	return f.run()
}

// queuedWithin is how fast a frame is read that has arrived before.
const queuedWithin = time.Millisecond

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
		return nil, errFrame
	}
	f.greeted, f.queued = true, time.Since(began) < queuedWithin
	return frame, f.pace.count(f.ctx, frame[0], began)
}

// frameTime bounds the wait for one frame. A peer sends one each syncEvery to a
// node that is level with it, so a few missing ones mean that the peer is frozen.
func (f *fetch) frameTime() time.Duration {
	if f.prog.Done {
		return min(f.p.cfg.Timing.CatchUp, starvedAfter)
	}
	return min(f.p.cfg.Timing.CatchUp, starvedAfter<<f.pace.patience)
}

func (f *fetch) run() error {
	for {
		frame, err := f.recv()
		if err != nil {
			return err
		} else if f.sizeProof != nil && frame[0] != syncState {
			return errFrame
		}
		switch frame[0] {
		case syncSize:
			f.sizeProof = frame[1:]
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
	if f.prog.Done && f.sent > 0 && !f.p.overtaken() && (f.p.cfg.Prover == nil || f.p.cfg.Prover.Lacking() <= starvedAfter) {
		f.pace.restart()
		f.p.sources.forget()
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
	return machine.Refuse(CodeNotReady, "ask another node", "node %s sends too little although there is more", f.peer)
}

// exceeded cuts off a peer that has gone beyond a bound.
func (f *fetch) exceeded(format string, args ...any) error {
	err := machine.Refuse(CodeTooLarge, "ask another node", format, args...)
	f.failing = true
	f.p.cfg.Host.Exceeded(f.peer, err)
	return err
}

func (f *fetch) heard(m beatFrame) {
	f.prog.Target = m.target + 1
	if x := f.p.running(); x == nil {
		f.p.hear(m.leader, m.target)
	} else if m.leader != "" && !f.queued && f.p.pos.get().seq >= m.target {
		x.markSynced()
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
	if m.oversized() {
		return f.exceeded("a frame of the sync stream has more than %d entries or %d bytes before the last", syncBatch, syncBatchSize)
	}
	if err := f.p.awaitRoom(f.ctx); err != nil {
		return err
	}
	began := time.Now()
	if err = f.proven(m); err == nil {
		began, err = f.p.applyProven(m)
	}
	if err != nil {
		f.failing, f.wasted = true, time.Since(began)
		return err
	}
	if err := f.p.cfg.Store.Flush(f.ctx); err != nil {
		return err
	}
	f.sent = m.seq
	for _, e := range m.entries { // the rest of the frame may be padding
		f.pace.got += int64(len(e))
	}
	f.heard(m.beatFrame)
	return nil
}

// applyProven applies those entries of a frame that this node lacks, and makes all final. It
// returns when its own work began.
func (p *Path) applyProven(m entriesFrame) (began time.Time, err error) {
	p.applying.Lock()
	defer p.applying.Unlock()
	began = time.Now()
	switch seq, check := p.pos.get().seq, endsAt(m.head); {
	case seq+uint64(len(m.entries)) < m.seq:
		return began, machine.Refuse(CodeNotReady, "ask again", "entries have been revoked meanwhile")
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
	return began, err
}
