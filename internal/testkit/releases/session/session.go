// Package session calls a cluster of any release as any of its principals, in untyped
// JSON, so that no Go type of today's build shapes what is sent or recorded.
package session

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"path/filepath"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
)

// StorageLimit is the total of stored bytes that a pending change gives the second operator.
const StorageLimit = 1 << 30

// Object is a JSON object.
type Object = map[string]any

// Session is not safe for concurrent use.
type Session struct {
	Ctx     context.Context // bounds every call and wait
	URLs    []string
	Cluster string           // genesis hash
	Keys    string           // directory of identity files
	Now     func() time.Time // dates the ids of actions
	HTTP    *http.Client     // sends the requests of [Session.Send]
	// Ordered makes clients wait for no attestation, which a cluster that continues without signatures needs.
	Ordered bool
	// Fatalf reports a failed call and does not return.
	Fatalf func(format string, args ...any)

	// Acknowledged lists the actions that were accepted.
	Acknowledged []releases.Acknowledged

	clients map[string]*client.Client
}

// Client returns the client that acts with the identity file WHO.json.
func (s *Session) Client(who string) *client.Client {
	if c := s.clients[who]; c != nil {
		return c
	}
	if s.clients == nil {
		s.clients = map[string]*client.Client{}
	}
	s.clients[who] = s.ClientAt(who, s.URLs...)
	return s.clients[who]
}

// ClientAt returns a new client with the identity file WHO.json that calls only these nodes.
func (s *Session) ClientAt(who string, urls ...string) *client.Client {
	me, err := client.ReadIdentity(filepath.Join(s.Keys, who+".json"))
	if err != nil {
		s.Fatalf("%v", err)
	}
	me.Cluster = s.Cluster
	options := []client.Option{client.As(me), client.WithPatience(2 * time.Minute)}
	if s.Ordered {
		options = append(options, client.Ordered())
	}
	c, err := client.New(urls, options...)
	if err != nil {
		s.Fatalf("%v", err)
	}
	return c
}

// Reconnect drops the clients, so that later calls follow a change of URLs or Ordered.
func (s *Session) Reconnect() { s.clients = nil }

// Stream yields the events that a principal may read, from the start of the log.
func (s *Session) Stream(who string) iter.Seq2[client.Record, error] {
	if s.Ordered {
		return s.Client(who).OrderedEvents(s.Ctx, &client.Record{}, false)
	}
	return s.Client(who).Events(s.Ctx, 0, false)
}

// Try signs and submits an action until ctx ends.
func (s *Session) Try(ctx context.Context, who, kind string, body Object) (client.Answer, error) {
	return s.try(ctx, s.newID(), who, kind, body)
}

func (s *Session) newID() string { return ulid.MustNew(ulid.Timestamp(s.Now()), rand.Reader).String() }

func (s *Session) try(ctx context.Context, id, who, kind string, body Object) (client.Answer, error) {
	c := s.Client(who)
	action, err := c.Me().Key().Sign(s.Cluster, id, kind, c.Me().ID, body)
	if err != nil {
		return client.Answer{}, err
	}
	text, err := action.Encode()
	if err != nil {
		return client.Answer{}, err
	}
	answer, err := c.Submit(ctx, action)
	if err == nil {
		s.Acknowledged = append(s.Acknowledged, releases.Acknowledged{Action: text, Seq: answer.Seq, Result: answer.Result})
	}
	return answer, err
}

// Do submits an action that must be accepted.
func (s *Session) Do(who, kind string, body Object) client.Answer {
	answer, err := s.Try(s.Ctx, who, kind, body)
	if err != nil {
		s.Fatalf("%s %v by %s: %v", kind, body, who, err)
	}
	return answer
}

// Read runs a query that must be answered.
func (s *Session) Read(who, method string, params Object) json.RawMessage {
	var result json.RawMessage
	if err := s.Client(who).Query(s.Ctx, method, params, &result); err != nil {
		s.Fatalf("%s %v by %s: %v", method, params, who, err)
	}
	return result
}

// Await calls check until it returns nil.
func (s *Session) Await(check func() error) {
	if err := harness.Await(s.Ctx, 25*time.Millisecond, check); err != nil {
		s.Fatalf("gave up waiting: %v", err)
	}
}

// Field returns the value at a path of field names and array indexes, as text; "" if
// there is none.
func Field(text []byte, path ...any) string {
	var at any
	if json.Unmarshal(text, &at) != nil {
		return ""
	}
	for _, step := range path {
		object, _ := at.(Object)
		array, _ := at.([]any)
		if i, ok := step.(int); ok && i < len(array) {
			at = array[i]
		} else if at = object[fmt.Sprint(step)]; at == nil {
			return ""
		}
	}
	if s, ok := at.(string); ok {
		return s
	}
	out, _ := json.Marshal(at) // it was decoded from JSON
	return string(out)
}
