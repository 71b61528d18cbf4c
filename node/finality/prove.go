package finality

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/pbft"
	"github.com/deliberd/deliberd/proof"
)

// CodeNotAttested is the refusal of a proof of what is ordered only.
const CodeNotAttested = "not_attested"

// Prove proves one leaf of the log to a principal, under a note or with "" under
// the latest: of a leaf that he may not read he gets the hash. It refuses with
// not_attested, or as [Service.headOf].
func (s *Service) Prove(reader string, index uint64, note string) (*proof.Proof, error) {
	return s.ProveFor(s.as(reader), index, note)
}

// MayRead reports whether the reader of a proof gets a leaf's text.
type MayRead func(machine.Tx, fsm.Record) (bool, error)

func (s *Service) as(reader string) MayRead {
	return func(tx machine.Tx, r fsm.Record) (bool, error) { return s.cfg.FSM.MayRead(tx, reader, r) }
}

// ProveFor is [Service.Prove] for a reader whose rights depend on more than its principal.
func (s *Service) ProveFor(reader MayRead, index uint64, note string) (*proof.Proof, error) {
	return s.proveUnder(s.Attested(), reader, index, note)
}

func (s *Service) proveUnder(a *Attested, reader MayRead, index uint64, note string) (*proof.Proof, error) {
	if a == nil || index >= a.Head.Size {
		return nil, machine.Refuse(CodeNotAttested, "ask again in a moment", "leaf %d is not attested yet", index)
	}
	p := &proof.Proof{V: proof.Version, Cluster: s.cfg.Genesis, Links: []proof.Leaf{}}
	err := s.viewAll(func(tx machine.Tx) (err error) {
		head, note := a.Head, note
		if note == "" {
			note = a.Note()
		} else if head, err = s.headOf(tx, note, head.Size); err != nil {
			return err
		}
		p.Leaf, err = s.leaf(tx, reader, index, head.Size, note)
		return err
	})
	if approval.NeedsPasskeyFormat(p.Leaf.Text) {
		p.V = approval.PasskeyFormat
	}
	return p, err
}

// ProveEvent proves the first event of a type in an entry. It refuses as [Service.Prove].
func (s *Service) ProveEvent(seq uint64, eventType string) (*proof.Proof, error) {
	var index uint64
	err := s.viewAll(func(tx machine.Tx) (err error) {
		index, err = find(tx, seq, func(r fsm.Record) bool { return r.Type == eventType })
		return err
	})
	if err != nil {
		return nil, err
	}
	return s.Prove("", index, "")
}

func (s *Service) viewAll(f func(machine.Tx) error) error {
	if s.cfg.ViewAll == nil {
		return s.cfg.Store.View(f)
	}
	return s.cfg.ViewAll(f)
}

// headOf is the head that a caller's note shows, if this log had it. Whoever
// verifies the proof judges the signatures. It refuses with malformed, wrong_cluster,
// not_attested beyond the attested size, and contradicted.
func (s *Service) headOf(tx machine.Tx, note string, attested uint64) (attest.Head, error) {
	cluster, head, err := attest.ReadHead(note)
	if err != nil {
		return head, err
	}
	if cluster != s.cfg.Genesis {
		return head, machine.Refuse(attest.CodeWrongCluster, "give a note of this cluster", "a note of cluster %.12s…", cluster)
	}
	if head.Size > attested {
		return head, machine.Refuse(CodeNotAttested, "ask again in a moment", "this node's log is attested up to %d leaves, the note shows %d", attested, head.Size)
	}
	root, err := fsm.RootAt(tx, head.Size)
	if err == nil && root != head.Root {
		err = machine.Refuse(attest.CodeContradicted, "keep the note: if a quorum signed it, somebody lied", "this cluster's log never had the root that the note shows")
	}
	return head, err
}

// AnsweredAt is how many leaves the log had after the entry that first answered
// an action. It refuses with not_found when the action has not run, or its answer is no longer kept.
func (s *Service) AnsweredAt(actor, id string) (size uint64, err error) {
	err = s.cfg.Store.View(func(tx machine.Tx) error {
		_, seq, err := s.cfg.FSM.ProveAnswer(tx, actor, id)
		if err != nil {
			return err
		}
		c, _, err := fsm.CheckpointAt(tx, seq)
		size = c.Size
		return err
	})
	return size, err
}

// ProveAnswer proves what an action was answered. It refuses with not_found when
// the action has not run or its answer is no longer kept, and as [Service.Prove].
func (s *Service) ProveAnswer(actor, id, note string) (*proof.Proof, error) {
	return s.proveAnswer(actor, id, nil, note)
}

// ProveResult is [Service.ProveAnswer] under the latest note, for a caller that has the
// action's result. See [fsm.FSM.ProveResult].
func (s *Service) ProveResult(actor, id string, result json.RawMessage) (*proof.Proof, error) {
	return s.proveAnswer(actor, id, result, "")
}

