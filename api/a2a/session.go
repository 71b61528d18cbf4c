package a2a

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/rules/catalog"
	"github.com/deliberd/deliberd/internal/service/httpapi"
	"github.com/deliberd/deliberd/internal/service/surface"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
)

// What the two AG-UI sessions share: the feed (feed.go) and the agent session (agent.go).

// runInput is what the sessions use of AG-UI's RunAgentInput. The stock client posts one.
type runInput struct {
	ThreadID string `json:"threadId"`
	RunID    string `json:"runId"`
}

const (
	maxRunInput = 16 << 20 // bytes: a client that connects again sends back the whole state that it has
	maxRunID    = 1024     // bytes of a threadId or runId
)

// session is one connection of a viewer.
type session struct {
	d      *Door
	out    *httpapi.Stream
	viewer Caller
	token  string // the session ends when it is good no more
	run    runInput
	seen   *surface.Viewer
	at     uint64 // how far in the log the viewer's copy reaches
	view   uint64 // see [Page]
	inside bool   // a message has begun and not ended: nothing else can be said
}

// serve runs a session from the first page of the log. A posted run input is also decoded into more, unless that is nil.
func (d *Door) serve(w http.ResponseWriter, r *http.Request, more any, run func(context.Context, *session, Page) error) {
	viewer, ok := d.caller(w, r)
	if !ok {
		return
	}
	s, err := d.sessionOf(w, r, viewer, more)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	// A Coalition with all its members holds at most half the places.
	leave, err := d.feeds.Enter(viewer.CoalitionID+"/"+viewer.Participant, viewer.CoalitionID)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	defer leave()
	ctx, cancel := context.WithTimeout(token.ForRequest(r.Context()), d.cfg.Rotation)
	defer cancel()
	token.Remember(ctx, s.checkToken) // so that no page follows the end of the token
	go api.CancelOn(ctx, d.cfg.Stop, cancel)
	first, err := s.page(ctx, 0)
	if err != nil {
		d.fail(w, r, err)
		return
	}
	d.cfg.OnCall(r.Pattern, "")
	s.out = d.http.For(viewer.CoalitionID, viewer.Participant).Stream(w, d.cfg.Patience)
	err = run(ctx, s, first)
	if err == nil || r.Context().Err() != nil || errors.Is(err, errGone) {
		return
	}
	if refusal := d.shown(err); !s.inside {
		_ = s.send(surface.Frame{"type": "RUN_ERROR", "code": refusal.Code, "message": refusal.Message}) // best effort: the session ends anyway
	}
}

func (d *Door) sessionOf(w http.ResponseWriter, r *http.Request, viewer Caller, more any) (*session, error) {
	device := cmp.Or(r.URL.Query().Get("device"), "wide")
	if !slices.Contains(catalog.Devices(), device) {
		return nil, machine.Refuse(machine.CodeMalformed, "use one of "+strings.Join(catalog.Devices(), ", "), "there is no device %.40q", device)
	}
	s := &session{d: d, viewer: viewer, token: httpapi.Bearer(r), seen: surface.NewViewer(viewer.CoalitionID, viewer.Participant, device)}
	if r.Method == http.MethodPost {
		body, err := d.http.For(viewer.CoalitionID, viewer.Participant).ReadJSON(w, r, maxRunInput)
		if err != nil {
			return nil, err
		}
		if json.Unmarshal(body, &s.run) != nil || max(len(s.run.ThreadID), len(s.run.RunID)) > maxRunID {
			return nil, machine.Refuse(machine.CodeMalformed, `send AG-UI's run input, such as {"threadId": "t", "runId": "r"}, or use GET`,
				"the body is not an object whose threadId and runId are strings of at most %d bytes", maxRunID)
		}
		if more != nil && json.Unmarshal(body, more) != nil {
			return nil, machine.Refuse(machine.CodeMalformed, resumeFix, "messages or resume is not a list of AG-UI's objects")
		}
	}
	s.run.RunID = cmp.Or(s.run.RunID, rand.Text())
	return s, nil
}

func (s *session) checkToken(ctx context.Context) error {
	_, err := s.d.authenticate(ctx, s.token)
	return err
}

// page reads a page that is there already.
func (s *session) page(ctx context.Context, after uint64) (Page, error) {
	ctx, cancel := context.WithTimeout(ctx, s.d.cfg.Timeout)
	defer cancel()
	return s.d.cfg.Host.Events(ctx, s.viewer, after, false)
}

