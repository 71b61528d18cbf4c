package conform

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/sse"
)

const (
	extension = "https://coalitionkit.dev/ext/coalition/v0"
	mediaType = "application/vnd.coalitionkit.envelope+json"
)

// patience is how long a call that may be sent again is.
const patience = 30 * time.Second

// calls sends HTTP calls to a host's doors by turns.
type calls struct {
	client *http.Client
	doors  []string
	next   atomic.Uint32
	card   string // its path at a door
}

const wellKnown = "/.well-known/"

func newCalls(t Target) (*calls, error) {
	c := &calls{client: t.Client, doors: t.Doors}
	if c.client == nil {
		c.client = http.DefaultClient
	}
	u, err := url.Parse(t.CardURL)
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("%q is no URL of an agent card", t.CardURL)
	}
	if c.card = u.RequestURI(); strings.Contains(u.EscapedPath(), wellKnown) { // what precedes it is a proxy's prefix
		c.card = c.card[strings.Index(c.card, wellKnown):]
	}
	if len(c.doors) == 0 {
		c.doors = []string{u.Scheme + "://" + u.Host + strings.TrimSuffix(u.RequestURI(), c.card)}
	}
	return c, nil
}

func (c *calls) door() string { return c.doors[int(c.next.Add(1)-1)%len(c.doors)] }

// call is one request to any door.
type call struct {
	method, path, token string
	body                []byte
	headers             map[string]string
	// again says that the call counts once however often it is sent. Others are
	// repeated only where no connection came about.
	again bool
}

// do returns the answer to a call, by the next door if one does not answer.
func (c *calls) do(ctx context.Context, r call) (status int, body []byte, err error) {
	began := time.Now()
	for tries := 0; ; tries++ {
		status, body, err = c.once(ctx, r, c.door())
		var unheard *net.OpError
		passes := err == nil && status == http.StatusServiceUnavailable || err != nil && ctx.Err() == nil
		if !passes || time.Since(began) > patience || !r.again && !(errors.As(err, &unheard) && unheard.Op == "dial") {
			return status, body, err
		}
		if tries >= len(c.doors) { // all had their turn
			pause(ctx)
		}
	}
}

func pause(ctx context.Context) {
	_ = sleep.For(ctx, 100*time.Millisecond)
}

func (c *calls) once(ctx context.Context, r call, door string) (int, []byte, error) {
	res, err := c.send(ctx, r, door)
	if err != nil {
		return 0, nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, 16<<20))
	return res.StatusCode, body, err
}

func (c *calls) send(ctx context.Context, r call, door string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, door+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	if r.body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if r.token != "" {
		req.Header.Set("Authorization", "Bearer "+r.token)
	}
	for name, value := range r.headers {
		req.Header.Set(name, value)
	}
	return c.client.Do(req)
}

// ask posts an object and reads the object that answers it with status 200.
func (c *calls) ask(ctx context.Context, path, token string, body object) (object, error) {
	status, text, err := c.do(ctx, call{method: "POST", path: path, token: token, body: canonical(body)})
	if err != nil {
		return nil, fmt.Errorf("POST %s: %w", path, err)
	}
	if stopped := stops(status, text); stopped != nil && strings.HasPrefix(path, "/admin/") {
		return nil, stopped
	}
	var out object
	if err := json.Unmarshal(text, &out); err != nil || status != http.StatusOK {
		return nil, fmt.Errorf("POST %s: status %d: %.300s", path, status, text)
	}
	return out, nil
}

// stops reads an answer that says nothing of the host's conformance: whoever calls
// may not, or not now. It is nil for others.
func stops(status int, text []byte) *Stopped {
	var said struct {
		Error struct {
			Code, Message, Fix string
			Data               struct {
				WaitMS int64 `json:"wait_ms"`
			}
		}
	}
	_ = json.Unmarshal(text, &said) // another host may say nothing that we know
	e := said.Error
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden, status == http.StatusTooManyRequests, status == http.StatusServiceUnavailable,
		status != http.StatusOK && e.Code == "over_quota":
		return &Stopped{Status: status, Code: e.Code, Message: cmp.Or(e.Message, http.StatusText(status)), Fix: e.Fix, WaitMS: e.Data.WaitMS}
	}
	return nil
}

// JSON-RPC's codes for what is not the caller's fault.
const (
	serverError   = -32000
	internalError = -32603
)

