//go:build byzantine

package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"maps"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// retold is what the node tells of the last event of each Coalition, instead of
// what was accepted; nil text: that there was none.
type retold func(last coalition.Message) []byte

// stories holds a retold for each node that lies, by its state machine.
var stories sync.Map

func init() {
	shown = func(of *fsm.FSM, tx machine.Tx) machine.Tx {
		if tell, ok := stories.Load(of); ok {
			return falseLog{tx, tell.(retold)}
		}
		return tx
	}
	maps.Copy(pbftAttacks, map[string]attack{
		// Hands out logs without their last event.
		"cut-log": tells(func(coalition.Message) []byte { return nil }),
		// Changes a word of it.
		"edit-log": tells(func(last coalition.Message) []byte {
			return bytes.Replace(last.Text(), []byte("yes"), []byte("yep"), 1)
		}),
		// Tells of another time, which only the host's signature vouches for.
		"fork-log": tells(func(last coalition.Message) []byte {
			return last.Accepted(last.Seq, "2026-01-01T00:00:00.000Z", last.PrevHash).Text()
		}),
	})
}

func tells(f retold) attack {
	return func(n *Node, ctx context.Context, did func()) {
		counted := retold(func(last coalition.Message) []byte { did(); return f(last) })
		stories.Store(n.parts.FSM, counted)
		defer stories.Delete(n.parts.FSM)
		<-ctx.Done()
	}
}

// falseLog is the state of machine coalition with another end of each log, which
// holds together: only who remembers better can tell.
type falseLog struct {
	machine.Tx
	tell retold
}

func (f falseLog) Get(k []byte) ([]byte, error) {
	v, err := f.Tx.Get(k)
	id, isRoom := strings.CutPrefix(string(k), "room/")
	if v == nil || err != nil || !isRoom {
		return v, err
	}
	var room map[string]json.RawMessage
	var size uint64
	if err := json.Unmarshal(v, &room); err != nil {
		return nil, err
	}
	if err := json.Unmarshal(room["size"], &size); err != nil || size == 0 {
		return v, err
	}
	last, err := f.Tx.Get(binary.BigEndian.AppendUint64([]byte("log/"+id+"/"), size))
	if err != nil {
		return nil, err
	}
	m, err := coalition.Read(last)
	if err != nil {
		return nil, err
	}
	head := m.PrevHash
	if text := f.tell(m); text == nil {
		size--
	} else if m, err = coalition.Read(text); err != nil {
		return nil, err
	} else {
		head = m.Hash()
	}
	room["size"], room["head"] = canon.MustMarshal(size), canon.MustMarshal(head)
	return canon.Marshal(room)
}

func (f falseLog) Range(from, to []byte, visit func(k, v []byte) (bool, error)) error {
	if !bytes.HasPrefix(from, []byte("log/")) {
		return f.Tx.Range(from, to, visit)
	}
	var k, v []byte // the entry before, which was not the last
	more := true
	err := f.Tx.Range(from, to, func(nextK, nextV []byte) (_ bool, err error) {
		if k != nil {
			more, err = visit(k, v)
		}
		k, v = bytes.Clone(nextK), bytes.Clone(nextV)
		return more, err
	})
	if err != nil || k == nil || !more {
		return err
	}
	m, err := coalition.Read(v)
	if err != nil {
		return err
	}
	if text := f.tell(m); text != nil {
		_, err = visit(k, text)
	}
	return err
}
