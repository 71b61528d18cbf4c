package apply

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// A group's base is certified and may not be attested, so the sync stream does not carry
// the entries up to it. A node keeps its provisional entries on disk when it leaves a
// group, also those that it revokes: a later start may name them as its base. Each is
// stored under the head that it leads to, and is fetched backwards from a base.

// TailPrefix begins the keys of the tails in the store's local space.
const TailPrefix = "tail/"

// TailKey is where the entry is stored that leads to a head.
func TailKey(after wire.LogHead) []byte { return after.Append([]byte(TailPrefix)) }

// KeepTail makes everything durable that this node has applied. The caller holds Applying.
func (s *State) KeepTail() error {
	if kept, err := s.InTails(s.At().Head); kept || err != nil {
		return err
	}
	first := s.Final() + 1
	entries, err := s.Tail(first)
	if err = errors.Join(err, s.Store.Flush(s.Tasks.Ctx)); err != nil || len(entries) == 0 {
		return err
	}
	heads := make([]wire.LogHead, len(entries)+1)
	err = s.Store.View(func(tx machine.Tx) (err error) {
		for i := 0; i < len(heads) && err == nil; i++ {
			heads[i], err = s.HeadAt(tx, first-1+uint64(i))
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.Store.Insist(s.Tasks.Ctx, func() error {
		return s.Store.UpdateLocal(func(tx machine.Tx) (err error) {
			for i := 0; i < len(entries) && err == nil; i++ {
				err = tx.Put(TailKey(heads[i+1]),
					wire.Link{Seq: first + uint64(i), Before: heads[i], Entry: entries[i]}.Append(nil))
			}
			return err
		})
	})
}

// LinkTo is the entry that leads to a head, from this node's log or its tails.
func (s *State) LinkTo(after wire.LogHead) (l wire.Link, ok bool, err error) {
	err = s.Store.Local(func(tx machine.Tx) error {
		b, err := tx.Get(TailKey(after))
		if ok = b != nil; ok {
			r := wire.NewReader(slices.Clone(b))
			l, err = r.Link(), r.End()
		}
		return err
	})
	if ok || err != nil {
		return l, ok, err
	}
	if l.Seq, ok, err = s.Find(after); !ok || err != nil || l.Seq == 0 {
		return l, false, err
	}
	err = s.Store.View(func(tx machine.Tx) (err error) {
		l.Before, err = s.HeadAt(tx, l.Seq-1)
		return err
	})
	if err == nil {
		l.Entry, err = s.Store.Record(l.Seq)
	}
	return l, l.Entry != nil, err
}

// ServeTail returns the entries that lead to a head, the last one first.
func (s *State) ServeTail(body []byte) (reply []byte, err error) {
	r := wire.NewReader(body)
	head, above := r.LogHead(), r.U64()
	if r.End() != nil {
		return nil, wire.ErrRequest
	}
	for n := 0; n < wire.SyncBatch && len(reply) < wire.SyncBatchSize; n++ {
		l, ok, err := s.LinkTo(head)
		if err != nil || !ok || l.Seq <= above {
			return reply, err
		}
		reply, head = l.Append(reply), l.Before
	}
	return reply, nil
}

// ErrNoTail means that the chain of entries ends before it meets this node's log.
var ErrNoTail = machine.Refuse(wire.CodeCompacted, "ask another node", "the node does not have the entries up to the base")

// ErrLongTail means that the chain exceeds its limit of bytes.
var ErrLongTail = machine.Refuse(wire.CodeTooLarge, "ask another node",
	"the node sends more entries up to the base than this one takes")

// Entries below a base can be verified only when all have come. A holder may send FirstTailBytes,
// or more once an honest one has needed that: see peerset.Allowance.
const (
	FirstTailBytes = 16 << 20
	MaxTailBytes   = 3 * MaxStagedBytes
)

// WalkTail collects the entries from some head of this node's log to a base, and returns that head
// too. ask responds as ServeTail does. The entries are not checked.
func (s *State) WalkTail(
	base wire.LogHead, limit int, ask func(wire.LogHead) ([]byte, error),
) (entries [][]byte, fork wire.LogHead, err error) {
	fork, size := base, 0
	for r := new(wire.Reader); len(entries) < 3*MaxStaged; {
		if _, ok, err := s.Find(fork); ok || err != nil {
			slices.Reverse(entries)
			return entries, fork, err
		}
		if len(r.Rest) == 0 {
			if size >= limit {
				return nil, fork, ErrLongTail
			}
			if r.Rest, err = ask(fork); err != nil {
				return nil, fork, err
			}
			size += len(r.Rest)
		}
		l := r.Link()
		if r.Err != nil || l.Before.Size >= fork.Size {
			break
		}
		entries, fork = append(entries, l.Entry), l.Before
	}
	return nil, fork, ErrNoTail
}

// Tail returns the applied entries from number from on, unless they are no longer kept.
func (s *State) Tail(from uint64) (entries [][]byte, err error) {
	for seq, last := max(from, 1), s.At().Seq; seq <= last; seq++ {
		entry, err := s.Store.Record(seq)
		if err != nil {
			return nil, err
		} else if entry == nil {
			return nil, wire.Compacted()
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// InTails reports whether the tails have the entry that leads to a head. They then have those
// before it too, back to the final state on disk.
func (s *State) InTails(head wire.LogHead) (found bool, err error) {
	err = s.Store.Local(func(tx machine.Tx) error {
		link, err := tx.Get(TailKey(head))
		found = link != nil
		return err
	})
	return found, err
}

// TailRequest asks for the entries between this node's final state and a head.
func (s *State) TailRequest(head wire.LogHead) []byte {
	return binary.BigEndian.AppendUint64(head.Append([]byte{wire.AskTail}), s.Final())
}

// OwnTail is this node's response to its own request.
func (s *State) OwnTail(head wire.LogHead) ([]byte, error) {
	return s.ServeTail(s.TailRequest(head)[1:])
}
