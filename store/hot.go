package store

import (
	"bytes"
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
type hotValues struct {
	mu     sync.RWMutex
	values map[string][]byte
	bytes  int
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
	v = bytes.Clone(v)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bytes += len(k) + len(v) + 64; t.values == nil {
		t.values = map[string][]byte{}
	}
	t.values[string(k)] = v
	return v, nil
}
