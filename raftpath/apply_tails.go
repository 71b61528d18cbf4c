package raftpath

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// A group's base is certified and may not be attested, so the sync stream does not carry
// the entries up to it. A node keeps its provisional entries on disk when it leaves a
// group, also those that it revokes: a later start may name them as its base. Each is
// stored under the head that it leads to, and is fetched backwards from a base.

// tailPrefix begins the keys of the tails in the store's local space.
const tailPrefix = "tail/"

// tailKey is where the entry is stored that leads to a head.
func tailKey(after logHead) []byte { return after.append([]byte(tailPrefix)) }

// keepTail makes everything durable that this node has applied. The caller holds Applying.
func (s *appliedState) keepTail() error {
	if kept, err := s.inTails(s.get().head); kept || err != nil {
		return err
	}
	first := s.getFinal() + 1
	entries, err := s.Tail(first)
	if err = errors.Join(err, s.Store.Flush(s.tasks.ctx)); err != nil || len(entries) == 0 {
		return err
	}
	heads := make([]logHead, len(entries)+1)
	err = s.Store.View(func(tx machine.Tx) (err error) {
		for i := 0; i < len(heads) && err == nil; i++ {
			heads[i], err = s.headAt(tx, first-1+uint64(i))
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.Store.Insist(s.tasks.ctx, func() error {
		return s.Store.UpdateLocal(func(tx machine.Tx) (err error) {
			for i := 0; i < len(entries) && err == nil; i++ {
				err = tx.Put(tailKey(heads[i+1]), link{first + uint64(i), heads[i], entries[i]}.append(nil))
			}
			return err
		})
	})
}

// linkTo is the entry that leads to a head, from this node's log or its tails.
func (s *appliedState) linkTo(after logHead) (l link, ok bool, err error) {
	err = s.Store.Local(func(tx machine.Tx) error {
		b, err := tx.Get(tailKey(after))
		if ok = b != nil; ok {
			r := newReader(slices.Clone(b))
			l, err = r.link(), r.end()
		}
		return err
	})
	if ok || err != nil {
		return l, ok, err
	}
	if l.seq, ok, err = s.find(after); !ok || err != nil || l.seq == 0 {
		return l, false, err
	}
	err = s.Store.View(func(tx machine.Tx) (err error) {
		l.before, err = s.headAt(tx, l.seq-1)
		return err
	})
	if err == nil {
		l.entry, err = s.Store.Record(l.seq)
	}
	return l, l.entry != nil, err
}

// serveTail returns the entries that lead to a head, the last one first.
func (s *appliedState) serveTail(body []byte) (reply []byte, err error) {
	r := newReader(body)
	head, above := r.logHead(), r.u64()
	if r.end() != nil {
		return nil, errRequest
	}
	for n := 0; n < syncBatch && len(reply) < syncBatchSize; n++ {
		l, ok, err := s.linkTo(head)
		if err != nil || !ok || l.seq <= above {
			return reply, err
		}
		reply, head = l.append(reply), l.before
	}
	return reply, nil
}

// errNoTail means that the chain of entries ends before it meets this node's log.
var errNoTail = machine.Refuse(codeCompacted, "ask another node", "the node does not have the entries up to the base")

// errLongTail means that the chain exceeds its limit of bytes.
var errLongTail = machine.Refuse(codeTooLarge, "ask another node",
	"the node sends more entries up to the base than this one takes")

// Entries below a base can be verified only when all have come. A holder may send firstTailBytes,
// or more once an honest one has needed that: see peerset.Allowance.
const (
	firstTailBytes = 16 << 20
	maxTailBytes   = 3 * maxStagedBytes
)

// walkTail collects the entries from some head of this node's log to a base, and returns that head
// too. ask responds as serveTail does. The entries are not checked.
func (s *appliedState) walkTail(
	base logHead, limit int, ask func(logHead) ([]byte, error),
) (entries [][]byte, fork logHead, err error) {
	fork, size := base, 0
	for r := new(reader); len(entries) < 3*maxStaged; {
		if _, ok, err := s.find(fork); ok || err != nil {
			slices.Reverse(entries)
			return entries, fork, err
		}
		if len(r.b) == 0 {
			if size >= limit {
				return nil, fork, errLongTail
			}
			if r.b, err = ask(fork); err != nil {
				return nil, fork, err
			}
			size += len(r.b)
		}
		l := r.link()
		if r.err != nil || l.before.size >= fork.size {
			break
		}
		entries, fork = append(entries, l.entry), l.before
	}
	return nil, fork, errNoTail
}

// Tail returns the applied entries from number from on, unless they are no longer kept.
func (s *appliedState) Tail(from uint64) (entries [][]byte, err error) {
	for seq, last := max(from, 1), s.get().seq; seq <= last; seq++ {
		entry, err := s.Store.Record(seq)
		if err != nil {
			return nil, err
		} else if entry == nil {
			return nil, compacted()
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// inTails reports whether the tails have the entry that leads to a head. They then have those
// before it too, back to the final state on disk.
func (s *appliedState) inTails(head logHead) (found bool, err error) {
	err = s.Store.Local(func(tx machine.Tx) error {
		link, err := tx.Get(tailKey(head))
		found = link != nil
		return err
	})
	return found, err
}

// tailRequest asks for the entries between this node's final state and a head.
func (s *appliedState) tailRequest(head logHead) []byte {
	return binary.BigEndian.AppendUint64(head.append([]byte{askTail}), s.getFinal())
}

// ownTail is this node's response to its own request.
func (s *appliedState) ownTail(head logHead) ([]byte, error) {
	return s.serveTail(s.tailRequest(head)[1:])
}
