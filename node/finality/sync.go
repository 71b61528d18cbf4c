package finality

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/raftpath"
	"github.com/deliberd/deliberd/store"
)

// A Service proves what it serves to nodes that are behind, and has proven what
// it takes from others.
var _ raftpath.Prover = (*Service)(nil)

// keptDumps is of how many copies of the state signatures are remembered, and how
// many signatures of each voter under copies that this node has not made.
const keptDumps = 4

// dumped is this node's copy of the state after one entry, and who has signed it alike.
type dumped struct {
	seq    uint64
	head   attest.Head
	sum    [32]byte
	signed []attest.Signed
	others map[string][32]byte // what the voters who differ have signed, by id
}

// Begin implements raftpath.Prover.
func (s *Service) Begin() error { return s.cfg.Begin() }

// Known implements raftpath.Prover: the last epoch whose voters are known.
func (s *Service) Known() uint64 {
	s.trusting.Lock()
	defer s.trusting.Unlock()
	return s.trust.Epoch()
}

// Signed implements raftpath.Prover.
func (s *Service) Signed(ctx context.Context, above uint64) uint64 {
	_, _ = s.Await(ctx, above+1) // in vain: the size says so
	return s.Size()
}

// ProveLog implements raftpath.Prover.
func (s *Service) ProveLog(ctx context.Context, at machine.Checkpoint, known uint64) ([]byte, error) {
	a, err := s.Await(ctx, at.Size)
	if err != nil {
		return nil, err
	}
	l := &proof.Log{Note: a.Note(), Path: []pbft.Digest{}}
	if at.Size < a.Head.Size {
		var path []pbft.Digest
		failed := s.viewAll(func(tx machine.Tx) (err error) {
			path, err = consistency(tx, at.Size, a.Head.Size)
			return err
		})
		if failed != nil {
			return nil, machine.Refuse(CodeNotAttested, "ask again in a moment", "the log's head at %d leaves cannot be proven now", at.Size)
		}
		l.Path = append(l.Path, path...)
	}
	l.Links, err = s.Links(known)
	return l.Encode(), err
}

// CheckLog implements raftpath.Prover.
func (s *Service) CheckLog(text []byte, at machine.Checkpoint) error {
	l, err := proof.ParseLog(text)
	if err != nil {
		return err
	}
	s.trusting.Lock()
	defer s.trusting.Unlock()
	if err := s.trust.CheckLog(l, attest.Head{Size: at.Size, Root: at.Root}); err != nil {
		return err
	}
	c, err := s.trust.Open(l.Note)
	s.mail.post(func(d *driver) {
		if d.entered && err == nil {
			d.machine.Proven(c)
		}
	})
	return err
}

// Dumped implements raftpath.Prover: this node signs its copy of the state.
func (s *Service) Dumped(seq uint64, sum store.Sum) {
	var at attest.Entry
	err := s.cfg.Store.View(func(tx machine.Tx) (err error) {
		at, err = entryAt(tx, seq, false)
		return err
	})
	if err != nil {
		s.log.Error("a copy of the state cannot be signed", "err", err)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addDump(&dumped{seq: seq, head: at.Head, sum: sum})
	s.signDump(at.Head, sum)
}

func (s *Service) signDump(head attest.Head, sum [32]byte) {
	s.mail.post(func(d *driver) {
		if d.entered {
			d.machine.Dump(head, sum)
		}
	})
}

func (s *Service) snapshots() []*dumped {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.dumps)
}

// addDump counts what others have signed of a copy before this node had made it.
// Called with mu held.
func (s *Service) addDump(d *dumped) {
	if slices.ContainsFunc(s.dumps, func(o *dumped) bool { return o.head == d.head && o.sum == d.sum }) {
		return
	}
	s.dumps = slices.DeleteFunc(s.dumps, func(o *dumped) bool { return o.head == d.head })
	if s.dumps = append(s.dumps, d); len(s.dumps) > keptDumps {
		s.dumps = slices.Delete(s.dumps, 0, 1)
	}
	early := s.early
	s.early = nil
	for _, one := range early {
		s.countDump(one)
	}
	s.checkOutvoted(d)
}

// signedDump hears of a voter's signature under a copy of the state.
func (s *Service) signedDump(one attest.Signed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.countDump(one)
	for _, d := range s.dumps {
		s.checkOutvoted(d)
	}
}

// countDump counts it, or keeps it until this node has made the copy. Nobody's
// signatures push out another's. Called with mu held.
func (s *Service) countDump(one attest.Signed) {
	replaced := func(o attest.Signed) bool { return o.View != one.View || o.Voter == one.Voter && o.Head == one.Head }
	for _, d := range s.dumps {
		switch {
		case d.head != one.Head:
		case d.sum != one.State:
			s.countOther(d, one)
			return
		default:
			d.signed = append(slices.DeleteFunc(d.signed, replaced), one)
			return
		}
	}
	s.early = append(slices.DeleteFunc(s.early, replaced), one)
	same := func(o attest.Signed) bool { return o.Voter == one.Voter }
	count := 0
	for _, o := range s.early {
		if same(o) {
			count++
		}
	}
	if count > keptDumps {
		i := slices.IndexFunc(s.early, same)
		s.early = slices.Delete(s.early, i, i+1)
	}
}

// repeatDumps signs the newest copy again while too few voters have done so:
// some may have been away.
func (s *Service) repeatDumps() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.dumps) == 0 {
		return
	}
	if d := s.dumps[len(s.dumps)-1]; !s.enough(d) {
		s.signDump(d.head, d.sum)
	}
}

// enough reports whether an honest voter has signed a copy. Called with mu held.
func (s *Service) enough(d *dumped) bool { return s.voters != nil && len(d.signed) > s.voters.F() }

// ProveState implements raftpath.Prover.
func (s *Service) ProveState(seq uint64, known uint64) ([]byte, bool) {
	s.mu.Lock()
	i := slices.IndexFunc(s.dumps, func(d *dumped) bool { return d.seq == seq })
	if i < 0 || !s.enough(s.dumps[i]) {
		s.mu.Unlock()
		return nil, false
	}
	p, epoch := &proof.State{Signed: slices.Clone(s.dumps[i].signed)}, s.epoch
	s.mu.Unlock()
	var err error
	p.Links, err = s.links(known, epoch) // nothing may be attested in it yet
	return p.Encode(), err == nil
}

// CheckState implements raftpath.Prover.
func (s *Service) CheckState(text []byte, sum store.Sum, state machine.Tx, entry []byte) error {
	p, err := proof.ParseState(text)
	if err != nil {
		return err
	}
	head, err := fsm.ReadHead(state)
	if err != nil {
		return err
	}
	at, err := entryAt(state, head.Seq, false)
	if err != nil {
		return err
	}
	s.trusting.Lock()
	err = s.trust.CheckState(p, at.Head, sum)
	s.trusting.Unlock()
	if err != nil {
		return err
	}
	return endsWith(state, head.Seq, entry)
}

// endsWith checks that the state's last entry has this text.
func endsWith(state machine.Tx, seq uint64, entry []byte) error {
	before, err := entryAt(state, seq-1, false)
	if err != nil {
		return err
	}
	var data fsm.EntryData
	err = fsm.Records(state, before.Head.Size, func(r fsm.Record) (bool, error) { return false, json.Unmarshal(r.Data, &data) })
	if hash := sha256.Sum256(entry); err == nil && data.Entry != hex.EncodeToString(hash[:]) {
		err = machine.Refuse(attest.CodeWrongProof, "ask another node", "the state does not end with the entry that came with it")
	}
	return err
}
