package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/buildinfo"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

const (
	attemptTime  = 40 * time.Second // one request at most, besides a long poll's own wait
	downloadTime = 10 * time.Minute // the same, if there is no other node to ask
	pollTime     = 5 * time.Second  // one long poll at most
	maxWait      = time.Minute      // that a node accepts
	maxAnswer    = 64 << 20         // bytes
	tokenLife    = 10 * time.Minute
	firstPause   = 50 * time.Millisecond
	longPause    = time.Second
	longestHint  = 5 * time.Second // that one node can make a call wait, if there are others to ask
)

// call runs one method, at another node or again while nodes cannot serve.
func (c *Client) call(ctx context.Context, to *route, method string, params json.RawMessage, read bool, out any) error {
	return c.poll(ctx, to, method, func(time.Duration) (json.RawMessage, error) { return params, nil }, read, 0, out)
}

// poll is [Client.call] for a method that may wait before it answers. params gets what is left of the wait.
func (c *Client) poll(ctx context.Context, to *route, method string, params func(time.Duration) (json.RawMessage, error),
	read bool, wait time.Duration, out any) error {
	deadline := time.Now().Add(c.patience)
	pause, unheard, slow := firstPause, 0, to.slow
	redials := 0
	past := cmp.Or(to.past, &attempts{})
	var foreign foreignNodes
	for {
		text, err := params(wait)
		if err != nil {
			return err
		}
		at, began, limit := to.at, time.Now(), wait+c.attempt(slow)
		result, err := c.once(ctx, at, method, text, read, limit)
		if err == nil {
			to.served = true
			return decodeResult(method, result, out)
		}
		failure, ok := errors.AsType[*Error](err)
		if !ok {
			return err
		}
		e, again := foreign.note(c, at, failure)
		if !again && e.Code == machine.CodeWrongCluster {
			return past.report(e)
		} else if !again {
			to.served = true
			return e
		}
		if !read {
			past.note(failure)
		}
		if unheard++; e.Code != CodeUnreachable {
			unheard = 0
		}
		if time.Since(began) >= limit {
			slow++
		}
		// To notice a dead connection can take longer than the patience. If other requests share it,
		// the next attempt may get it again, and then fails when it is closed.
		if len(c.endpoints) == 1 && e.cause != nil && slow == 0 && (redials == 0 || redials == 1 && e.connected) {
			lost := time.Since(began)
			wait, deadline = max(wait-lost, 0), deadline.Add(lost)
			redials++
		}
		if len(c.endpoints) > 1 && e.lostNode() { // the wait spent there uses up no patience
			waited := min(time.Since(began), wait)
			wait, deadline = wait-waited, deadline.Add(waited)
		}
		// When nobody at all can be reached, two rounds are enough to tell.
		if to.once || ctx.Err() != nil || time.Now().After(deadline) || unheard >= 2*len(c.endpoints) {
			return past.report(e)
		}
		c.leave(at)
		rest := min(failure.waitHint(), c.hintLimit(), time.Until(deadline))
		if (at+1)%uint32(len(c.endpoints)) == 0 {
			rest, pause = max(rest, pause), min(2*pause, longPause)
		}
		if sleep.For(ctx, rest) != nil {
			return past.report(e)
		}
		to.at = max(at+1, c.at.Load()) // a probe or another call may have found a better node
	}
}

// hintLimit bounds the wait that a busy node asks for, so that no single node can use up all patience.
func (c *Client) hintLimit() time.Duration {
	if len(c.endpoints) == 1 {
		return c.patience / 2
	}
	return min(c.patience/2, longestHint)
}

// attempt bounds one request, besides a long poll's own wait, after so many
// of the call have run out of time. Where there is another node to ask, the
// first is short: a node that has stopped, or has lost the others, must not
// use up all patience. Later ones are longer, for a cluster that is slow.
func (c *Client) attempt(slow int) time.Duration {
	if len(c.endpoints) == 1 {
		return downloadTime // the watchdog ends a silent request
	}
	return min(max(c.patience/4, time.Second)<<min(slow, 6), attemptTime)
}

// once runs one method at one node; a token that has expired on the way is renewed once.
func (c *Client) once(ctx context.Context, at uint32, method string, params json.RawMessage, read bool,
	limit time.Duration) (json.RawMessage, error) {
	if !read {
		return c.post(ctx, at, method, params, "", limit)
	}
	bearer, err := c.bearer(ctx, false)
	if err != nil {
		return nil, err
	}
	result, err := c.post(ctx, at, method, params, bearer, limit)
	if CodeOf(err) != token.CodeExpired {
		return result, err
	}
	if bearer, err = c.bearer(ctx, true); err != nil {
		return nil, err
	}
	return c.post(ctx, at, method, params, bearer, limit)
}

// bearer is the current token, a new one when it nears its end.
func (c *Client) bearer(ctx context.Context, fresh bool) (string, error) {
	if c.me == nil {
		return "", noIdentity()
	}
	cluster, err := c.Cluster(ctx)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if c.token == "" || fresh || now.After(c.renew) {
		text, err := token.Make(c.me.key, cluster, c.me.ID, now, tokenLife)
		if err != nil {
			return "", err
		}
		c.token, c.renew = text, now.Add(tokenLife/2)
	}
	return c.token, nil
}

