// Package taskstest speaks A2A over plain HTTP, for tests. It shares no code with the server.
package taskstest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/sys/sse"
)

// O is a JSON object.
type O = map[string]any

// Value is decoded JSON.
type Value struct {
	t testing.TB
	V any
}

// At follows a path such as "task.artifacts.0.name". "#" is an array's length.
func (v Value) At(path string) Value {
	for name := range strings.SplitSeq(path, ".") {
		object, _ := v.V.(O)
		array, _ := v.V.([]any)
		switch i, err := strconv.Atoi(name); {
		case name == "#":
			v.V = len(array)
		case err == nil && i < len(array):
			v.V = array[i]
		default:
			v.V = object[name]
		}
	}
	return v
}

// String is a string as it is, and anything else as JSON.
func (v Value) String() string {
	if s, ok := v.V.(string); ok {
		return s
	}
	text, _ := json.Marshal(v.V)
	return string(text)
}

// Want ends the test unless each path is followed by the value found there.
func (v Value) Want(pairs ...any) Value {
	v.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if got := v.At(pairs[i].(string)).String(); got != fmt.Sprint(pairs[i+1]) {
			v.t.Fatalf("%s is %.600s, want %v, in %.2000s", pairs[i], got, pairs[i+1], v)
		}
	}
	return v
}

func decode(t testing.TB, text []byte) Value {
	v := Value{t: t}
	if err := json.Unmarshal(text, &v.V); err != nil {
		t.Errorf("%v in %q", err, text)
	}
	return v
}

// Client calls one endpoint: by HTTP+JSON if its URL ends in /rest, else by JSON-RPC.
type Client struct {
	T                   testing.TB
	URL, Version, Token string
}

// REST reports whether the client speaks HTTP+JSON.
func (c Client) REST() bool { return strings.HasSuffix(c.URL, "/rest") }

var paths = map[string]string{
	"SendMessage": "POST /message:send", "SendStreamingMessage": "POST /message:stream", "GetExtendedAgentCard": "GET /extendedAgentCard",
	"GetTask": "GET /tasks/{id}", "ListTasks": "GET /tasks", "CancelTask": "POST /tasks/{id}:cancel", "SubscribeToTask": "POST /tasks/{id}:subscribe",
	"CreateTaskPushNotificationConfig": "POST /tasks/{task_id}/pushNotificationConfigs",
	"ListTaskPushNotificationConfigs":  "GET /tasks/{task_id}/pushNotificationConfigs",
	"GetTaskPushNotificationConfig":    "GET /tasks/{task_id}/pushNotificationConfigs/{id}",
	"DeleteTaskPushNotificationConfig": "DELETE /tasks/{task_id}/pushNotificationConfigs/{id}",
}

// Call calls a method. Headers are pairs of name and value.
func (c Client) Call(method string, params O, headers ...string) Answer {
	c.T.Helper()
	if !c.REST() {
		return c.Do("POST", "", Value{V: O{"jsonrpc": "2.0", "id": 7, "method": method, "params": params}}.String(), headers...)
	}
	verb, path, _ := strings.Cut(paths[method], " ")
	query, body := url.Values{}, maps.Clone(params)
	for name, v := range params {
		if slot := "{" + name + "}"; strings.Contains(path, slot) {
			path = strings.Replace(path, slot, url.PathEscape(fmt.Sprint(v)), 1)
			delete(body, name)
		} else {
			query.Set(name, fmt.Sprint(v))
		}
	}
	if verb != "POST" || len(body) == 0 {
		return c.Do(verb, path+"?"+query.Encode(), "", headers...)
	}
	return c.Do(verb, path, Value{V: body}.String(), headers...)
}

// Do makes one request, and follows no redirect.
func (c Client) Do(verb, path, body string, headers ...string) Answer {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(c.T.Context(), 2*time.Minute)
	c.T.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, verb, c.URL+path, strings.NewReader(body))
	if err != nil {
		c.T.Fatal(err)
	}
	r.Close = true
	if c.Token != "" {
		r.Header.Set("Authorization", "Bearer "+c.Token)
	}
	headers = append([]string{"Content-Type", "application/json", "A2A-Version", c.Version}, headers...)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		c.T.Fatal(err)
	}
	a := Answer{Value: Value{t: c.T}, Response: res}
	switch res.Header.Get("Content-Type") {
	case "text/event-stream":
		a.events = sse.NewReader(res.Body, 64<<20)
		return a
	case "application/json":
		text, _ := io.ReadAll(res.Body) // decoding fails then
		a.Value = decode(c.T, text).result()
	}
	_ = res.Body.Close()
	return a
}

// result takes a result out of its JSON-RPC envelope.
func (v Value) result() Value {
	if object, _ := v.V.(O); object["jsonrpc"] != nil && object["error"] == nil {
		return v.Want("jsonrpc", "2.0", "id", 7).At("result")
	}
	return v
}

// Answer is a result, an object with the member error, or a stream.
type Answer struct {
	Value
	*http.Response
	events *sse.Reader
}

// Next is a stream's next event; its V is nil once the server has closed the stream.
func (a Answer) Next() Value {
	a.t.Helper()
	if a.events == nil {
		a.t.Fatalf("not a stream: %s", a.Value)
	}
	e, err := a.events.Next()
	if err == io.EOF {
		return Value{t: a.t}
	} else if err != nil {
		a.t.Fatal(err)
	}
	return decode(a.t, e.Data).result()
}

// Rest is the array of a stream's remaining events.
func (a Answer) Rest() Value {
	a.t.Helper()
	var all []any
	for e := a.Next(); e.V != nil; e = a.Next() {
		all = append(all, e.V)
	}
	return Value{a.t, all}
}

// Until takes values until one has want at a path, and returns it.
func Until(next func() Value, path string, want any) Value {
	for {
		if v := next(); v.V == nil || v.At(path).String() == fmt.Sprint(want) {
			v.t.Helper()
			return v.Want(path, want)
		}
	}
}

// Receive starts a receiver of notifications that answers with these statuses, then
// with 200. next waits for a request: {"body", "path", "authorization", "token"}.
func Receive(t testing.TB, statuses ...int) (address string, next func() Value) {
	got, answers := make(chan Value, 1024), make(chan int, len(statuses))
	for _, status := range statuses {
		answers <- status
	}
	close(answers)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if text, err := io.ReadAll(r.Body); err == nil {
			w.WriteHeader(max(<-answers, http.StatusOK))
			got <- Value{t, O{"body": decode(t, text).V, "path": r.URL.Path, "authorization": r.Header.Get("Authorization"), "token": r.Header.Get("X-A2A-Notification-Token")}}
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, func() Value {
		select {
		case v := <-got:
			return v
		case <-time.After(time.Minute):
			return Value{t: t}
		}
	}
}

// Eventually waits a minute for a condition.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("never came true: %s", what)
		}
	}
}
