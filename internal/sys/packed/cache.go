package packed

import "sync"

const (
	cacheBytes     = 16 << 20 // of decoded blocks, for each file
	maxCachedBlock = 1 << 20
)

// cache keeps recently read blocks by their stamps. It has two halves, and forgets the
// older one when the newer one is full.
type cache struct {
	mu           sync.Mutex
	newer, older map[uint64]*block
	size         int // of newer
}

func (c *cache) get(stamp uint64) *block {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.newer[stamp]
	if b == nil {
		if b = c.older[stamp]; b != nil {
			c.insert(stamp, b)
		}
	}
	return b
}

func (c *cache) put(stamp uint64, b *block) {
	if len(b.data) > maxCachedBlock {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.insert(stamp, b)
}

func (c *cache) insert(stamp uint64, b *block) {
	if c.newer == nil || c.size > cacheBytes/2 {
		c.newer, c.older, c.size = map[uint64]*block{}, c.newer, 0
	}
	const overhead = 96 // of a block and its entry in the map
	c.newer[stamp] = b
	c.size += len(b.data) + 4*len(b.starts) + overhead
}
