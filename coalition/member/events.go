package member

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/sys/sleep"
)

// Events follows the Coalition and hands out each event once, by seq, from where
// an earlier run stopped: an event counts as handled when the next one is asked
// for. Meanwhile the vault answers queries and compares sets.
//
// It reconnects by itself. It ends with the Coalition, or when ctx ends, without an
// error; and with a *[Breach] when the feed contradicts what the host acknowledged.
func (m *Member) Events(ctx context.Context) iter.Seq2[Event, error] {
	return func(yield func(Event, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		q := &queue{more: make(chan struct{}, 1)}
		done := make(chan struct{})
		go func() {
			defer close(done)
			q.end(m.follow(ctx, q))
		}()
		defer func() { cancel(); <-done }()
		for {
			e, err := q.take(ctx)
			switch {
			case ctx.Err() != nil, errors.Is(err, errOver):
				return
			case err != nil:
				yield(Event{}, err)
				return
			case !yield(e, nil):
				return
			}
			if err := m.book.write(entry{Seen: e.Seq}); err != nil {
				yield(Event{}, m.blame(err))
				return
			}
		}
	}
}

// queue holds events that the agent has not got to: the vault must not wait for it.
type queue struct {
	mu     sync.Mutex
	events []Event
	err    error
	more   chan struct{}
}

var errOver = errors.New("the Coalition is over")

func (q *queue) put(e Event) { q.change(func() { q.events = append(q.events, e) }) }
func (q *queue) end(err error) {
	q.change(func() { q.err = err })
}

func (q *queue) change(f func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	f()
	select {
	case q.more <- struct{}{}:
	default:
	}
}

func (q *queue) take(ctx context.Context) (Event, error) {
	for {
		q.mu.Lock()
		if len(q.events) > 0 {
			e := q.events[0]
			q.events = q.events[1:]
			q.mu.Unlock()
			return e, nil
		}
		err := q.err
		q.mu.Unlock()
		if err != nil {
			return Event{}, err
		}
		select {
		case <-q.more:
		case <-ctx.Done():
			return Event{}, ctx.Err()
		}
	}
}

// follow reads feeds until the Coalition ends or something is wrong for good.
func (m *Member) follow(ctx context.Context, q *queue) error {
	if err := m.Resume(ctx); err != nil {
		return err
	}
	r := reader{m: m, places: map[uint64]string{}, known: newKnowledge()}
	if err := m.book.state(func(j *journal) { r.handled = j.seen }); err != nil {
		return m.blame(err)
	}
	for {
		f, err := m.door.listen(ctx)
		if err != nil {
			return err
		}
		begun := time.Now()
		err = r.read(ctx, f, q)
		f.close()
		if err := r.goOn(ctx, begun, err); err != nil {
			return m.blame(err)
		}
	}
}

// goOn returns nil when another feed may do better than one that ended so, after a
// pause: a host that hangs up at once is not asked again at once.
func (r *reader) goOn(ctx context.Context, begun time.Time, err error) error {
	if errors.As(err, new(behind)) {
		// Another node may have acknowledged it: others, or time, will tell.
		if r.late.IsZero() {
			r.late = begun
		}
		if time.Since(r.late) > r.m.lag {
			return err
		}
		r.m.door.at.Add(1)
	} else if !errors.Is(err, errFeedEnds) {
		return err
	}
	return sleep.For(ctx, time.Until(begun.Add(r.m.lag/20)))
}

// reader checks what feeds show against what the host acknowledged and showed
// before.
type reader struct {
	m       *Member
	handled uint64            // the agent has dealt with the events up to here
	places  map[uint64]string // event ids by seq, of all that was shown
	late    time.Time         // since when snapshots end too early
	known   knowledge
}

func (r *reader) read(ctx context.Context, f *feed, q *queue) error {
	for {
		text, err := f.next()
		if err != nil {
			return err
		}
		n, err := readNews(text)
		if err != nil {
			return err
		}
		if n.over {
			return errFeedEnds
		}
		if err := r.check(n); err != nil {
			return err
		}
		if n.whole {
			r.late = time.Time{}
		}
		var fresh []Event
		for _, e := range n.events {
			if _, known := r.places[e.Seq]; !known {
				r.places[e.Seq] = e.ID
				r.known.learn(r.m, e)
				fresh = append(fresh, e)
			}
		}
		for _, e := range fresh {
			if e.Seq > r.handled {
				r.m.react(ctx, &r.known, &e, n.whole)
				q.put(e)
			} else if e.Type == coalition.TypeQuery { // seen by a run without a vault, or one that stopped too early
				r.m.react(ctx, &r.known, &e, true)
			}
			if e.Type == coalition.TypeDissolve {
				return errOver
			}
		}
	}
}

// check finds what cannot be: an event in two places, two in one, and
// acknowledged events that are missing or read otherwise.
func (r *reader) check(n news) error {
	ids := map[string]uint64{}
	for _, e := range n.events {
		if id, known := r.places[e.Seq]; known && id != e.ID {
			return &Breach{Reason: Forked, Seq: e.Seq, Detail: "the feed showed another event in this place before"}
		}
		if _, twice := ids[e.ID]; twice {
			return &Breach{Reason: Forked, Seq: e.Seq, Detail: "the feed shows one event in two places"}
		}
		ids[e.ID] = e.Seq
	}
	for i := 1; i < len(n.events); i++ {
		if n.events[i].Seq == n.events[i-1].Seq {
			return &Breach{Reason: Forked, Seq: n.events[i].Seq, Detail: "the feed shows two events in one place"}
		}
	}
	var wrong error
	err := r.m.book.state(func(j *journal) { wrong = j.compare(n, ids, r.places) })
	return errors.Join(err, wrong)
}

// compare holds events that a feed shows against those that were acknowledged, and
// a whole feed against what was shown before.
func (j *journal) compare(n news, ids map[string]uint64, before map[uint64]string) error {
	for _, e := range n.events {
		id, taken := j.places[e.Seq]
		a, mine := j.accepted[e.ID]
		switch {
		case taken && id != e.ID:
			return j.blame(Forked, e.Seq, "the host acknowledged event %s in this place and shows %s", id, e.ID)
		case mine && a.seq != e.Seq:
			return j.blame(Forked, a.seq, "the host acknowledged event %s here and shows it at %d", e.ID, e.Seq)
		case mine && a.whole && (e.Type != a.typ || sha256.Sum256(e.Payload) != a.payload):
			return j.blame(Edited, e.Seq, "event %s reads otherwise than it was sent", e.ID)
		}
	}
	if !n.whole || j.left {
		return nil
	}
	end := uint64(0)
	if len(n.events) > 0 {
		end = n.events[len(n.events)-1].Seq
	}
	must := map[uint64]string{}
	for id, a := range j.accepted { // order: places differ
		if a.shown {
			must[a.seq] = id
		}
	}
	maps.Copy(must, before)
	for _, seq := range slices.Sorted(maps.Keys(must)) {
		if _, there := ids[must[seq]]; there {
			continue
		}
		b := j.blame(Missing, seq, "event %s was shown before and is not any more", must[seq])
		if seq > end {
			return behind{b}
		}
		return b
	}
	if end < j.seen {
		return behind{j.blame(Missing, j.seen, "the feed has shown this entry before and ends earlier now")}
	}
	return nil
}

// behind is a breach, unless it is a node that lags behind another.
type behind struct{ *Breach }

func (b behind) Unwrap() error { return b.Breach }

// blame makes a breach that comes with the receipt for the place, if there is one.
func (j *journal) blame(why Reason, seq uint64, format string, args ...any) *Breach {
	b := &Breach{Reason: why, Seq: seq, Detail: fmt.Sprintf(format, args...)}
	for _, r := range j.receipts {
		if r.Body().(coalition.Receipt).Seq == seq {
			b.Proof = Proof{CoalitionID: r.CoalitionID, Said: (&source{message: r}).texts()}
		}
	}
	return b
}
