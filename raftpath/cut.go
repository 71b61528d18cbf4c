package raftpath

import (
	"errors"

	"github.com/hashicorp/raft"
)

// Raft cuts its log by the number of entries, and under load an entry has hundreds of
// actions. A start reads the whole log, so it is also cut by size: when it has grown by
// cutBytes, the entries before the previous such point go.
const cutBytes = 32 << 20

// cutter counts what raft delivers.
type cutter struct {
	bytes int
	mark  uint64      // index at which bytes was last reset
	due   chan uint64 // indexes up to which the log is to be cut
}

func (c *cutter) count(logs []*raft.Log, limit int) {
	for _, l := range logs {
		c.bytes += len(l.Data)
	}
	if c.bytes < limit {
		return
	}
	if c.mark > 0 {
		select {
		case c.due <- c.mark:
		default: // a cut is waiting, and the next covers this one
		}
	}
	c.bytes, c.mark = 0, logs[len(logs)-1].Index
}

// cutBySize runs until raft stops.
func (x *run) cutBySize() {
	for {
		select {
		case <-x.t.Ctx.Done():
			return
		case index := <-x.cutter.due:
			if err := x.cutUpTo(index); err != nil && x.t.Ctx.Err() == nil {
				x.log.Debug("the Raft log was not cut", "err", err) // the next cut covers it
			}
		}
	}
}

// cutUpTo has raft take a snapshot with fewer trailing entries than usual.
func (x *run) cutUpTo(index uint64) error {
	usual, last := x.r.ReloadableConfig(), x.r.LastIndex()
	if last < index || last-index >= usual.TrailingLogs { // the entries are small
		return nil
	}
	short := usual
	short.TrailingLogs = last - index
	if err := x.r.ReloadConfig(short); err != nil {
		return err
	}
	return errors.Join(x.r.Snapshot().Error(), x.r.ReloadConfig(usual))
}
