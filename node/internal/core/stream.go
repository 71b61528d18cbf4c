// Event streams read the decision log from the store, each at its own pace.

package core

import (
	"context"
	"encoding/json"
	"sync/atomic"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/store"
)

// feedChunk is how many leaves a stream reads from the store at once.
const feedChunk = 256

// feed hands out the decision log's events. Streams read from the store, so a
// slow reader costs nobody anything and may resume from any leaf; the feed
// only wakes those who have read everything.
type feed struct {
	store *store.Store
	fsm   *fsm.FSM
	// attested is how many leaves of the log are attested.
	attested func() uint64
	unsigned bool // nothing is ever attested, or revoked

	grown       signal        // the log has changed, or more of it is attested
	decided     signal        // entries were attested or revoked
	revocations atomic.Uint64 // how often entries were revoked; it lags behind the store
	waiting     atomic.Int64  // streams that wait for attested events
	done        chan struct{} // closed when the node stops
}

func newFeed(s *store.Store, f *fsm.FSM, attested func() uint64, unsigned bool) *feed {
	return &feed{store: s, fsm: f, attested: attested, unsigned: unsigned, done: make(chan struct{})}
}

// grew wakes every stream.
func (f *feed) grew() { f.grown.notify() }

func (f *feed) stop() { close(f.done) }

// final is how many leaves of this node's log are attested. The attested head alone
// does not tell: this node may have applied another history up to that size.
func (f *feed) final() (size uint64, err error) {
	attested := f.attested()
	err = f.store.ViewFinal(func(tx machine.Tx) error {
		end, err := lastEntry(tx)
		size = min(attested, end.Size)
		return err
	})
	return size, err
}

func (f *feed) subscribe(reader string, since uint64, wanted api.Finality) *stream {
	s := &stream{feed: f, reader: reader, next: since + 1}
	if wanted == api.Ordered || wanted == "" && f.unsigned {
		s.seen = &trail{}
	}
	return s
}

// stream is one reader's place in the log.
type stream struct {
	feed    *feed
	reader  string
	next    uint64
	seen    *trail // nil: the stream has only attested events
	pending []api.Record
	checked <-chan struct{} // of feed.grown, when the reader's key was last checked; nil after a read
	// start runs before each read until it reports that this node's log has reached
	// the stream's position. It is nil from then on.
	start func(context.Context) (bool, error)
}

// Next implements api.Stream.
func (s *stream) Next(ctx context.Context) (api.Record, error) {
	if s.seen == nil {
		s.feed.waiting.Add(1)
		defer s.feed.waiting.Add(-1)
	}
	for len(s.pending) == 0 {
		changed := s.feed.decided.wait() // before reading, so that nothing is missed
		if s.seen != nil || s.start != nil {
			changed = s.feed.grown.wait()
		}
		if err := s.checkStart(ctx); err != nil {
			return api.Record{}, err
		}
		if err := s.fill(); err != nil {
			return api.Record{}, err
		}
		if len(s.pending) > 0 {
			s.checked = nil
			break
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return api.Record{}, ctx.Err()
		case <-s.feed.done:
			return api.Record{}, errStopping
		}
	}
	if grown := s.feed.grown.wait(); grown != s.checked { // a key ends only when the log changes
		if err := token.Recheck(ctx); err != nil {
			return api.Record{}, err
		}
		s.checked = grown
	}
	rec := s.pending[0]
	s.pending = s.pending[1:]
	return rec, nil
}

// Close implements api.Stream.
func (s *stream) Close() {}

// fill reads the next leaves and keeps those that are events.
func (s *stream) fill() error {
	if s.start != nil {
		return nil
	}
	if s.seen != nil {
		return s.fillOrdered()
	}
	attested := s.feed.attested()
	return s.feed.store.ViewFinal(func(tx machine.Tx) error {
		return fsm.Records(tx, s.next, func(r fsm.Record) (bool, error) {
			if r.Index >= attested {
				return false, nil
			}
			return s.take(tx, r, "")
		})
	})
}

// take moves the stream past a leaf, which has a cursor unless it is attested. It
// reports whether there is room for more.
func (s *stream) take(tx machine.Tx, r fsm.Record, cursor string) (bool, error) {
	s.next = r.Index + 1
	if r.Type == fsm.EntryRecord {
		return true, nil
	}
	rec, err := s.feed.show(tx, s.reader, r)
	if rec.Finality, rec.Cursor = api.Ordered, cursor; cursor == "" {
		rec.Finality = api.Attested
	}
	s.pending = append(s.pending, rec)
	return len(s.pending) < feedChunk, err
}

// show is a record as a reader may see it. An event that is only for the timeline is withheld from all,
// and not left out, so that a reader can still check that it has missed no leaf.
func (f *feed) show(tx machine.Tx, reader string, r fsm.Record) (api.Record, error) {
	if !activity.Quiet(r.Type) {
		if ok, err := f.fsm.MayRead(tx, reader, r); err != nil || ok {
			return recordOf(r), err
		}
	}
	leaf, err := fsm.LeafHash(tx, r.Index)
	return api.Record{Index: r.Index, Seq: r.Seq, StampMS: r.Stamp, Type: api.Withheld, Data: json.RawMessage("null"), Leaf: leaf}, err
}