func (s *Service) proveAnswer(actor, id string, result json.RawMessage, note string) (*proof.Proof, error) {
	var answer fsm.AnswerProof
	var before machine.Checkpoint
	a := s.Attested() // first, so that no reset can replace an answer that it covers
	err := s.cfg.Store.View(func(tx machine.Tx) (err error) {
		var seq uint64
		if answer, seq, err = s.cfg.FSM.ProveResult(tx, actor, id, result); err != nil {
			return err
		}
		var ok bool
		if before, ok, err = fsm.CheckpointAt(tx, seq-1); err != nil || !ok {
			return fmt.Errorf("the state does not know the log's head after entry %d (%w)", seq-1, err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	entry, err := s.proveEntry(a, before, note)
	if err != nil {
		return nil, err
	}
	p := *entry
	p.Answer, p.Leaf.Text, p.Leaf.Path = &answer, slices.Clone(p.Leaf.Text), slices.Clone(p.Leaf.Path)
	return &p, nil
}

// entryProofs caches the proofs of a few entries' own leaves, which all answers of an entry share.
type entryProofs [8]atomic.Pointer[entryProof]

type entryProof struct {
	under *Attested
	*proof.Proof
}

// proveEntry proves the own leaf, which is the first, of the entry after a checkpoint.
// The caller must not change the result.
func (s *Service) proveEntry(a *Attested, before machine.Checkpoint, note string) (*proof.Proof, error) {
	if note != "" {
		return s.proveUnder(a, s.as(""), before.Size, note)
	}
	slot := &s.entryProofs[before.Seq%uint64(len(s.entryProofs))]
	if known := slot.Load(); known != nil && known.under == a && known.Leaf.Index == before.Size {
		return known.Proof, nil
	}
	p, err := s.proveUnder(a, s.as(""), before.Size, "")
	if err == nil {
		slot.Store(&entryProof{a, p})
	}
	return p, err
}

// Links lead a verifier from the voters of an epoch to those of the one whose
// notes are the latest here.
func (s *Service) Links(from uint64) ([]proof.Leaf, error) {
	if a := s.Attested(); a != nil {
		return s.links(from, a.View.Epoch)
	}
	return []proof.Leaf{}, nil
}

// links lead from the voters of one epoch to those of a later one.
func (s *Service) links(from, to uint64) ([]proof.Leaf, error) {
	links := []proof.Leaf{}
	for epoch := max(from, s.firstEpoch()); epoch < to; epoch++ {
		l, err := s.linkFrom(epoch)
		if err != nil {
			return nil, fmt.Errorf("the end of epoch %d: %w", epoch, err)
		}
		links = append(links, l)
	}
	return links, nil
}

// link is the leaf that ended an epoch, under the note of its voters.
func (s *Service) link(epoch uint64, note string) (l proof.Leaf, err error) {
	_, head, err := attest.ReadHead(note)
	if err != nil {
		return l, err
	}
	err = s.cfg.Store.View(func(tx machine.Tx) error {
		own, _, err := s.cfg.FSM.View(tx, membership.Name)
		if err != nil {
			return err
		}
		o, ok, err := membership.Opened(own, epoch+1)
		if err != nil || !ok {
			return fmt.Errorf("the state does not know the next one (%w)", err)
		}
		index, err := find(tx, o.Seq, func(r fsm.Record) bool { return proof.IsLink(r) && r.Subject == fmt.Sprint(epoch+1) })
		if err != nil {
			return err
		}
		l, err = s.leaf(tx, s.as(""), index, head.Size, note)
		return err
	})
	return l, err
}

// find is the index of the leaf of an entry that is wanted.
func find(tx machine.Tx, seq uint64, wanted func(fsm.Record) bool) (index uint64, err error) {
	before, _, err := fsm.CheckpointAt(tx, seq-1)
	if err != nil {
		return 0, err
	}
	found := false
	var archived error
	err = fsm.Records(tx, before.Size, func(r fsm.Record) (bool, error) {
		index, found, archived = r.Index, r.Seq == seq && wanted(r), cmp.Or(archived, r.Archived())
		return !found && r.Seq == seq, nil
	})
	if err == nil && !found {
		err = cmp.Or(archived, fmt.Errorf("entry %d lacks a leaf", seq))
	}
	return index, err
}

func digests(inHex []string) ([]pbft.Digest, error) {
	out := make([]pbft.Digest, len(inHex))
	for i, text := range inHex {
		if err := out[i].UnmarshalText([]byte(text)); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// consistency proves that the log of one size extends that of a smaller one.
func consistency(tx machine.Tx, smaller, larger uint64) ([]pbft.Digest, error) {
	p, err := fsm.Consistency(tx, smaller, larger)
	if err != nil {
		return nil, err
	}
	return digests(p.Hashes)
}

func (s *Service) leaf(tx machine.Tx, reader MayRead, index, size uint64, note string) (l proof.Leaf, err error) {
	p, err := fsm.Inclusion(topTx{tx, &s.top}, index, size)
	if err != nil {
		return l, err
	}
	path, err := digests(p.Hashes)
	if err != nil {
		return l, err
	}
	l = proof.Leaf{Index: index, Note: note, Path: path}
	hash, err := fsm.LeafHash(tx, index)
	if err != nil {
		return l, err
	}
	if err := l.Hash.UnmarshalText([]byte(hash)); err != nil {
		return l, err
	}
	var rec fsm.Record
	err = fsm.Records(tx, index, func(r fsm.Record) (bool, error) {
		rec = r
		return false, r.Archived()
	})
	if err != nil {
		return l, err
	}
	readable, err := reader(tx, rec)
	if readable && err == nil {
		text, err := fsm.RecordText(tx, index)
		l.Text = append(l.Text, text...)
		return l, err
	}
	return l, err
}
