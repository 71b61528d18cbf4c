package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/sys/redial"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/sse"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// Head is the place at which [Client.Events] hands out new events only.
const Head = math.MaxUint64

// Events follows the attested decision log from after leaf number since, or from
// [Head]; with mine, only what concerns the client's principal. It reconnects,
// here or at another node, and resumes where it was. It ends when ctx ends
// (without an error), or with the error that no node could help, such as
// beyond_log when since is past the end of the cluster's log.
func (c *Client) Events(ctx context.Context, since uint64, mine bool) iter.Seq2[Record, error] {
	return c.follow(ctx, following{c: c, at: since, mine: mine})
}

// EventsOf is [Client.Events] of one subject only, such as a round.
func (c *Client) EventsOf(ctx context.Context, subject string, since uint64) iter.Seq2[Record, error] {
	return c.follow(ctx, following{c: c, at: since, subject: subject})
}

// OrderedEvents is [Client.Events] without waiting for attestation, so a reset can revoke
// its records. It then yields a record of type [api.Revoked], also if the reset happened
// while it was reconnecting: discard every record with a higher Index than that one.
//
// To continue an earlier stream, pass its last record; nil starts at [Head].
func (c *Client) OrderedEvents(ctx context.Context, after *Record, mine bool) iter.Seq2[Record, error] {
	f := following{c: c, at: Head, mine: mine, ordered: true}
	if after != nil {
		f.at, f.cursor = after.Index, after.Cursor
	}
	return c.follow(ctx, f)
}

func (c *Client) follow(ctx context.Context, from following) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		place := from // each use of the sequence begins there
		f := &place
		f.yield = yield
		failures := 0
		var foreign foreignNodes
		for ctx.Err() == nil {
			before, at := f.at, c.at.Load()
			err := f.connect(ctx)
			if f.done || ctx.Err() != nil {
				return
			}
			if f.at != before || f.lasted {
				failures, f.lasted = 0, false
			}
			e, again := errors.AsType[*Error](err)
			if again {
				e, again = foreign.note(c, at, e)
				err = e
			}
			if e == nil || !again && e.Code != api.CodeSlowReader && e.Code != token.CodeExpired {
				yield(Record{}, err)
				return
			}
			if e.Code == token.CodeExpired {
				if _, err := f.c.bearer(ctx, true); err != nil {
					yield(Record{}, err)
					return
				}
			}
			if failures++; failures > 4*len(c.endpoints) {
				yield(Record{}, err)
				return
			}
			c.leave(at)
			_ = sleep.For(ctx, min(firstPause<<failures, longPause))
		}
	}
}

// steadyTime is how long a stream must stay open to count as a success, even without an event.
// A proxy may cut a quiet stream any number of times.
const steadyTime = 3 * time.Second

type following struct {
	c       *Client
	at      uint64
	cursor  string // of the record at, while a reset can revoke it
	ordered bool
	mine    bool
	subject string // empty: of everything
	yield   func(Record, error) bool
	lasted  bool // the last stream was open for steadyTime
	done    bool // the reader wants no more
}

// connect follows at one node until the stream ends, and says why.
func (f *following) connect(ctx context.Context) error {
	bearer, err := f.c.bearer(ctx, false)
	if err != nil {
		return err
	}
	position := f.c.at.Load()
	at := f.c.endpoint(position).url
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, at+"/events", nil)
	if err != nil {
		return err
	}
	req.Header.Set("User-Agent", userAgent())
	query := url.Values{}
	if f.mine {
		query.Set("for", "me")
	}
	if f.subject != "" {
		query.Set("subject", f.subject)
	}
	if f.ordered {
		query.Set("wait", string(api.Ordered))
	}
	req.URL.RawQuery = query.Encode()
	req.Header.Set("Authorization", "Bearer "+bearer)
	if f.at != Head {
		req.Header.Set("Last-Event-ID", cmp.Or(f.cursor, strconv.FormatUint(f.at, 10)))
	}
	res, err := f.c.send(ctx, req, position)
	if err != nil {
		return unreachable(at, err)
	}
	defer func() { _ = res.Body.Close() }() // the stream is over either way
	if res.StatusCode != http.StatusOK {
		return refusalOf(at, res)
	}
	opened := time.Now()
	err = f.read(at, sse.NewReader(res.Body, maxAnswer))
	alive := time.Since(opened)
	if e, ok := AsError(err); ok && errors.Is(e.cause, redial.ErrSilent) {
		alive -= redial.Silence
	}
	f.lasted = alive >= steadyTime
	return err
}

func refusalOf(at string, res *http.Response) error {
	var body struct {
		Error *machine.Refusal `json:"error"`
	}
	text, err := io.ReadAll(io.LimitReader(res.Body, 1<<20))
	if err != nil {
		return unreachable(at, err)
	}
	if err := json.Unmarshal(text, &body); err != nil || body.Error == nil {
		return badAnswer(at, res)
	}
	return fromRefusal(body.Error)
}

func (f *following) read(at string, in *sse.Reader) error {
	for !f.done {
		e, err := in.Next()
		if err != nil {
			return unreachable(at, err)
		}
		id, err := strconv.ParseUint(e.ID, 10, 63)
		if err != nil {
			id = f.at
		}
		if err := f.deliver(id, e.Type, e.Data); err != nil {
			return err
		}
	}
	return nil
}

func (f *following) deliver(id uint64, event string, data []byte) error {
	switch {
	case len(data) == 0:
		f.advance(id) // a heartbeat moves the place along
		return nil
	case event == "cut":
		var r struct {
			machine.Refusal
			ResumeAfter uint64 `json:"resume_after"`
		}
		if err := json.Unmarshal(data, &r); err != nil {
			return &Error{Code: CodeBadAnswer, Message: "the stream ended with a message that cannot be read", Fix: "use a client of the node's version", cause: err}
		}
		f.advance(r.ResumeAfter)
		return fromRefusal(&r.Refusal)
	}
	var rec Record
	if err := json.Unmarshal(data, &rec); err != nil {
		return &Error{Code: CodeBadAnswer, Message: fmt.Sprintf("an event of type %.64q cannot be read: %v", event, err), Fix: "use a client of the node's version", cause: err}
	}
	if f.at = rec.Index; f.ordered {
		f.cursor = rec.Cursor
	}
	f.done = !f.yield(rec, nil)
	return nil
}

// advance moves past leaves that the node has left out. Those are attested.
func (f *following) advance(to uint64) {
	if to != f.at {
		f.at, f.cursor = to, ""
	}
}
