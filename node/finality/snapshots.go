package finality

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// keptDumps is of how many snapshots signatures are remembered, and of how many that this node
// has not made it keeps each voter's.
const keptDumps = 4

// sizeRoot marks a snapshot statement that signs the snapshot's length in bytes, in the place of
// the log's size. No log has this root, so a node of 7a5c163, which would refuse a new kind of
// statement, takes it for a snapshot that it has not made.
var sizeRoot = sha256.Sum256([]byte("deliberd/snapshot-size/1"))

func isSize(s attest.Statement) bool { return s.Head.Root == sizeRoot }

// dumped is this node's snapshot of the state after one entry, and who has signed it alike.
type dumped struct {
	seq           uint64
	head          attest.Head
	sum           [32]byte
	size          attest.Head // the snapshot's length and sizeRoot; zero: not known
	hashes, sizes tally
	others        map[string][32]byte // what the voters who differ have signed in the present epoch, by id
}

// tally collects the signatures under one statement.
type tally struct {
	signed []attest.Signed // of the latest epoch, one for each voter
	proof  []attest.Signed // the last set of more than f; it outlasts its epoch until the next is complete
}

// add counts a signature of the present epoch, in which f voters may be Byzantine.
func (t *tally) add(one attest.Signed, f int) {
	replaced := func(o attest.Signed) bool { return o.View.Epoch < one.View.Epoch || o.Voter == one.Voter }
	if t.signed = append(slices.DeleteFunc(t.signed, replaced), one); len(t.signed) > f {
		t.proof = slices.Clone(t.signed)
	}
}

// Dumped implements raftpath.Prover: this node signs the hash of its snapshot.
func (s *Service) Dumped(seq uint64, sum store.Sum) { s.DumpedWithSize(seq, sum, 0) }

// DumpedWithSize is [Service.Dumped] that also signs the snapshot's length in bytes, unless that is 0.
func (s *Service) DumpedWithSize(seq uint64, sum store.Sum, size uint64) {
	var at attest.Entry
	err := s.cfg.Store.View(func(tx machine.Tx) (err error) {
		at, err = entryAt(tx, seq, false)
		return err
	})
	if err != nil {
		s.log.Error("a copy of the state cannot be signed", "err", err)
		return
	}
	d := &dumped{seq: seq, head: at.Head, sum: sum}
	if size > 0 {
		d.size = attest.Head{Size: size, Root: sizeRoot}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addDump(d)
	s.signDump(d)
}

func (s *Service) signDump(own *dumped) {
	s.mail.post(func(d *driver) {
		if d.entered {
			d.sign(own)
		}
	})
}

// sign signs a snapshot's size first, so that its hash is not proven before that.
func (d *driver) sign(own *dumped) {
	if own.size.Size > 0 {
		d.machine.Dump(own.size, own.sum)
	}
	d.machine.Dump(own.head, own.sum)
}

// repeatDumps signs the newest snapshot again: a voter that was away or has restarted lacks the signatures.
func (s *Service) repeatDumps() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.dumps) > 0 {
		s.signDump(s.dumps[len(s.dumps)-1])
	}
}

func (s *Service) snapshots() []*dumped {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.dumps)
}

// dumpAt is the snapshot after an entry, zero if there is none, and the present epoch.
func (s *Service) dumpAt(seq uint64) (d dumped, epoch uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(s.dumps, func(d *dumped) bool { return d.seq == seq }); i >= 0 {
		d = *s.dumps[i]
	}
	return d, s.epoch
}

// addDump counts what others have signed of a snapshot before this node had made it.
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

// signedDump hears of a voter's signature under a snapshot.
func (s *Service) signedDump(one attest.Signed) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.countDump(one)
	for _, d := range s.dumps {
		s.checkOutvoted(d)
	}
}

// countDump counts a signature, or keeps it until this node has made the snapshot. Honest voters
// sign in generation 0, and again in each epoch. Called with mu held.
func (s *Service) countDump(one attest.Signed) {
	if s.voters == nil || one.View != (attest.View{Epoch: s.voters.Epoch()}) {
		return
	}
	for _, d := range s.dumps {
		switch {
		case isSize(one.Statement) && d.size == one.Head && d.sum == one.State:
			d.sizes.add(one, s.voters.F())
		case d.head != one.Head:
			continue
		case d.sum == one.State:
			d.hashes.add(one, s.voters.F())
		default:
			s.countOther(d, one)
		}
		return
	}
	s.keepEarly(one)
}

// keepEarly keeps each voter's highest statements. Neither another voter's nor a replay of
// its own earlier ones displaces them. Called with mu held.
func (s *Service) keepEarly(one attest.Signed) {
	same := []attest.Signed{one}
	s.early = slices.DeleteFunc(s.early, func(o attest.Signed) bool {
		if o.View != one.View {
			return true
		}
		rival := o.Voter == one.Voter && isSize(o.Statement) == isSize(one.Statement)
		if rival && o.Statement != one.Statement {
			same = append(same, o)
		}
		return rival
	})
	slices.SortStableFunc(same, func(a, b attest.Signed) int { return cmp.Compare(b.Head.Size, a.Head.Size) })
	s.early = append(s.early, same[:min(len(same), keptDumps)]...)
}
