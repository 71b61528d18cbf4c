package finality

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/bftpath"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/views"
	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
)

// term is an epoch as the state tells it.
type term struct {
	voters    *attest.Voters
	key       string       // x of this node's key; empty: it does not vote
	base      attest.Entry // the last entry of the epoch before
	last      attest.Entry // the last one of this epoch so far
	now       attest.Head  // of the whole log
	recovered bool         // a recovery has opened the next epoch
}

var errNoEpoch = errors.New("the state does not know its voters")

// term reads an epoch in a transaction of its own.
func (s *Service) term(epoch uint64) (t term, err error) {
	err = s.cfg.Store.View(func(tx machine.Tx) error {
		t, err = s.readTerm(tx, epoch)
		return err
	})
	return t, err
}

func (s *Service) readTerm(tx machine.Tx, epoch uint64) (t term, err error) {
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return t, err
	}
	own, _, err := s.cfg.FSM.View(tx, membership.Name)
	if err != nil {
		return t, err
	}
	o, ok, err := membership.Opened(own, epoch)
	if err != nil || !ok {
		return t, cmp.Or(err, errNoEpoch)
	}
	committee, err := pbft.NewCommittee(o.Attest)
	if err != nil {
		return t, err
	}
	t.voters = attest.NewVoters(s.cfg.Genesis, committee)
	if t.key, err = s.keyIn(o.Attest); err != nil {
		return t, err
	}
	if t.last, t.recovered, err = lastEntry(tx, own, epoch); err != nil {
		return t, err
	}
	if t.base, err = entryAt(tx, o.Seq, false); err != nil {
		return t, err
	}
	now, err := entryAt(tx, head.Seq, false)
	t.now = now.Head
	return t, err
}

// keyIn is the x of this node's key in a committee; empty if it is no member.
func (s *Service) keyIn(c machine.Committee) (string, error) {
	i := slices.IndexFunc(c.Members, func(m machine.Member) bool { return m.Node == s.cfg.Self })
	if i < 0 {
		return "", nil
	}
	key, err := sign.NewPublicKey(c.Members[i].Key[:])
	if err != nil {
		return "", err
	}
	return key.X(), nil
}

// lastEntry is the last one of an epoch so far. own is the view of package membership.
func lastEntry(tx, own machine.Tx, epoch uint64) (last attest.Entry, recovered bool, err error) {
	head, err := fsm.ReadHead(tx)
	if err != nil {
		return last, false, err
	}
	next, ended, err := membership.Opened(own, epoch+1)
	if err != nil {
		return last, false, err
	}
	if ended {
		head.Seq = next.Seq
	}
	last, err = entryAt(tx, head.Seq, ended)
	return last, next.Recovery != "", err
}

// members reads the state, and the part of it that belongs to package membership.
func (s *Service) members(view viewer, f func(tx, own machine.Tx) error) error {
	return view(func(tx machine.Tx) error {
		own, _, err := s.cfg.FSM.View(tx, membership.Name)
		if err != nil {
			return err
		}
		return f(tx, own)
	})
}

func (s *Service) lastOf(epoch uint64) (last attest.Entry, err error) {
	err = s.members(s.cfg.Store.View, func(tx, own machine.Tx) error {
		last, _, err = lastEntry(tx, own, epoch)
		return err
	})
	return last, err
}

func (s *Service) presentEpoch(view viewer) (epoch uint64, err error) {
	err = s.members(view, func(_, own machine.Tx) error {
		epoch, err = membership.Epoch(own)
		return err
	})
	return epoch, err
}

// finalSize is how many leaves of the log are final; 0 if that cannot be read.
func (s *Service) finalSize() (size uint64) {
	_ = s.cfg.Store.ViewFinal(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		size = head.Size
		return err
	})
	return size
}

// viewer is a store's View or ViewFinal.
type viewer func(func(machine.Tx) error) error

