package node

import (
	"context"
	"encoding/json"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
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
	// late reports whether signatures have not come for so long that who follows
	// hears of events without them.
	late func() bool
	mu   sync.Mutex
	wake chan struct{} // closed and replaced when the log grows
	done chan struct{} // closed when the node stops
}

func newFeed(s *store.Store, f *fsm.FSM, attested func() uint64, late func() bool) *feed {
	return &feed{store: s, fsm: f, attested: attested, late: late, wake: make(chan struct{}), done: make(chan struct{})}
}

// grew wakes every stream.
func (f *feed) grew() {
	f.mu.Lock()
	defer f.mu.Unlock()
	close(f.wake)
	f.wake = make(chan struct{})
}

func (f *feed) waiter() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.wake
}

func (f *feed) stop() { close(f.done) }

func (f *feed) subscribe(reader string, since uint64, wanted api.Finality) *stream {
	return &stream{feed: f, reader: reader, next: since + 1, wanted: wanted}
}

// stream is one reader's place in the log.
type stream struct {
	feed    *feed
	reader  string
	next    uint64
	wanted  api.Finality
	pending []api.Record
	// reached is [Node.reached] for the stream's start; nil once it has said yes.
	reached func(context.Context) (bool, error)
}

// Next implements api.Stream.
func (s *stream) Next(ctx context.Context) (api.Record, error) {
	for len(s.pending) == 0 {
		grown := s.feed.waiter() // before reading, so that nothing is missed
		if err := s.fill(); err != nil {
			return api.Record{}, err
		}
		if len(s.pending) > 0 {
			break
		}
		if err := s.checkStart(ctx); err != nil {
			return api.Record{}, err
		}
		select {
		case <-grown:
		case <-ctx.Done():
			return api.Record{}, ctx.Err()
		case <-s.feed.done:
			return api.Record{}, machine.Refuse(api.CodeStopping, "open the stream at another node, or here again later", "this node is stopping")
		}
	}
	rec := s.pending[0]
	s.pending = s.pending[1:]
	return rec, nil
}

// Close implements api.Stream.
func (s *stream) Close() {}

// fill reads the next leaves and keeps those that are events.
func (s *stream) fill() error {
	attested := s.feed.attested()
	return s.feed.store.View(func(tx machine.Tx) error {
		return fsm.Records(tx, s.next, func(r fsm.Record) (bool, error) {
			finality := api.Ordered
			if r.Index < attested {
				finality = api.Attested
			}
			if finality == api.Ordered && (s.wanted == api.Attested || s.wanted == "" && !s.feed.late()) {
				return false, nil
			}
			s.next = r.Index + 1
			if r.Type == fsm.EntryRecord {
				return true, nil
			}
			rec, err := s.feed.show(tx, s.reader, r)
			rec.Finality = finality
			s.pending = append(s.pending, rec)
			return len(s.pending) < feedChunk, err
		})
	})
}

// show is a record as a reader may see it.
func (f *feed) show(tx machine.Tx, reader string, r fsm.Record) (api.Record, error) {
	if ok, err := f.fsm.MayRead(tx, reader, r); err != nil || ok {
		return recordOf(r), err
	}
	leaf, err := fsm.LeafHash(tx, r.Index)
	return api.Record{Index: r.Index, Seq: r.Seq, StampMS: r.Stamp, Type: api.Withheld, Data: json.RawMessage("null"), Leaf: leaf}, err
}
