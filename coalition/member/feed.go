package member

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/sse"
	"github.com/deliberd/deliberd/machine"
)

const maxFeedLine = 64 << 20 // a snapshot of a long Coalition is one line

// Event is something that happened in the Coalition, as this member may see it.
type Event struct {
	ID      string          `json:"event_id"`
	Seq     uint64          `json:"seq"`
	Type    coalition.Type  `json:"type"`
	From    string          `json:"on_behalf_of"` // a participant, or host
	Payload json.RawMessage `json:"payload"`
	// Body is the payload as its type, such as a [coalition.Need]. Members that
	// were redacted are empty. It is nil for types that this package does not know.
	Body any `json:"-"`
	// Shared is what a comparison of private sets has found; it comes with the
	// peer's last coalition.match.
	Shared *Shared `json:"shared,omitempty"`
	// Problem is why the vault could not react to a query or a match.
	Problem error `json:"-"`

	// Only a log tells these, and only of originals.
	at    time.Time
	scope coalition.Scope
}

// feed is an open connection to the host's events.
type feed struct {
	body   io.ReadCloser
	events *sse.Reader
	stop   context.CancelFunc
}

// listen opens a feed at the first node that answers.
func (d *door) listen(ctx context.Context) (*feed, error) {
	res, stop, err := d.stream(ctx, "feed", "")
	if err != nil {
		return nil, err
	}
	return &feed{body: res.Body, events: sse.NewReader(res.Body, maxFeedLine), stop: stop}, nil
}

// stream opens an answer that may take longer to read than an attempt lasts.
func (d *door) stream(ctx context.Context, path, query string) (res *http.Response, stop context.CancelFunc, err error) {
	err = d.try(ctx, func(attempt context.Context, node *url.URL) error {
		open, cancel := context.WithCancel(ctx)
		early := context.AfterFunc(attempt, cancel)
		at := node.JoinPath("v1", path)
		at.RawQuery = query
		res, err = d.request(open, http.MethodGet, at, nil)
		if !early() && err == nil {
			err = errors.Join(passing{machine.Refuse(CodeUnreachable, "try again", "%s is too slow", node.Host)}, res.Body.Close())
		}
		if err != nil {
			cancel()
		}
		stop = cancel
		return err
	})
	return res, stop, err
}

func (f *feed) close() {
	f.stop()
	_ = f.body.Close() // nothing is lost
}

// errFeedEnds says that a feed ended or broke off: another one goes on.
var errFeedEnds = errors.New("the feed has ended")

// next is the data of the next server-sent event.
func (f *feed) next() ([]byte, error) {
	for {
		switch e, err := f.events.Next(); {
		case errors.Is(err, sse.ErrTooLarge):
			return nil, &Breach{Reason: BadAnswer, Detail: "an event of the feed is too long"}
		case err != nil:
			return nil, errFeedEnds
		case len(e.Data) > 0:
			return e.Data, nil
		}
	}
}

// news is what one message of a feed says: the events in it, by seq.
type news struct {
	events []Event
	whole  bool // they are all that the member sees
	over   bool // the feed ends here
}

// shown is an event as a feed shows it. Numbers may be written 1.0.
type shown struct {
	Type    coalition.Type  `json:"type"`
	Seq     float64         `json:"seq"`
	From    string          `json:"on_behalf_of"`
	Payload json.RawMessage `json:"payload"`
}

// readNews reads an AG-UI event; of a type that it does not know, nothing.
func readNews(text []byte) (out news, err error) {
	var e struct {
		Type     string `json:"type"`
		Snapshot struct {
			Events map[string]shown `json:"events"`
		} `json:"snapshot"`
		Delta []struct {
			Op    string          `json:"op"`
			Path  string          `json:"path"`
			Value json.RawMessage `json:"value"`
		} `json:"delta"`
	}
	if json.Unmarshal(text, &e) != nil {
		return out, unreadable
	}
	found := e.Snapshot.Events
	switch e.Type {
	case "STATE_SNAPSHOT":
		out.whole = true
	case "STATE_DELTA":
		found = map[string]shown{}
		for _, change := range e.Delta {
			id, ok := strings.CutPrefix(change.Path, "/events/")
			if !ok || change.Op != "add" && change.Op != "replace" {
				continue // of something else that a host shows
			}
			var s shown
			if json.Unmarshal(change.Value, &s) != nil {
				return out, unreadable
			}
			found[id] = s
		}
	case "RUN_FINISHED", "RUN_ERROR":
		out.over = true
		return out, nil
	}
	for id, s := range found { // order: sorted below
		event, err := s.event(id)
		if err != nil {
			return out, err
		}
		out.events = append(out.events, event)
	}
	slices.SortFunc(out.events, func(a, b Event) int { return cmp.Compare(a.Seq, b.Seq) })
	return out, nil
}

var unreadable = &Breach{Reason: BadAnswer, Detail: "the feed holds something that is no event"}

func (s shown) event(id string) (Event, error) {
	seq := uint64(max(0, min(s.Seq, canon.MaxInteger)))
	payload, err := canon.Canonicalize(s.Payload)
	if err != nil || payload[0] != '{' || float64(seq) != s.Seq || seq == 0 || !id26.MatchString(id) {
		return Event{}, unreadable
	}
	return Event{ID: id, Seq: seq, Type: s.Type, From: s.From, Payload: payload, Body: bodyOf(s.Type, payload)}, nil
}

// bodyOf decodes a payload leniently: redaction may have removed any member.
func bodyOf(t coalition.Type, payload []byte) any {
	if decode, ok := bodies[t]; ok {
		return decode(payload)
	}
	return nil
}

var bodies = map[coalition.Type]func([]byte) any{
	coalition.TypeCharter: body[coalition.Charter], coalition.TypeJoin: body[coalition.Join], coalition.TypeLeave: body[coalition.Leave],
	coalition.TypeObserve: body[coalition.Observe], coalition.TypeNeed: body[coalition.Need], coalition.TypeOffer: body[coalition.Offer],
	coalition.TypeQuery: body[coalition.Query], coalition.TypeAnswer: body[coalition.Answer], coalition.TypeMatch: body[coalition.Match],
	coalition.TypePropose: body[coalition.Propose], coalition.TypeTension: body[coalition.Tension], coalition.TypeDecide: body[coalition.Decide],
	coalition.TypeCommit: body[coalition.Commit], coalition.TypeRipple: body[coalition.Ripple], coalition.TypeSay: body[coalition.Say],
	coalition.TypeDone: body[coalition.Done], coalition.TypeDissolve: body[coalition.Dissolve], coalition.TypeTool: body[coalition.Tool],
}

func body[T any](payload []byte) any {
	var v T
	if canon.Unmarshal(payload, &v) != nil {
		return nil
	}
	return v
}