func entryAt(tx machine.Tx, seq uint64, last bool) (attest.Entry, error) {
	c, ok, err := fsm.CheckpointAt(tx, seq)
	if err != nil || !ok {
		return attest.Entry{}, fmt.Errorf("the state does not know the log's head after entry %d (%w)", seq, err)
	}
	return attest.Entry{Seq: seq, Head: attest.Head{Size: c.Size, Root: c.Root}, Last: last}, nil
}

func endOf(o fsm.Outcome) attest.Entry {
	return attest.Entry{
		Seq: o.Checkpoint.Seq, Head: attest.Head{Size: o.Checkpoint.Size, Root: o.Checkpoint.Root},
		Last: slices.ContainsFunc(o.Records, func(r fsm.Record) bool { return r.Type == machine.EpochEvent }),
	}
}

// heads are the log's last ones, ascending by size: what voters sign is among
// them, almost always.
type heads struct {
	mu   sync.Mutex
	list []attest.Head
}

const keptHeads = 512

func (h *heads) add(head attest.Head) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.list) == 2*keptHeads {
		h.list = slices.Clone(h.list[keptHeads:])
	}
	h.list = append(h.list, head)
}

func (h *heads) clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.list = nil
}

func (h *heads) root(size uint64) (pbft.Digest, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	i, ok := slices.BinarySearchFunc(h.list, size, func(a attest.Head, size uint64) int {
		return int(int64(a.Size) - int64(size))
	})
	if !ok {
		return pbft.Digest{}, false
	}
	return h.list[i].Root, true
}

// Root implements [attest.Log].
func (s *Service) Root(size uint64) (root pbft.Digest, ok bool) {
	if root, ok = s.recent.root(size); ok {
		return root, true
	}
	return rootAt(s.cfg.Store.View, size)
}

// finalRoot is [Service.Root] for the part of the log that cannot be revoked.
func (s *Service) finalRoot(size uint64) (pbft.Digest, bool) {
	return rootAt(s.cfg.Store.ViewFinal, size)
}

func (s *Service) contains(h attest.Head) bool {
	root, ok := s.Root(h.Size)
	return ok && root == h.Root
}

func rootAt(view viewer, size uint64) (root pbft.Digest, ok bool) {
	err := view(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil || size == 0 || size > head.Size {
			return err
		}
		root, err = fsm.RootAt(tx, size)
		ok = err == nil
		return err
	})
	return root, ok && err == nil
}

// Consistency implements [attest.Log].
func (s *Service) Consistency(smaller, larger uint64) (hashes []pbft.Digest, ok bool) {
	err := s.cfg.Store.View(func(tx machine.Tx) (err error) {
		hashes, err = consistency(tx, smaller, larger)
		return err
	})
	return hashes, err == nil
}

func noteKey(epoch uint64) []byte { return fmt.Appendf(nil, "note/%020d", epoch) }

// startKey holds, in the store's local space, the last start that this node has adopted.
var startKey = []byte("start")

func (s *Service) getLocal(key []byte) (value []byte, err error) {
	err = s.cfg.Store.Local(func(tx machine.Tx) error {
		raw, err := tx.Get(key)
		value = slices.Clone(raw)
		return err
	})
	return value, err
}

func (s *Service) putLocal(key, value []byte) error {
	return disk.Do(disk.Change{Kind: disk.Commits, Path: s.cfg.Store.Dir()}, func() error {
		return s.cfg.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(key, value) })
	})
}

// closingNote is the note that closed an epoch; empty: none is known.
func (s *Service) closingNote(epoch uint64) (string, error) {
	note, err := s.getLocal(noteKey(epoch))
	return string(note), err
}

// shownNote is the note that closed an epoch as it came with what this node has
// fetched; empty: none has.
func (s *Service) shownNote(epoch uint64) string {
	s.trusting.Lock()
	defer s.trusting.Unlock()
	return s.trust.Closing(epoch)
}

func (s *Service) keepStart(start *views.Start) error {
	return s.cfg.Insist(func() error { return s.putLocal(startKey, views.Message{Start: start}.Encode()) })
}

