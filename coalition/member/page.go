package member

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/deliberd/deliberd/coalition"
)

// LogPage is a part of a log as a member may see it.
type LogPage struct {
	Entries []json.RawMessage `json:"entries"` // envelopes and stubs
	Through uint64            `json:"through"` // the seq after which the next page begins
	More    bool              `json:"more"`
}

var errPageFull = errors.New("the page is full")

// LogPage reads the entries after a seq, up to the one that reaches so many bytes. They
// are checked as in [Member.Log]. After a [Member.View], only they and new ones are fetched.
func (m *Member) LogPage(ctx context.Context, after uint64, bytes int) (LogPage, error) {
	if l := m.cache.take(m); l != nil {
		p := newPager(after, bytes, l.known.Size())
		if retry, err := m.readAfter(ctx, min(after, l.through), &l.known, p.add); !retry {
			m.cache.put(m, l)
			return p.LogPage, err
		}
	}
	p := newPager(after, bytes, 0)
	err := m.Log(ctx, p.add)
	return p.LogPage, err
}

type pager struct {
	LogPage
	free  int    // bytes
	known uint64 // entries up to here are checked by their hashes, so reading may stop among them
}

func newPager(after uint64, bytes int, known uint64) *pager {
	return &pager{LogPage{Entries: []json.RawMessage{}, Through: after}, bytes, known}
}

func (p *pager) add(line coalition.ExportLine, at coalition.Stub) (err error) {
	if at.Seq <= p.Through {
		return nil
	}
	if p.More = p.free <= 0; p.More {
		if at.Seq <= p.known {
			return errPageFull
		}
		return nil
	}
	entry := line.Event
	if entry == nil {
		entry, err = json.Marshal(at)
	}
	p.Entries, p.Through, p.free = append(p.Entries, entry), at.Seq, p.free-len(entry)
	return err
}
