package raftpath

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/p2p"
	"github.com/deliberd/deliberd/store"
)

// fetch takes state and entries from one peer until stop says so, ctx ends or
// the stream fails. It returns the last entry it applied; nil when none.
type fetch struct {
	p      *Path
	ctx    context.Context
	s      *p2p.Stream
	peer   string
	start  time.Time
	prog   Progress
	last   *raft.Log // the last applied entry, as it came
	stop   func(Progress) bool
	sent   uint64 // raft index up to which the peer has sent everything, by its own account
	ask    bool   // where raft's log stands is to be asked of the voters
	config uint64 // raft index of the last configuration that the peer has sent

	// Since this node last lacked nothing, as far as it knows:
	waited time.Duration // for frames of the peer
	got    int64         // bytes of state and entries that came
}

// fetchFrom runs one fetch.
func (p *Path) fetchFrom(ctx context.Context, peer string, stop func(Progress) bool) (last *raft.Log, err error) {
	s, err := p.cfg.Host.Open(ctx, peer, p2p.Sync)
	if err != nil {
		return nil, err
	}
	defer s.Reset()
	end := context.AfterFunc(ctx, s.Reset)
	defer end()
	if placed, err := p.placed(); err != nil {
		return nil, err
	} else if !placed {
		if _, err := p.settle(ctx); err != nil {
			p.log.Info("where raft's log stands is not known yet", "err", err)
		}
	}
	f := &fetch{p: p, ctx: ctx, s: s, peer: peer, start: time.Now(), prog: Progress{From: peer}, stop: stop, ask: true}
	head := p.Head()
	seq, _ := p.Applied()
	f.sent = head.Index
	s.SetWriteDeadline(time.Now().Add(p.cfg.Timing.RPC))
	request := syncRequest{generation: head.Generation, index: head.Index, term: head.Term, seq: seq}
	if p.cfg.Prover != nil {
		request.known = p.cfg.Prover.Known()
	}
	if err := s.Send(request.encode()); err != nil {
		return nil, err
	}
	err = f.run()
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	return f.last, err
}

func (f *fetch) recv() ([]byte, error) {
	began := time.Now()
	f.s.SetReadDeadline(began.Add(f.frameTime()))
	frame, err := f.s.Recv()
	f.waited += time.Since(began)
	if err == nil && len(frame) == 0 {
		err = errFrame
	}
	return frame, err
}

