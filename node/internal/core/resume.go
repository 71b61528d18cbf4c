// A stream can resume at any node, so a node that is behind must not take its position for a wrong one.

package core

import (
	"context"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/machine"
)

// reached reports whether this node's log has at least since leaves. If not, the
// node may only be behind the one that the reader comes from. It refuses with
// beyond_log once the cluster has confirmed that it is not.
func (n *Core) reached(ctx context.Context, since uint64) (bool, error) {
	// An unreadable state counts as empty: the stream reports the store's errors when it reads.
	if size, _ := n.logSize(); since <= size {
		return true, nil
	}
	if !n.ready() || n.unknown.wait(ctx) != nil {
		return false, nil
	}
	size, _ := n.logSize()
	if since <= size || size == 0 {
		return size > 0, nil
	}
	return false, machine.Refuse(api.CodeBeyondLog,
		"check that this is the cluster whose events you followed; if its history was replaced, discard what you derived from them and start again with since=0",
		"the decision log has %d leaves, so a stream cannot resume after leaf %d", size, since).With("size", size)
}

// logSize is the number of leaves in this node's log; 0 if it has no readable state.
func (n *Core) logSize() (size uint64, err error) {
	err = n.store.ViewOrdered(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err == nil {
			size = head.Size
		}
		return err
	})
	return size, err
}

// checkStart refuses a stream that starts past the end of the cluster's log.
func (s *stream) checkStart(ctx context.Context) error {
	if s.start == nil {
		return nil
	}
	ok, err := s.start(ctx)
	if ok {
		s.start = nil
	}
	return err
}

// Subscribe implements api.Backend.
func (n *Core) Subscribe(ctx context.Context, reader string, since uint64, wanted api.Finality) (api.Stream, error) {
	if err := n.CheckServing(); err != nil {
		return nil, err
	}
	s := n.feed.subscribe(reader, since, wanted)
	s.start = func(ctx context.Context) (bool, error) {
		ok, err := n.reached(ctx, since)
		if ok && s.seen != nil {
			_, err = s.anchor()
		}
		return ok, err
	}
	if err := s.checkStart(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// Resume continues an ordered stream after the record that had this [api.Record.Cursor],
// which may come from another node. If a reset has revoked that record, the stream begins
// with one of type [api.Revoked]. It refuses with malformed or beyond_log.
func (n *Core) Resume(ctx context.Context, reader, cursor string) (api.Stream, error) {
	if err := n.CheckServing(); err != nil {
		return nil, err
	}
	c, err := parseCursor(cursor)
	if err != nil {
		return nil, err
	}
	s := n.feed.subscribe(reader, c.leaf, api.Ordered)
	s.start = func(ctx context.Context) (bool, error) {
		ok, err := n.reached(ctx, c.leaf+1)
		if err != nil { // the cluster's log is shorter now
			ok, err = n.reached(ctx, c.safe)
		}
		if ok {
			err = s.rejoin(c)
		}
		return ok, err
	}
	if err := s.checkStart(ctx); err != nil {
		return nil, err
	}
	return s, nil
}
