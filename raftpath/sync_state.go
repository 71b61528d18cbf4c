package raftpath

import (
	"context"
	"crypto/sha256"
	"io"
	"os"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// A peer's state is taken in four steps: its proofs are verified, it is downloaded to a side
// file and hashed, it is loaded into a fresh database, and that is installed. Only the last
// step holds a lock, and no byte is parsed before the signed hash has matched.

// takeState puts a peer's state in the place of this node's.
func (f *fetch) takeState(b []byte) error {
	m, err := decodeStateHeader(b)
	if err != nil {
		return err
	}
	if err := f.p.lacks(m.seq); err != nil { // old copies are signed too
		return err
	}
	sum, err := f.checkOffer(m)
	if err != nil {
		return err
	}
	sized := f.sizeProof != nil
	f.prog.Of, f.prog.Done, f.sizeProof = m.size, false, nil
	f.failing = true
	f.p.sources.downloads.Add(1)
	defer f.p.sources.downloads.Add(-1)
	var forked bool
	install := func(state io.Reader) (err error) {
		forked, err = f.replace(m, state)
		return err
	}
	r := &stateReader{f: f, seq: m.seq}
	if f.p.cfg.Prover == nil { // peers are trusted, and the length is not known
		err = install(r)
	} else {
		err = f.download(r, m.size, sum, install)
	}
	if err != nil {
		return err
	}
	f.sent, f.failing = m.seq, false
	f.p.log.Info("a peer's snapshot is installed", "from", f.peer, "entry", m.seq, "size_signed", sized)
	call(f.p.cfg.OnReplaced)
	if forked {
		call(f.p.cfg.OnRevoked)
	}
	return nil
}

// lacks refuses a state that would not take this node further.
func (p *Path) lacks(seq uint64) error {
	if err := p.Fatal(); err != nil {
		return halted(err)
	}
	if own := p.pos.get().seq; seq <= own {
		return machine.Refuse(CodeNotReady, "ask another node", "the peer's state ends at entry %d, this node's at %d", seq, own)
	}
	return nil
}

// checkOffer decides whether to download an announced state, and returns its signed hash; zero if
// the prover can verify only a state that has come.
func (f *fetch) checkOffer(m stateHeader) (store.Sum, error) {
	sizer, ok := f.p.cfg.Prover.(sizeProver)
	if !ok {
		if f.p.cfg.Prover != nil && m.size > max(f.unsized, unsizedFloor) {
			return store.Sum{}, unsizedOffer{m.size}
		}
		return store.Sum{}, nil
	}
	began := time.Now()
	leaves, sum, size, err := sizer.CheckOffer(m.proof, f.sizeProof)
	if err != nil {
		f.failing, f.wasted = true, time.Since(began)
		return sum, err
	}
	final, err := f.p.finalPosition()
	switch {
	case err != nil:
		return sum, err
	case leaves <= final.head.size: // no signature covers the entry's number
		return sum, machine.Refuse(CodeNotReady, "ask another node", "the state of %s ends at %d leaves, this node's at %d", f.peer, leaves, final.head.size)
	case size > 0 && uint64(m.size) > size:
		return sum, f.exceeded("it announces %d bytes of a state that has %d", m.size, size)
	case size == 0 && m.size > f.unsized:
		return sum, unsizedOffer{m.size}
	}
	return sum, nil
}

// finalPosition is that of the last final entry.
func (p *Path) finalPosition() (at position, err error) {
	err = p.cfg.Store.ViewFinal(func(tx machine.Tx) (err error) {
		at, err = p.positionOf(tx)
		return err
	})
	return at, err
}

// download stores a state of a known length in a side file, and passes it to use if it has the hash.
// The file is among the dumps, so that a start and a purge delete what a crash has left.
func (f *fetch) download(r *stateReader, size int64, sum store.Sum, use func(io.Reader) error) error {
	file, err := os.CreateTemp(f.p.dumps.dir, "download")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	// The database needs as much room again.
	r.keepFree = f.p.cfg.Store.Free()/2 + store.Reserve
	hash := sha256.New()
	err = writeDump(file, func(w io.Writer) error {
		hashed, err := io.CopyN(io.MultiWriter(w, hash), r, max(size-sha256.Size, 0))
		if err == nil {
			_, err = io.CopyN(w, r, size-hashed) // the stream ends with its hash
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case len(r.piece) > 0:
		return f.exceeded("it sends more than the %d bytes of state that it has announced", size)
	case sum != store.Sum{} && sum != store.Sum(hash.Sum(nil)): // its disk may be at fault
		return machine.Refuse(store.CodeBadStream, "ask another node", "the state of %s does not have the signed hash", f.peer)
	}
	return readDump(file, func(state io.Reader, _ int64) error { return use(untilDone{f.ctx, state}) })
}

// untilDone is a reader that ends with a context.
type untilDone struct {
	ctx context.Context
	r   io.Reader
}

func (u untilDone) Read(b []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.r.Read(b)
}

// replace loads and installs a state, and reports whether this node had applied entries that it lacks.
func (f *fetch) replace(m stateHeader, stream io.Reader) (forked bool, err error) {
	p, locked := f.p, false
	defer func() {
		if locked {
			p.applying.Unlock()
		}
	}()
	err = p.keeper.replaceState(f.ctx, stream, func(sum store.Sum, state machine.Tx) (err error) {
		if r, direct := stream.(*stateReader); direct && len(r.piece) > 0 { // bytes behind the state's end
			return errFrame
		}
		if err := f.checkState(m, sum, state); err != nil {
			return err
		}
		p.applying.Lock()
		locked = true
		forked, err = p.giveWay(m.seq, state)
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

// giveWay prepares this node for a state that ends at entry seq, and reports whether that revokes
// entries. The caller holds applying.
func (p *Path) giveWay(seq uint64, state machine.Tx) (forked bool, err error) {
	if err := p.lacks(seq); err != nil {
		return false, err
	}
	own := p.pos.get()
	head, err := p.headAt(state, own.seq)
	if forked = err == nil && own.seq > p.pos.getFinal() && head != own.head; forked {
		call(p.cfg.OnRevoking)
	}
	return forked, err
}

// stateReader is a state's stream as it comes, byte by byte so that nothing behind its end is read.
type stateReader struct {
	f        *fetch
	seq      uint64 // of the state's last entry
	keepFree uint64 // bytes of the disk
	piece    []byte
}

func (r *stateReader) fill() error {
	if len(r.piece) > 0 {
		return nil
	}
	f := r.f
	if err := f.p.lacks(r.seq); err != nil { // raft or a new group has brought the entries
		return err
	}
	if free := f.p.cfg.Store.Free(); free < r.keepFree {
		return machine.Refuse(CodeDiskFull, "free space on the disk of the data directory", "the state of %s does not fit twice on this node's disk", f.peer)
	}
	frame, err := f.recv()
	if err == io.EOF { // the connection's end must not look like the state's
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	if frame[0] != syncData || len(frame) == 1 {
		return errFrame
	}
	r.piece = frame[1:]
	f.prog.Bytes += int64(len(r.piece))
	f.pace.got += int64(len(r.piece))
	f.report()
	return f.slow()
}

func (r *stateReader) Read(b []byte) (int, error) {
	if err := r.fill(); err != nil {
		return 0, err
	}
	n := copy(b, r.piece)
	r.piece = r.piece[n:]
	return n, nil
}

func (r *stateReader) ReadByte() (byte, error) {
	if err := r.fill(); err != nil {
		return 0, err
	}
	b := r.piece[0]
	r.piece = r.piece[1:]
	return b, nil
}
