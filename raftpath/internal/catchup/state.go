package catchup

import (
	"context"
	"crypto/sha256"
	"io"
	"os"
	"time"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/dumps"
	"github.com/deliberd/deliberd/raftpath/internal/tasks"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
	"github.com/deliberd/deliberd/store"
)

// A peer's state is taken in four steps: its proofs are verified, it is downloaded to a side
// file and hashed, it is loaded into a fresh database, and that is installed. Only the last
// step holds a lock, and no byte is parsed before the signed hash has matched.

// takeState puts a peer's state in the place of this node's.
func (f *Fetch) takeState(b []byte) error {
	m, err := wire.DecodeStateHeader(b)
	if err != nil {
		return err
	}
	if err := f.Client.State.Lacks(m.Seq); err != nil { // old copies are signed too
		return err
	}
	sum, err := f.checkOffer(m)
	if err != nil {
		return err
	}
	sized := f.sizeProof != nil
	f.Prog.Of, f.Prog.Done, f.sizeProof = m.Size, false, nil
	f.failing = true
	f.Client.Sources.downloads.Add(1)
	defer f.Client.Sources.downloads.Add(-1)
	var forked bool
	install := func(state io.Reader) (err error) {
		forked, err = f.replace(m, state)
		return err
	}
	r := &stateReader{f: f, seq: m.Seq}
	if f.Client.Prover == nil { // peers are trusted, and the length is not known
		err = install(r)
	} else {
		err = f.download(r, m.Size, sum, install)
	}
	if err != nil {
		return err
	}
	f.sent, f.failing = m.Seq, false
	f.Client.Log.Info("a peer's snapshot is installed", "from", f.peer, "entry", m.Seq, "size_signed", sized)
	tasks.Call(f.Client.OnReplaced)
	if forked {
		tasks.Call(f.Client.OnRevoked)
	}
	return nil
}

// checkOffer decides whether to download an announced state, and returns its signed hash; zero if
// the prover can verify only a state that has come.
func (f *Fetch) checkOffer(m wire.StateHeader) (store.Sum, error) {
	sizer, ok := f.Client.Prover.(dumps.SizeProver)
	if !ok {
		if f.Client.Prover != nil && m.Size > max(f.unsized, UnsizedFloor) {
			return store.Sum{}, unsizedOffer{m.Size}
		}
		return store.Sum{}, nil
	}
	began := time.Now()
	leaves, sum, size, err := sizer.CheckOffer(m.Proof, f.sizeProof)
	if err != nil {
		f.failing, f.wasted = true, time.Since(began)
		return sum, err
	}
	final, err := f.Client.State.FinalPosition()
	switch {
	case err != nil:
		return sum, err
	case leaves <= final.Head.Size: // no signature covers the entry's number
		return sum, machine.Refuse(wire.CodeNotReady, "ask another node",
			"the state of %s ends at %d leaves, this node's at %d", f.peer, leaves, final.Head.Size)
	case size > 0 && uint64(m.Size) > size:
		return sum, f.exceeded("it announces %d bytes of a state that has %d", m.Size, size)
	case size == 0 && m.Size > f.unsized:
		return sum, unsizedOffer{m.Size}
	}
	return sum, nil
}

// download stores a state of a known length in a side file, and passes it to use if it has the hash.
// The file is among the dumps, so that a start and a purge delete what a crash has left.
func (f *Fetch) download(r *stateReader, size int64, sum store.Sum, use func(io.Reader) error) error {
	file, err := os.CreateTemp(f.Client.Dumps.Dir, "download")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	// The database needs as much room again.
	r.keepFree = f.Client.Store.Free()/2 + store.Reserve
	hash := sha256.New()
	err = dumps.WriteStream(file, func(w io.Writer) error {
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
		return machine.Refuse(store.CodeBadStream, "ask another node", "the state of %s does not have the signed hash",
			f.peer)
	}
	return dumps.ReadStream(file, func(state io.Reader, _ int64) error { return use(untilDone{f.Ctx, state}) })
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
func (f *Fetch) replace(m wire.StateHeader, stream io.Reader) (forked bool, err error) {
	c, locked := f.Client, false
	defer func() {
		if locked {
			c.State.Applying.Unlock()
		}
	}()
	err = c.Keeper.ReplaceState(f.Ctx, stream, func(sum store.Sum, state machine.Tx) (err error) {
		if r, direct := stream.(*stateReader); direct && len(r.piece) > 0 { // bytes behind the state's end
			return wire.ErrFrame
		}
		if err := f.checkState(m, sum, state); err != nil {
			return err
		}
		c.State.Applying.Lock()
		locked = true
		forked, err = c.State.GiveWay(m.Seq, state)
		return err
	})
	if err != nil {
		return false, err
	}
	c.Dumps.Retake(m)
	if forked {
		c.Node.Forked()
	}
	return forked, c.State.Replaced(m.Seq)
}

func (f *Fetch) checkState(m wire.StateHeader, sum store.Sum, state machine.Tx) error {
	seq, _, err := f.Client.State.Applier.Head(state)
	if err == nil && seq != m.Seq {
		err = machine.Refuse(wire.CodeDiverged, "ask another node", "the state of %s ends at entry %d, not at %d",
			f.peer, seq, m.Seq)
	}
	if err != nil || f.Client.Prover == nil {
		return err
	}
	return f.Client.Prover.CheckState(m.Proof, sum, state, m.Last)
}

// stateReader is a state's stream as it comes, byte by byte so that nothing behind its end is read.
type stateReader struct {
	f        *Fetch
	seq      uint64 // of the state's last entry
	keepFree uint64 // bytes of the disk
	piece    []byte
}

func (r *stateReader) fill() error {
	if len(r.piece) > 0 {
		return nil
	}
	f := r.f
	if err := f.Client.State.Lacks(r.seq); err != nil { // raft or a new group has brought the entries
		return err
	}
	if free := f.Client.Store.Free(); free < r.keepFree {
		return machine.Refuse(store.CodeDiskFull, "free space on the disk of the data directory",
			"the state of %s does not fit twice on this node's disk", f.peer)
	}
	frame, err := f.Recv()
	if err == io.EOF { // the connection's end must not look like the state's
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	if frame[0] != wire.SyncData || len(frame) == 1 {
		return wire.ErrFrame
	}
	r.piece = frame[1:]
	f.Prog.Bytes += int64(len(r.piece))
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
