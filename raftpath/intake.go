package raftpath

import (
	"github.com/deliberd/deliberd/raftpath/guard"
	"github.com/deliberd/deliberd/store"
)

// admitEntries refuses the entries of an append that this follower cannot hold. The
// caller holds the transport's serial lock.
func (x *run) admitEntries(_ string, m *guard.Append) error {
	if free := x.p.cfg.Store.Free(); len(m.Entries) > 0 && store.RoomOf(free) == store.Full {
		return store.DiskFull(free)
	}
	return nil
}