type rpcResponse struct {
	Result json.RawMessage `json:"result"`
	Error  *struct {
		Message string `json:"message"`
		Data    struct {
			Code    string         `json:"code"`
			Fix     string         `json:"fix"`
			Details map[string]any `json:"details"`
			Proof   *proof.Proof   `json:"proof"`
		} `json:"data"`
	} `json:"error"`
}

func (c *Client) post(ctx context.Context, position uint32, method string, params json.RawMessage, bearer string,
	limit time.Duration) (json.RawMessage, error) {
	body := request(method, params)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	at := c.endpoint(position).url
	door := at + "/rpc"
	if c.wait != "" {
		door += "?wait=" + string(c.wait)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, door, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", userAgent())
	if bearer != "" {
		req.Header.Set("Authorization", "Bearer "+bearer)
	}
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	res, err := c.send(ctx, req.WithContext(httptrace.WithClientTrace(ctx, trace)), position)
	if err != nil {
		return nil, noAnswer(at, err, connected.Load())
	}
	defer func() { _ = res.Body.Close() }() // all of it has been read
	if last := res.Request; last != nil && last.Method != http.MethodPost {
		return nil, &Error{Code: CodeBadAnswer, Message: fmt.Sprintf("%s redirects to %s://%s", at, last.URL.Scheme, last.URL.Host),
			Fix: "use the node's own URL, which may begin with https://"}
	}
	text := responses.Get().(*bytes.Buffer)
	defer recycle(text)
	if _, err := text.ReadFrom(io.LimitReader(res.Body, maxAnswer)); err != nil {
		return nil, noAnswer(at, err, true)
	}
	var out rpcResponse
	if err := canon.Unmarshal(text.Bytes(), &out); err != nil || out.Result == nil && out.Error == nil {
		return nil, badAnswer(at, res)
	}
	if e := out.Error; e != nil {
		return nil, fromNode(&Error{Code: e.Data.Code, Message: e.Message, Fix: e.Data.Fix, Data: e.Data.Details, proof: e.Data.Proof})
	}
	return out.Result, nil
}

// responses are buffers for response bodies. Decoding copies all that it keeps.
var responses = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func recycle(response *bytes.Buffer) {
	if response.Reset(); response.Cap() <= 64<<10 {
		responses.Put(response)
	}
}

// userAgent tells nodes which release calls, so that a later one can answer in its form.
func userAgent() string { return "deliberd/" + buildinfo.Read().Version }

// request frames a call. params is JSON, and is sent as it is.
func request(method string, params json.RawMessage) []byte {
	out := append(make([]byte, 0, len(method)+len(params)+48), `{"jsonrpc":"2.0","id":1,"method":`...)
	out = append(canon.AppendText(out, method), `,"params":`...)
	return append(append(out, params...), "}\n"...)
}

func decodeResult(method string, result json.RawMessage, out any) error {
	if out == nil {
		return nil
	}
	if err := canon.Unmarshal(result, out); err != nil {
		return &Error{Code: CodeBadAnswer, Message: fmt.Sprintf("the result of %s cannot be read: %v", method, err), Fix: "use a client of the node's version", cause: err}
	}
	return nil
}

// noAnswer tells a node that is there but does not answer in time, as one that
// has lost the others, from one that cannot be reached.
func noAnswer(at string, err error, connected bool) *Error {
	if connected && errors.Is(err, context.DeadlineExceeded) {
		return &Error{Code: api.CodeTimeout, Message: fmt.Sprintf("the node at %s has not answered in time", at), Fix: "see with `deliberd status` whether it has lost the other nodes, or wait longer with --timeout", cause: err}
	}
	e := unreachable(at, err)
	e.connected = connected
	return e
}

func unreachable(at string, err error) *Error {
	what, fix := httpout.Unreached(err, "start the node, or name another with --node")
	if strings.HasPrefix(at, "http://") && errors.Is(err, syscall.ECONNRESET) {
		fix += "; if it has a certificate, use https://"
	}
	return &Error{Code: CodeUnreachable, Message: "the node at " + at + " " + what, Fix: fix, cause: err}
}

// badAnswer tells of something that is no node: gateways that answer for a
// node which is down are told apart, since another node may be well.
func badAnswer(at string, res *http.Response) *Error {
	e := &Error{Code: CodeBadAnswer, Message: fmt.Sprintf("what answers at %s (HTTP %s) is no deliberd node", at, res.Status), Fix: "check the node's address"}
	switch res.StatusCode {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		e.Code = CodeUnreachable
	}
	if res.StatusCode == http.StatusTooManyRequests || res.StatusCode >= http.StatusInternalServerError {
		e.Message = fmt.Sprintf("a proxy at %s has responded with HTTP %s in place of the node", at, res.Status)
		e.Fix = "check the proxy and the node behind it, or name another node with --node"
	}
	return e
}
