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
	"github.com/deliberd/deliberd/internal/disk"
	"github.com/deliberd/deliberd/internal/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
)

// term is an epoch as the state tells it.
type term struct {
	generation uint64
	voters     *attest.Voters
	key        string       // x of this node's key; empty: it does not vote
	base       attest.Entry // the last entry of the epoch before
	last       attest.Entry // the last one of this epoch so far
	now        attest.Head  // of the whole log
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
	t.generation, t.voters = head.Generation, attest.NewVoters(s.cfg.Genesis, committee)
	if i := slices.IndexFunc(o.Attest.Members, func(m machine.Member) bool { return m.Node == s.cfg.Self }); i >= 0 {
		key, err := sign.NewPublicKey(o.Attest.Members[i].Key[:])
		if err != nil {
			return t, err
		}
		t.key = key.X()
	}
	next, ended, err := membership.Opened(own, epoch+1)
	if err != nil {
		return t, err
	}
	until := head.Seq
	if ended {
		until = next.Seq
	}
	if t.last, err = entryAt(tx, until, ended); err != nil {
		return t, err
	}
	if t.base, err = entryAt(tx, o.Seq, ended && o.Seq == until); err != nil {
		return t, err
	}
	now, err := entryAt(tx, head.Seq, false)
	t.now = now.Head
	return t, err
}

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
	err := s.cfg.Store.View(func(tx machine.Tx) error {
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

// closingNote is the note that closed an epoch; empty: none is known.
func (s *Service) closingNote(epoch uint64) (note string, err error) {
	err = s.cfg.Store.Local(func(tx machine.Tx) error {
		raw, err := tx.Get(noteKey(epoch))
		note = string(raw)
		return err
	})
	return note, err
}

// keepNote keeps what closed an epoch: its old voters may soon be unable to sign
// it again.
func (s *Service) keepNote(epoch uint64, a *Attested) error {
	s.mu.Lock()
	s.notes[epoch] = attest.Message{View: a.View, Statements: a.Statements()}.Encode()
	s.mu.Unlock()
	return s.cfg.Insist(func() error { return s.storeNote(epoch, a.Note()) })
}

func (s *Service) storeNote(epoch uint64, note string) error {
	return disk.Do(disk.Change{Kind: disk.Commits, Path: s.cfg.Store.Dir()}, func() error {
		return s.cfg.Store.UpdateLocal(func(tx machine.Tx) error { return tx.Put(noteKey(epoch), []byte(note)) })
	})
}

// shownNote is the note that closed an epoch as it came with what this node has
// fetched; empty: none has. It is kept: all who signed it may have left since.
func (s *Service) shownNote(epoch uint64) (string, error) {
	s.trusting.Lock()
	note := s.trust.Closing(epoch)
	s.trusting.Unlock()
	if note == "" {
		return "", nil
	}
	t, err := s.term(epoch)
	if err != nil {
		return "", err
	}
	if _, head, err := attest.ReadHead(note); err != nil || !t.last.Last || t.last.Head != head {
		return "", err // this node's state has not come to the epoch's end
	}
	if err := s.storeNote(epoch, note); err != nil {
		s.log.Warn("the note that closed an epoch is not kept", "epoch", epoch, "err", err)
	}
	return note, nil
}

// open reads a kept note again. Called with mu held.
func (s *Service) open(epoch uint64, note string) (*Attested, error) {
	t, err := s.term(epoch)
	if err != nil {
		return nil, err
	}
	c, err := t.voters.Open(note)
	if err != nil {
		return nil, fmt.Errorf("the note that closed epoch %d: %w", epoch, err)
	}
	s.notes[epoch] = attest.Message{View: c.View, Statements: c.Statements()}.Encode()
	return &Attested{c, t.voters}, nil
}

// NextKey is the x of the key with which this node will attest from the next
// epoch on, if it needs another one than the state knows; else empty.
func (s *Service) NextKey() (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	used, next, err := s.keysInState()
	if err != nil || used != next {
		return "", err
	}
	if s.made == "" || s.made == used {
		key, err := bftpath.NewAttestKey(rand.Reader, s.cfg.Keys)
		if err != nil {
			return "", err
		}
		s.made = key.X()
	}
	return s.made, nil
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
		t, err := s.readTerm(tx, epoch)
		if err != nil {
			return err
		}
		n, _, err := membership.MemberOf(own, s.cfg.Self)
		used, next = t.key, n.AttestKey
		return err
	})
	return used, next, err
}

// eraseKeys deletes the keys of closed epochs that serve in no later one. Keys that
// the state does not know stay: entries which this node has yet to apply may have
// named them. Called with mu held.
func (s *Service) eraseKeys() error {
	_, next, err := s.keysInState()
	if err != nil {
		return err
	}
	var closed []string
	needed := []string{next, s.made}
	err = s.cfg.Store.View(func(tx machine.Tx) error {
		own, _, err := s.cfg.FSM.View(tx, membership.Name)
		if err != nil {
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
