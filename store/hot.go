package store

import (
	"bytes"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/machine"
)

// Bounds of a hotValues.
const (
	maxHotValue = 4 << 10
	maxHotBytes = 4 << 20
)

// hotValues are the first values that were read from one version of the file. Every action reads
// the same few records, and each read from the file searches it and verifies a checksum.
//
// They stay in use during a flush, because the overlay hides every key that the flush changes.
type hotValues struct {
	mu     sync.RWMutex
	values map[string][]byte
	bytes  int
}

func hotSize(key string, value []byte) int { return len(key) + len(value) + 64 }

// handOver moves the values to the version of the file that also has these layers. Those who
// still read the earlier version begin again without any, and so does a cache that is full.
func (h *hotValues) handOver(written []layer) *hotValues {
	h.mu.Lock()
	next := &hotValues{values: h.values, bytes: h.bytes}
	h.values, h.bytes = nil, 0
	h.mu.Unlock()
	for _, l := range written {
		for _, w := range l.writes {
			next.update(w)
		}
	}
	if next.bytes > maxHotBytes {
		return new(hotValues)
	}
	return next
}

// update applies a write if its key is cached. No reader has h yet.
func (h *hotValues) update(w write) {
	old, cached := h.values[w.key]
	if !cached {
		return
	}
	if h.bytes -= hotSize(w.key, old); w.value == nil || len(w.value) > maxHotValue {
		delete(h.values, w.key)
		return
	}
	h.values[strings.Clone(w.key)] = bytes.Clone(w.value) // the originals would keep their arena alive
	h.bytes += hotSize(w.key, w.value)
}

// hotTx reads that version of the file.
type hotTx struct {
	machine.Tx
	*hotValues
}

func (t hotTx) Get(k []byte) ([]byte, error) {
	t.mu.RLock()
	v, ok := t.values[string(k)]
	full := t.bytes > maxHotBytes
	t.mu.RUnlock()
	if ok {
		return v, nil
	}
	v, err := t.Tx.Get(k)
	if err != nil || v == nil || full || len(v) > maxHotValue {
		return v, err
	}
	key, v := string(k), bytes.Clone(v)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bytes += hotSize(key, v); t.values == nil {
		t.values = map[string][]byte{}
	}
	t.values[key] = v
	return v, nil
}