// frameTime bounds the wait for one frame. A peer sends one each syncEvery to a
// node that is level with it, so a few missing ones mean that the peer is frozen.
func (f *fetch) frameTime() time.Duration {
	if f.prog.Done {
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
				err = f.settle()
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
	seq, _ := f.p.Applied()
	if seq > 0 && f.sent >= f.prog.Target && (f.p.cfg.Prover == nil || f.p.cfg.Prover.Lacking() <= starvedAfter) {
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
	f.prog.Target = m.target
	f.p.hear(m.leader, m.target)
}

// report tells how far the fetch is.
func (f *fetch) report() {
	f.prog.Index = f.p.Head().Index
	f.prog.Done = f.prog.Target > 0 && f.sent >= f.prog.Target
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
	f.prog.Of = m.size
	p, replaced := f.p, false
	defer func() {
		if replaced && p.cfg.OnReplaced != nil {
			p.cfg.OnReplaced()
		}
	}()
	p.applying.Lock()
	defer p.applying.Unlock()
	if err := p.Fatal(); err != nil {
		return halted(err)
	}
	before := p.Head()
	if f.s.Generation() == before.Generation && m.last.Index < before.Index {
		return machine.Refuse(CodeNotReady, "ask another node", "the state of %s ends at raft index %d, behind this node's %d", f.peer, m.last.Index, before.Index)
	}
	r := &stateReader{f: f}
	check := func(sum store.Sum, state machine.Tx) error {
		if len(r.piece) > 0 { // bytes behind the state's end
			return errFrame
		}
		head, err := ReadHead(state)
		if err == nil && (head.Index != m.last.Index || head.Term != m.last.Term) {
			err = machine.Refuse(CodeDiverged, "ask another node", "the state of %s ends at raft index %d, the entry that came with it is %d", f.peer, head.Index, m.last.Index)
		}
		if err == nil {
			err = f.notOlder(head, state)
		}
		if err != nil || p.cfg.Prover == nil {
			return err
		}
		return p.cfg.Prover.CheckState(m.proof, sum, state, m.last.Data)
	}
	if _, err := p.cfg.Store.Replace(r, check); err != nil {
		return err
	}
	replaced = true
	if err := p.loadHead(); err != nil {
		return err
	}
	f.last, f.sent = m.last, m.last.Index
	if err := p.setPlaced(true); err != nil {
		return err
	}
	if before.ConfigIndex != p.Head().ConfigIndex {
		p.configured(before, p.Head())
	}
	return nil
}

// notOlder refuses a state that would undo what this node has applied. Old copies
// are signed too, and the generation that a peer greets with is only its word.
func (f *fetch) notOlder(head Head, state machine.Tx) error {
	own, _ := f.p.Applied()
	seq, _, err := f.p.cfg.Applier.Head(state)
	if err == nil && cmp.Or(cmp.Compare(head.Generation, f.p.Head().Generation), cmp.Compare(seq, own)) < 0 {
		err = machine.Refuse(CodeNotReady, "ask another node", "the state of %s ends at entry %d of generation %d, behind this node's", f.peer, seq, head.Generation)
	}
	return err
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
	if f.p.Head().Index == 0 {
		if err := prover.Begin(); err != nil {
			return err
		}
	}
	if !slices.ContainsFunc(m.entries, func(l *raft.Log) bool { return l.Type == raft.LogCommand }) {
		return nil // raft's own: they change nothing that is decided
	}
	return prover.CheckLog(m.proof, m.check)
}

// takeEntries applies a frame of entries in one transaction, which does not
// commit when this node's decision log then differs from the peer's.
func (f *fetch) takeEntries(b []byte) error {
	m, err := decodeEntriesFrame(b)
	if err != nil {
		return err
	}
	if len(m.entries) == 0 || m.entries[0].Index <= f.p.Head().Index {
		return errFrame
	}
	f.heard(m.beatFrame)
	if err := f.proven(m); err != nil {
		return err
	}
	if err := f.p.awaitRoom(f.ctx); err != nil {
		return err
	}
	last := m.entries[len(m.entries)-1]
	if f.p.cfg.Prover != nil {
		if err := f.p.setPlaced(false); err != nil {
			return err
		}
		for _, l := range m.entries {
			if isConfiguration(l) {
				f.ask, f.config = true, l.Index
			}
		}
		m.entries = slices.DeleteFunc(m.entries, isConfiguration)
	}
	_, err = f.p.apply(m.entries, func(tx machine.Tx) error {
		if err := f.covers(tx, m.check); err != nil {
			return err
		}
		own, err := f.p.checkpointIn(tx, m.check.Seq)
		if err != nil || m.check.Seq == 0 || own == m.check {
			return err
		}
		return machine.Refuse(CodeDiverged, "compare the two nodes' logs; do not act on either",
			"after entry %d node %s computed the decision log %x (size %d), this node %x (size %d)",
			m.check.Seq, f.peer, m.check.Root[:8], m.check.Size, own.Root[:8], own.Size)
	})
	if err != nil {
		return err
	}
	for _, l := range m.entries {
		f.got += int64(len(l.Data))
	}
	f.last, f.sent = last, last.Index
	if last.Index >= m.target {
		return f.settle()
	}
	return nil
}

func isConfiguration(l *raft.Log) bool { return l.Type == raft.LogConfiguration }

// settle has the voters say where raft's log stands, once the peer has sent all
// that it has, and again after changes of raft's configuration, until they have them.
func (f *fetch) settle() error {
	if seq, _ := f.p.Applied(); !f.ask || seq == 0 || f.p.cfg.Prover == nil {
		return nil
	}
	l, err := f.p.settle(f.ctx)
	f.ask = err != nil || l.head.ConfigIndex < f.config
	return err
}

// covers checks that the proven head is that after the last entry: what comes
// behind it is proven by nobody.
func (f *fetch) covers(tx machine.Tx, check machine.Checkpoint) error {
	if f.p.cfg.Prover == nil {
		return nil
	}
	seq, _, err := f.p.cfg.Applier.Head(tx)
	if err == nil && check.Seq != seq {
		err = machine.Refuse(CodeDiverged, "ask another node", "node %s proves the log after entry %d, and sends entries up to %d", f.peer, check.Seq, seq)
	}
	return err
}
