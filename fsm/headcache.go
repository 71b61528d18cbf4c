package fsm

import (
	"bytes"
	"sync"

	"github.com/deliberd/deliberd/machine"
)

// headCache has the head that was read last, because every request between two entries reads the
// same one. It is used only for the same stored bytes, so it never goes stale.
type headCache struct {
	mu   sync.Mutex
	text []byte
	head Head
}

// read is [ReadHead].
func (c *headCache) read(tx machine.Tx) (Head, error) {
	text, err := tx.Get(headKey)
	if err != nil {
		return Head{}, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(text) == 0 || !bytes.Equal(text, c.text) {
		head, err := decodeHead(text)
		if err != nil {
			return Head{}, err
		}
		c.text, c.head = append(c.text[:0], text...), head
	}
	return c.head, nil
}
