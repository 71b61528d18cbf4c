package client

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/oklog/ulid/v2"
	"golang.org/x/sync/singleflight"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/spare"
	"github.com/deliberd/deliberd/internal/service/changes"
	"github.com/deliberd/deliberd/internal/sys/keyed"
	"github.com/deliberd/deliberd/internal/sys/redial"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// What calls return; see package api.
type (
	Answer = api.Answer
	Record = api.Record
	Status = api.Status
	Peer   = api.Peer
	Guilt  = api.Guilt
	Ask    = machine.Ask
	Action = machine.Action
)

// Client speaks to a cluster.
type Client struct {
	endpoints []*endpoint
	at        atomic.Uint32      // position of the current endpoint
	checks    singleflight.Group // for a frozen node, by URL
	http      *http.Client
	watchdog  redial.Watchdog
	patience  time.Duration
	me        *Identity
	wait      api.Finality    // empty: attested, with proofs for binding kinds only
	trust     *trust          // nil: nodes are believed
	optional  *optionalProofs // see [ProvenIfPossible]
	changes   *changes.Stream // wakes the waits for requests
	accepted  []string        // hashes of recoveries

	used    atomic.Pointer[endpoint]           // see [Client.noteRequest]
	founded atomic.Pointer[membership.Genesis] // nil until it is verified
	version atomic.Uint64                      // of the state machine, as enough nodes have confirmed it

	unsettled *keyed.LRU[string, struct{}] // ids of actions whose outcome was reported as unknown

	mu      sync.Mutex
	ids     ulid.MonotonicReader
	cluster string // genesis hash; empty until it is known
	token   string
	renew   time.Time
}

// Option changes a client.
type Option func(*Client)

// As makes the client sign and read as a principal. Without it only Status works.
func As(me *Identity) Option { return func(c *Client) { c.me = me } }

// WithHTTP takes another HTTP client, for TLS settings or proxies. It must
// have no timeout of its own: long polls and streams last. With any transport,
// a connection that leaves a request waiting in silence for 20 s is replaced.
func WithHTTP(h *http.Client) Option { return func(c *Client) { c.http = h } }

// WithPatience sets how long a call goes on trying while nodes cannot serve
// (no leader, starting); 10 s otherwise. Where there are several nodes, one
// that does not answer within a quarter of it is passed over at first. The
// call's context can end it sooner.
func WithPatience(d time.Duration) Option { return func(c *Client) { c.patience = d } }

// New makes a client of the nodes at these base URLs (http or https). It errs
// with bad_endpoint.
func New(endpoints []string, options ...Option) (*Client, error) {
	c := &Client{http: &http.Client{Transport: pooled{}}, patience: 10 * time.Second, ids: ulid.Monotonic(rand.Reader, 0)}
	c.unsettled = keyed.NewLRU[string, struct{}](maxUnsettled)
	c.changes = changes.Of(c, Head, true)
	for _, text := range endpoints {
		u, err := url.Parse(strings.TrimSuffix(text, "/"))
		if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.RawQuery != "" || u.Fragment != "" {
			return nil, &Error{Code: CodeBadEndpoint, Message: fmt.Sprintf("the node's address %q is no http or https URL", text), Fix: "use a URL such as http://127.0.0.1:7700"}
		}
		c.endpoints = append(c.endpoints, &endpoint{url: u.String()})
	}
	if len(c.endpoints) == 0 {
		return nil, &Error{Code: CodeBadEndpoint, Message: "no node is named", Fix: "give at least one URL such as http://127.0.0.1:7700"}
	}
	for _, o := range options {
		o(c)
	}
	return c, nil
}

// Me is the identity the client acts as, or nil.
func (c *Client) Me() *Identity { return c.me }

// NewID makes a ULID that is above all this client made before.
func (c *Client) NewID() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	id, err := ulid.New(ulid.Now(), c.ids)
	return id.String(), err
}

// Do signs a body as an action of a declared kind, submits it and waits for the
// answer: client.Do(ctx, c, agora.KindVote, agora.VoteBody{…}).
func Do[B, R any](ctx context.Context, c *Client, kind machine.ActionOf[B, R], body B) (R, Answer, error) {
	var result R
	answer, err := c.Do(ctx, string(kind), body)
	if err == nil {
		err = decodeResult(string(kind), answer.Result, &result)
	}
	return result, answer, err
}

// Query runs a declared query: client.Query(ctx, c, agora.QueryGet, agora.GetParams{…}).
func Query[P, R any](ctx context.Context, c *Client, query machine.QueryOf[P, R], params P, options ...ReadOption) (R, error) {
	var result R
	err := c.Query(ctx, string(query), params, &result, options...)
	return result, err
}

// Do is the function [Do] for a kind that is known by its name only.
func (c *Client) Do(ctx context.Context, kind string, body any) (Answer, error) {
	a, err := c.Sign(ctx, kind, body)
	if err != nil {
		return Answer{}, err
	}
	answer, err := c.Submit(ctx, a)
	if again, ok := c.SignAgain(a, err); ok {
		return c.Submit(ctx, again)
	}
	return answer, err
}

