package member

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/sys/keyed"
)

// LogCache remembers the logs that members have checked, so that [Member.View] and
// [Member.LogPage] fetch and verify only new entries. It is safe for concurrent use.
type LogCache struct {
	mu   sync.Mutex
	logs *keyed.LRU[cacheKey, *checkedLog]
	free int // bytes
}

// cacheKey is a seat. With the token in it, nobody else gets what that seat may see.
type cacheKey struct {
	host             coalition.PublicKey
	coalition, token string
}

// NewLogCache makes a cache of about so many bytes. The least recently used logs make room.
func NewLogCache(bytes int) *LogCache {
	return &LogCache{free: bytes, logs: keyed.NewLRU[cacheKey, *checkedLog](math.MaxInt)}
}

// take removes a member's log, so that one caller at a time uses it; nil if there is none.
func (c *LogCache) take(m *Member) *checkedLog {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.remove(m.cacheKey())
}

func (c *LogCache) put(m *Member, l *checkedLog) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(m.cacheKey())
	c.logs.Add(m.cacheKey(), l)
	for c.free -= l.bytes(); c.free < 0 && c.logs.Len() > 0; {
		c.free += c.logs.RemoveOldest().bytes()
	}
}

func (c *LogCache) remove(key cacheKey) *checkedLog {
	l, ok := c.logs.Peek(key)
	if ok {
		c.logs.Remove(key)
		c.free += l.bytes()
	}
	return l
}

func (m *Member) cacheKey() cacheKey { return cacheKey{m.host, m.seat.Coalition, m.seat.Token} }

// checkedLog is the start of a log as one member sees it.
type checkedLog struct {
	known    coalition.Known
	through  uint64 // the entry up to which events is complete
	events   []keptEvent
	payloads int // bytes that the events hold
}

// keptEvent has no event where a view takes only the time from it.
type keptEvent struct {
	seq   uint64
	at    time.Time
	event *Event
}

func (l *checkedLog) bytes() int { return 1024 + 160*int(l.known.Size()) + l.payloads }

// add is a visitor of lines. One that comes again replaces its predecessor and all after it.
func (l *checkedLog) add(line coalition.ExportLine, at coalition.Stub) error {
	for n := len(l.events) - 1; n >= 0 && l.events[n].seq >= at.Seq; n-- {
		l.events, l.payloads = l.events[:n], l.payloads-l.events[n].bytes()
	}
	if l.through = at.Seq; line.Event == nil {
		return nil
	}
	e, err := eventOf(line, at)
	kept := keptEvent{seq: at.Seq, at: e.at}
	if _, held := heldIn(e); held || namesSeat(e) || !slices.Contains(notInViews, e.Type) {
		kept.event = &e
	}
	l.events, l.payloads = append(l.events, kept), l.payloads+kept.bytes()
	return err
}

var notInViews = []coalition.Type{coalition.TypeObserve, coalition.TypeSay, coalition.TypeTool, coalition.TypeMatch}

func (k keptEvent) bytes() int {
	if k.event == nil {
		return 0
	}
	return 512 + len(k.event.Payload)
}

// replay hands out the events with bodies of their own.
func (l *checkedLog) replay(visit func(Event)) {
	for _, kept := range l.events {
		e := Event{at: kept.at}
		if kept.event != nil {
			e = *kept.event
			e.Body = bodyOf(e.Type, e.Payload)
		}
		visit(e)
	}
}

// currentLog is the member's log as it is now. Where the new entries do not continue the
// cached ones it reads the whole log, which says what is wrong and can prove it.
func (m *Member) currentLog(ctx context.Context) (*checkedLog, error) {
	if l := m.cache.take(m); l != nil {
		if retry, err := m.readAfter(ctx, l.through, &l.known, l.add); !retry {
			return l, err
		}
	}
	l := &checkedLog{}
	return l, m.readLog(ctx, &l.known, l.add)
}

// readAfter checks the entries after a known one. A host may send earlier ones too.
// retry says that the host has answered, but not with a log that passes.
func (m *Member) readAfter(ctx context.Context, after uint64, known *coalition.Known, visit visitor) (retry bool, err error) {
	var receipts []coalition.Message
	if err := m.book.state(func(j *journal) { receipts = slices.Clone(j.receipts) }); err != nil {
		return false, m.blame(err)
	}
	res, stop, err := m.door.stream(ctx, "log", "after="+strconv.FormatUint(after, 10))
	if err != nil {
		return false, err
	}
	defer stop()
	defer res.Body.Close()
	head, err := coalition.CheckExport(res.Body, coalition.Check{Host: &m.host, Receipts: receipts, Visit: visit, Known: known})
	if errors.Is(err, errPageFull) {
		err = nil
	}
	return err != nil || head.After > after || head.Size < after || head.CoalitionID != m.seat.Coalition, nil
}