// keptStart is the last start that this node has adopted; nil: none.
func (s *Service) keptStart() (*views.Start, error) {
	text, err := s.getLocal(startKey)
	if err != nil || len(text) == 0 {
		return nil, err
	}
	m, err := views.Decode(text)
	return m.Start, err
}

// NextKey is the x of the key with which this node will attest from the next epoch on, if
// it needs another one than the state knows: that is in use, or its journal is lost. Else empty.
func (s *Service) NextKey() (string, error) {
	s.keying.Lock()
	defer s.keying.Unlock()
	used, next, err := s.keysInState()
	if err != nil {
		return "", err
	}
	held, err := bftpath.AttestKeys(s.cfg.Keys)
	if err != nil || used != next && (used == "" || slices.Contains(held, next)) {
		return "", err
	}
	spent := !slices.Contains(held, s.made.AttestKey)
	if !spent { // this node may have used it, or somebody else may have named it first
		err = s.members(s.cfg.Store.View, func(_, own machine.Tx) (err error) {
			spent, err = membership.KeyTaken(own, s.made.AttestKey)
			return err
		})
	}
	if spent && err == nil {
		err = s.makeKey()
	}
	if err != nil {
		return "", err
	}
	return s.made.AttestKey, nil
}

// makeKey makes an attestation key, and its proof while the private half is at hand.
func (s *Service) makeKey() error {
	key, err := sign.NewKey(rand.Reader)
	if err != nil {
		return err
	}
	var made membership.Announce
	if err := errors.Join(made.Prove(s.cfg.Genesis, s.cfg.Self, key), bftpath.StoreAttestKey(key, s.cfg.Keys)); err != nil {
		return err
	}
	s.made = made
	return nil
}

// KeyProof is the proof that this node holds the latest key of [Service.NextKey], for [membership.Announce].
func (s *Service) KeyProof() string {
	s.keying.Lock()
	defer s.keying.Unlock()
	return s.made.AttestProof
}

// keysInState are this node's keys in the present epoch, empty if it does not
// vote, and in the next.
func (s *Service) keysInState() (used, next string, err error) {
	err = s.cfg.Store.View(func(tx machine.Tx) error {
		own, _, err := s.cfg.FSM.View(tx, membership.Name)
		if err != nil {
			return err
		}
		epoch, err := membership.Epoch(own)
		if err != nil {
			return err
		}
		o, ok, err := membership.Opened(own, epoch)
		if err != nil || !ok {
			return cmp.Or(err, errNoEpoch)
		}
		if used, err = s.keyIn(o.Attest); err != nil {
			return err
		}
		n, _, err := membership.MemberOf(own, s.cfg.Self)
		next = n.AttestKey
		return err
	})
	return used, next, err
}

// eraseKeys deletes the keys of closed epochs that serve in no later one. Keys that
// the state does not know stay: entries which this node has yet to apply may have
// named them. Only the final state tells which keys are done with.
func (s *Service) eraseKeys() error {
	s.keying.Lock()
	defer s.keying.Unlock()
	_, next, err := s.keysInState()
	if err != nil {
		return err
	}
	var closed []string
	needed := []string{next, s.made.AttestKey}
	err = s.members(s.cfg.Store.ViewFinal, func(tx, own machine.Tx) error {
		self, _, err := membership.MemberOf(own, s.cfg.Self)
		if needed = append(needed, self.AttestKey); err != nil {
			return err
		}
		present, err := membership.Epoch(own)
		for epoch := uint64(1); epoch <= present && err == nil; epoch++ {
			var t term
			if t, err = s.readTerm(tx, epoch); epoch < s.epoch {
				closed = append(closed, t.key)
			} else {
				needed = append(needed, t.key)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	keys, err := bftpath.AttestKeys(s.cfg.Keys)
	if err != nil {
		return err
	}
	for _, x := range keys {
		if slices.Contains(closed, x) && !slices.Contains(needed, x) {
			err = errors.Join(err, bftpath.EraseAttestKey(s.cfg.Keys, x))
		}
	}
	return err
}