// SignAgain signs an action anew if err is its final refusal because another principal has used its
// id first, and the cluster has reserved a spare id instead. What the new action creates has the
// new id. [Do] does this by itself; [Client.Submit] does not.
func (c *Client) SignAgain(a Action, err error) (again Action, ok bool) {
	refusal, refused := errors.AsType[*Error](err)
	if !refused || refusal.unsettled != nil || c.me == nil || c.me.ID != a.Actor {
		return Action{}, false
	}
	if c.optional != nil && c.trust == nil && !refusal.proven { // the first action may have run
		return Action{}, false
	}
	id := spare.Offered(refusal.Data, a.ID)
	if id == "" {
		return Action{}, false
	}
	again, err = c.me.key.Sign(a.Cluster, id, a.Kind, a.Actor, a.Body)
	return again, err == nil
}

// Sign makes an action with a fresh id, for [Client.Submit]. Keep it to be
// able to repeat a write whose outcome is not known.
func (c *Client) Sign(ctx context.Context, kind string, body any) (Action, error) {
	if c.me == nil {
		return Action{}, noIdentity()
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return Action{}, err
	}
	id, err := c.NewID()
	if err != nil {
		return Action{}, err
	}
	return c.me.key.Sign(cluster, id, kind, c.me.ID, body)
}

// ReadOption changes one read.
type ReadOption func(map[string]json.RawMessage)

// Stale reads the node's own state, which may be behind, without asking the leader.
func Stale() ReadOption {
	return func(params map[string]json.RawMessage) { params["stale"] = json.RawMessage("true") }
}

// Query is the function [Query] for a query that is known by its name only. It
// decodes the result into out; params may be nil.
func (c *Client) Query(ctx context.Context, name string, params, out any, options ...ReadOption) error {
	return c.query(ctx, c.route(), name, params, out, options)
}

// queryAt runs a query without parameters on a route.
func queryAt[R any](ctx context.Context, c *Client, to *route, query machine.QueryOf[membership.None, R],
	options ...ReadOption) (R, error) {
	var result R
	err := c.query(ctx, to, string(query), nil, &result, options)
	return result, err
}

func (c *Client) query(ctx context.Context, to *route, name string, params, out any, options []ReadOption) error {
	members := map[string]json.RawMessage{}
	if params != nil {
		text, err := canon.Marshal(params)
		if err != nil {
			return err
		}
		if err := json.Unmarshal(text, &members); err != nil {
			return err
		}
	}
	for _, o := range options {
		o(members)
	}
	var waitMS int32
	if name == inboxMethod && json.Unmarshal(members["wait_ms"], &waitMS) == nil && waitMS > 0 {
		return c.awaitInbox(ctx, members, time.Duration(waitMS)*time.Millisecond, out)
	}
	text, err := canon.Marshal(members)
	if err != nil {
		return err
	}
	return c.call(ctx, to, name, text, true, out)
}

// Status describes the node that answers. It needs no identity; with one, it prefers a node of
// the identity's cluster.
func (c *Client) Status(ctx context.Context) (Status, error) {
	for left := len(c.endpoints); ; left-- {
		var st Status
		to := c.route()
		err := c.call(ctx, to, "node.status", json.RawMessage("{}"), false, &st)
		if err != nil || left == 1 || c.me == nil || c.me.Cluster == "" || st.ClusterID == "" || st.ClusterID == c.me.Cluster {
			return st, err
		}
		c.leave(to.at)
	}
}

// Peers lists the nodes that the answering node knows.
func (c *Client) Peers(ctx context.Context) ([]Peer, error) {
	var out []Peer
	return out, c.call(ctx, c.route(), "node.peers", json.RawMessage("{}"), true, &out)
}

// Guilt lists the proofs against voters that the answering node holds; each
// verifies against the voters of its instance's epoch.
func (c *Client) Guilt(ctx context.Context) ([]Guilt, error) {
	var out []Guilt
	return out, c.call(ctx, c.route(), "node.guilt", json.RawMessage("{}"), true, &out)
}

// Cluster is the cluster's id (genesis hash): the identity's, or else the one
// the first node that answers names.
func (c *Client) Cluster(ctx context.Context) (string, error) {
	if c.me != nil && c.me.Cluster != "" {
		return c.me.Cluster, nil
	}
	c.mu.Lock()
	known := c.cluster
	c.mu.Unlock()
	if known != "" {
		return known, nil
	}
	st, err := c.Status(ctx)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cluster == "" {
		c.cluster = st.ClusterID
	}
	return c.cluster, nil
}

func noIdentity() *Error {
	return &Error{Code: CodeNoIdentity, Message: "this call needs to know who calls", Fix: "give an identity file (client.As, or --as on the command line)"}
}