// watch hands each further page to show until the session's time is over, and then returns nil.
// When earlier events look different than before, it starts over with again. Both return the
// last page that they have read.
func (s *session) watch(ctx context.Context, last Page, show, again func(context.Context, Page) (Page, error)) error {
	beat := time.Now().Add(s.d.cfg.Heartbeat)
	for {
		page, err := s.next(ctx, last, beat)
		if err == nil && page.View != s.view {
			if page, err = s.page(ctx, 0); err == nil {
				last, err = again(ctx, page)
			}
		} else if err == nil {
			last, err = show(ctx, page)
		}
		if err == nil && !time.Now().Before(beat) {
			if err = s.checkToken(ctx); err == nil {
				err = s.write([]byte(": keep-alive\n\n"))
			}
			beat = time.Now().Add(s.d.cfg.Heartbeat)
		}
		if ctx.Err() != nil && !s.inside && !errors.Is(err, errGone) { // time is over, or the node stops
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// expiryMargin is how long after a deadline the host is asked, and at least how long after it was last asked.
const expiryMargin = 100 * time.Millisecond

// next waits for a change, but not beyond until, and reads the next page. That may be empty.
func (s *session) next(ctx context.Context, last Page, until time.Time) (Page, error) {
	if last.live() == nil {
		within, cancel := context.WithDeadline(ctx, until)
		defer cancel()
		page, err := s.d.cfg.Host.Events(within, s.viewer, s.at, true)
		if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			return Page{Through: s.at, View: s.view, Unreachable: page.Unreachable}, nil
		}
		return page, err
	}
	if !last.More {
		wait := time.Until(until)
		if expiry := s.seen.Expiry(); !expiry.IsZero() {
			wait = min(wait, max(time.Until(expiry), 0)+expiryMargin)
		}
		select {
		case <-last.live().Changed:
		case <-last.live().Refused:
		case <-time.After(wait):
		case <-ctx.Done():
			return Page{}, ctx.Err()
		}
	}
	return s.page(ctx, s.at)
}

// read notes a page's events, and hands each to visit with its causation_id.
func (s *session) read(page Page, visit func(e member.Event, cause string) error) error {
	for _, text := range page.Events {
		var e coalition.Envelope
		if err := json.Unmarshal(text, &e); err != nil {
			return err
		}
		if e.Type == coalition.TypeProjection { // it stands for its source
			var p coalition.Projection
			if err := json.Unmarshal(e.Payload, &p); err != nil {
				return err
			}
			e = coalition.Envelope{EventID: p.Source.EventID, Seq: p.Source.Seq, Type: p.Source.Type, OnBehalfOf: p.Source.OnBehalfOf, Payload: p.Payload}
		}
		event := member.Event{ID: e.EventID, Seq: e.Seq, Type: e.Type, From: e.OnBehalfOf, Payload: e.Payload}
		if page.live() != nil {
			at, _ := coalition.ParseTime(e.TS) // a projection does not tell
			s.seen.Add(event, at)
		}
		if err := visit(event, e.CausationID); err != nil {
			return err
		}
	}
	s.at, s.view = page.Through, page.View
	return nil
}

// current updates the view if a page ends the log, and reports whether it has.
func (s *session) current(page Page) bool {
	if page.live() == nil || page.More {
		return false
	}
	s.seen.Update(page.live(), time.Now())
	return true
}

// errGone says that the reader cannot be told anything more.
var errGone = errors.New("the reader is gone")

// send writes frames at once.
func (s *session) send(frames ...surface.Frame) error {
	if len(frames) == 0 {
		return nil
	}
	var text bytes.Buffer
	lines := json.NewEncoder(&text)
	lines.SetEscapeHTML(false)
	for _, frame := range frames {
		text.WriteString("data: ")
		if err := lines.Encode(frame); err != nil {
			return err
		}
		text.WriteByte('\n')
	}
	return s.write(text.Bytes())
}

func (s *session) write(text []byte) error {
	err := s.out.Write(text)
	if err != nil && !errors.Is(err, api.ErrSlow) {
		return errGone
	}
	if err != nil {
		return machine.Refuse(api.CodeSlowReader, "read faster, and come back for a new snapshot", "the reader took too long")
	}
	return nil
}
