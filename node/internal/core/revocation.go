// An ordered stream remembers what it has shown, so that it can tell its reader what a reset has revoked.

package core

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// trailLength is how many entries a trail remembers. After a revocation below them, a
// stream repeats everything that it did not know to be attested.
const trailLength = 256

// trail is what an ordered stream has read and a reset can still revoke.
type trail struct {
	safe    uint64               // leaves that cannot be revoked
	entries []machine.Checkpoint // the last ones that were read above those, ascending
}

// kept is how many leaves of the trail are still in a state's log, if some are not.
func (t *trail) kept(tx machine.Tx) (size uint64, revoked bool, err error) {
	for i, end := range slices.Backward(t.entries) {
		if ok, err := holds(tx, end); ok || err != nil {
			return end.Size, i < len(t.entries)-1, err
		}
	}
	return t.safe, len(t.entries) > 0, nil
}

// add notes that a leaf of an entry was read.
func (t *trail) add(tx machine.Tx, seq uint64) error {
	if n := len(t.entries); n > 0 && t.entries[n-1].Seq == seq {
		return nil
	}
	end, ok, err := fsm.CheckpointAt(tx, seq)
	if ok {
		t.entries = append(t.entries[max(0, len(t.entries)+1-trailLength):], end)
	}
	return err
}

// cursor is the position after a leaf of the trail's last entry; empty if that leaf is safe.
func (t *trail) cursor(leaf uint64) string {
	if leaf < t.safe {
		return ""
	}
	c := cursor{leaf: leaf, safe: t.safe}
	if n := len(t.entries); n > 0 {
		copy(c.root[:], t.entries[n-1].Root[:])
	}
	return c.String()
}

// cursor is a position in an ordered stream that any node can check against its log.
type cursor struct {
	leaf uint64   // the last one that was read
	safe uint64   // leaves that were attested then
	root [16]byte // begins the root of the log after that leaf's entry
}

func (c cursor) String() string { return fmt.Sprintf("%d.%d.%x", c.leaf, c.safe, c.root) }

func parseCursor(text string) (c cursor, err error) {
	if parts := strings.Split(text, "."); len(parts) == 3 {
		leaf, errLeaf := strconv.ParseUint(parts[0], 10, 63)
		safe, errSafe := strconv.ParseUint(parts[1], 10, 63)
		root, errRoot := hex.DecodeString(parts[2])
		if errLeaf == nil && errSafe == nil && errRoot == nil && safe <= leaf && len(root) == len(c.root) {
			return cursor{leaf, safe, [16]byte(root)}, nil
		}
	}
	return c, machine.Refuse(machine.CodeMalformed, "use the cursor field of the last event, or its id if it has none", "%.80q is not a cursor", text)
}

// fillOrdered is fill for an ordered stream. A revocation comes before any event of
// the history that replaced the revoked one.
func (s *stream) fillOrdered() error {
	final, err := s.feed.final() // first: it then holds for the state that is read next
	if err != nil {
		return err
	}
	t := s.seen
	return s.feed.store.ViewOrdered(func(tx machine.Tx) error {
		size, revoked, err := t.kept(tx)
		if err != nil {
			return err
		}
		if revoked {
			s.revoke(size)
		}
		t.safe = max(t.safe, final)
		t.entries = slices.DeleteFunc(t.entries, func(end machine.Checkpoint) bool { return end.Size <= t.safe })
		return fsm.Records(tx, s.next, func(r fsm.Record) (bool, error) {
			if r.Index >= t.safe {
				if err := t.add(tx, r.Seq); err != nil {
					return false, err
				}
			}
			return s.take(tx, r, t.cursor(r.Index))
		})
	})
}

// revoke tells the reader that the leaves from this one on are void, and continues there.
func (s *stream) revoke(from uint64) {
	t := s.seen
	from = max(from, 1) // leaf 0 is of the genesis
	t.entries = slices.DeleteFunc(t.entries, func(end machine.Checkpoint) bool { return end.Size > from })
	t.safe = min(t.safe, from)
	s.next = from
	s.pending = append(s.pending, api.Record{Index: from - 1, Type: api.Revoked, Data: fmt.Appendf(nil, `{"from":%d}`, from), Finality: api.Ordered, Cursor: t.cursor(from - 1)})
}

// anchor starts an ordered stream's trail at the entry that holds the leaf before its
// position. It reports false if the log does not have that leaf.
func (s *stream) anchor() (found bool, err error) {
	t := s.seen
	if t.safe, err = s.feed.final(); err != nil {
		return false, err
	}
	err = s.feed.store.ViewOrdered(func(tx machine.Tx) error {
		return fsm.Records(tx, s.next-1, func(r fsm.Record) (bool, error) {
			found = true
			return false, t.add(tx, r.Seq)
		})
	})
	return found, err
}

// rejoin anchors a stream at a cursor, and revokes what its reader saw of another history.
func (s *stream) rejoin(c cursor) error {
	found, err := s.anchor()
	if err != nil {
		return err
	}
	t := s.seen
	if !found || len(t.entries) > 0 && [16]byte(t.entries[0].Root[:]) != c.root {
		t.entries = nil
		s.revoke(c.safe)
	}
	return nil
}
