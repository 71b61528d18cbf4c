package raftlog

import (
	"sync"

	"github.com/hashicorp/raft"

	"github.com/deliberd/deliberd/internal/sys/limits"
	"github.com/deliberd/deliberd/raftpath/internal/wire"
)

// Raft mostly reads what it has just written, so the end of the log stays in memory.

// How much of the log's end raft and the sync stream read from memory.
const (
	cachedEntries = 1024
	cachedBytes   = 4 * wire.MaxEntryBytes
)

// cachedLogs keeps the end of a log in memory and the rest out of it. raft.LogCache
// counts entries only, and would hold gigabytes when they are full.
type cachedLogs struct {
	raft.LogStore
	file  string // that the store maps
	gauge limits.Gauge

	mu    sync.RWMutex
	tail  []*raft.Log // at consecutive indexes
	bytes int         // of their data
}

func (c *cachedLogs) GetLog(index uint64, to *raft.Log) error {
	if l := c.find(index); l != nil {
		*to = *l
		return nil
	}
	c.trim()
	return c.LogStore.GetLog(index, to)
}

func (c *cachedLogs) find(index uint64) *raft.Log {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if len(c.tail) == 0 || index < c.tail[0].Index || index > c.tail[len(c.tail)-1].Index {
		return nil
	}
	return c.tail[index-c.tail[0].Index]
}

func (c *cachedLogs) StoreLog(l *raft.Log) error { return c.StoreLogs([]*raft.Log{l}) }

func (c *cachedLogs) StoreLogs(logs []*raft.Log) error {
	c.trim()
	if err := c.LogStore.StoreLogs(logs); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range logs {
		if n := len(c.tail); n > 0 && c.tail[n-1].Index+1 != l.Index {
			c.tail, c.bytes = nil, 0
		}
		c.tail, c.bytes = append(c.tail, l), c.bytes+len(l.Data)
	}
	for len(c.tail) > cachedEntries || c.bytes > cachedBytes {
		c.bytes -= len(c.tail[0].Data)
		c.tail[0], c.tail = nil, c.tail[1:]
	}
	return nil
}

func (c *cachedLogs) DeleteRange(from, to uint64) error {
	c.mu.Lock()
	c.tail, c.bytes = nil, 0
	c.mu.Unlock()
	return c.LogStore.DeleteRange(from, to)
}

func (c *cachedLogs) trim() {
	if c.gauge.Exceeded() {
		limits.Evict(c.file)
	}
}