// answer is a JSON-RPC answer to SendMessage. A member that A2A 1.0 does not
// define is an error: its SDKs do not read such an answer.
type answer struct {
	JSONRPC string `json:"jsonrpc"`
	ID      any    `json:"id"`
	Error   *struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
		Data    any    `json:"data"`
	} `json:"error"`
	Result struct {
		Task task `json:"task"`
	} `json:"result"`
}

type task struct {
	ID        string `json:"id"`
	ContextID string `json:"contextId"`
	Status    struct {
		State     string  `json:"state"`
		Timestamp string  `json:"timestamp"`
		Message   message `json:"message"`
	} `json:"status"`
	Artifacts []any  `json:"artifacts"`
	History   []any  `json:"history"`
	Metadata  object `json:"metadata"`
}

type message struct {
	MessageID        string   `json:"messageId"`
	ContextID        string   `json:"contextId"`
	TaskID           string   `json:"taskId"`
	Role             string   `json:"role"`
	Extensions       []string `json:"extensions"`
	ReferenceTaskIDs []string `json:"referenceTaskIds"`
	Metadata         object   `json:"metadata"`
	Parts            []struct {
		Data      object `json:"data"`
		MediaType string `json:"mediaType"`
		Filename  string `json:"filename"`
		Metadata  object `json:"metadata"`
	} `json:"parts"`
}

// message sends one envelope over A2A, and returns the state of the task and the
// envelopes that answer it.
func (c *calls) message(ctx context.Context, token string, envelope object) (state string, parts []object, err error) {
	body := canonical(object{"jsonrpc": "2.0", "id": newID(), "method": "SendMessage", "params": object{"configuration": object{}, "message": object{
		"messageId": newID(), "contextId": envelope["coalition_id"], "role": "ROLE_USER", "extensions": []string{extension},
		"parts": []any{object{"data": floats(plain(envelope)), "mediaType": mediaType}},
	}}})
	headers := map[string]string{"A2A-Version": "1.0", "A2A-Extensions": extension}
	for began := time.Now(); ; {
		status, text, err := c.do(ctx, call{method: "POST", path: "/a2a", token: token, body: body, headers: headers, again: true})
		if err != nil {
			return "", nil, err
		}
		var a answer
		dec := json.NewDecoder(bytes.NewReader(text))
		dec.DisallowUnknownFields()
		if err := dec.Decode(&a); err != nil || status != http.StatusOK {
			return "", nil, fmt.Errorf("POST /a2a: status %d, %v: %.300s", status, err, text)
		}
		if a.Error != nil && (a.Error.Code == serverError || a.Error.Code == internalError) && time.Since(began) < patience && ctx.Err() == nil {
			pause(ctx) // the envelope was not judged: the same may be sent again
			continue
		}
		if a.Error != nil {
			return "", nil, fmt.Errorf("POST /a2a: error %d: %s", a.Error.Code, a.Error.Message)
		}
		task := a.Result.Task
		if task.ID == "" || task.ContextID != envelope["coalition_id"] {
			return "", nil, fmt.Errorf("POST /a2a: the task's contextId is not the Coalition: %.300s", text)
		}
		for _, p := range task.Status.Message.Parts {
			if p.MediaType != mediaType {
				return "", nil, fmt.Errorf("POST /a2a: a part's mediaType is %q", p.MediaType)
			}
			parts = append(parts, p.Data)
		}
		return task.Status.State, parts, nil
	}
}

// feed reads the first snapshot of a feed, as {event id: {type, seq, payload}},
// and hangs up.
func (c *calls) feed(ctx context.Context, token string) (events object, err error) {
	for began := time.Now(); ; {
		events, err = c.snapshot(ctx, token, c.door())
		if err == nil || time.Since(began) > patience || ctx.Err() != nil {
			return events, err
		}
		pause(ctx)
	}
}

func (c *calls) snapshot(ctx context.Context, token, door string) (object, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	res, err := c.send(ctx, call{method: "GET", path: "/v1/feed", token: token}, door)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET /v1/feed: status %d", res.StatusCode)
	}
	for in := sse.NewReader(res.Body, 64<<20); ; {
		e, err := in.Next()
		if err != nil {
			return nil, fmt.Errorf("GET /v1/feed ended without a STATE_SNAPSHOT: %w", err)
		}
		var frame struct {
			Type     string `json:"type"`
			Snapshot struct {
				Events object `json:"events"`
			} `json:"snapshot"`
		}
		if err := json.Unmarshal(e.Data, &frame); err != nil && len(e.Data) > 0 {
			return nil, fmt.Errorf("GET /v1/feed: %w", err)
		}
		if frame.Type == "STATE_SNAPSHOT" {
			return frame.Snapshot.Events, nil
		}
	}
}
