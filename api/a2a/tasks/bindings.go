package tasks

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	"github.com/deliberd/deliberd/coalition/card"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// Where the bindings are served.
const (
	Path       = "/a2a"
	RESTPath   = Path + card.RESTPath
	LegacyPath = Path + legacySuffix

	legacySuffix = "/v0.3"
)

// binding translates one HTTP request and its answers.
type binding interface {
	read(r *http.Request, body []byte) (*request, error)
	// result wraps an answer or an event; last says that nothing follows.
	result(v any, last bool) any
	failure(e *Error) (status int, body any)
}

func bindingOf(path string) binding {
	switch {
	case strings.HasPrefix(path, RESTPath+"/"):
		return rest{}
	case strings.HasPrefix(path, LegacyPath):
		return &legacy{}
	}
	return &jsonRPC{}
}

// checkVersion compares major and minor version. A call that names none speaks 0.3 (§3.6).
func checkVersion(r *http.Request, want string) error {
	got := cmp.Or(r.Header.Get("A2A-Version"), r.URL.Query().Get("A2A-Version"), "0.3")
	if got == want || strings.HasPrefix(got, want+".") {
		return nil
	}
	return badVersion.Refuse("version_not_supported", "send the header A2A-Version: 1.0 to "+Path+", or speak 0.3 at "+LegacyPath, "this endpoint speaks A2A %s, not %.20s", want, got)
}

func unknownMethod(name string) error {
	return noMethod.Refuse("unknown_method", "see the A2A specification of this endpoint's version", "there is no method %.100q", name)
}

// jsonRPC is the binding of A2A 1.0 §9.
type jsonRPC struct{ id json.RawMessage }

func (b *jsonRPC) envelope(r *http.Request, body []byte, version string) (method string, params []byte, err error) {
	var call struct {
		JSONRPC string          `json:"jsonrpc"`
		Method  string          `json:"method"`
		ID      json.RawMessage `json:"id"`
		Params  json.RawMessage `json:"params"`
	}
	err = canon.Unmarshal(body, &call)
	if len(call.ID) > 0 && len(call.ID) <= maxID && strings.IndexByte(`"-0123456789`, call.ID[0]) >= 0 {
		b.id = call.ID
	}
	if err != nil || call.JSONRPC != "2.0" || call.Method == "" || b.id == nil {
		return "", nil, invalidRequest.Refuse(machine.CodeMalformed, `send {"jsonrpc": "2.0", "id": 1, "method": …, "params": {…}}`, "the body is not one JSON-RPC request with an id")
	}
	return call.Method, call.Params, checkVersion(r, version)
}

func (b *jsonRPC) read(r *http.Request, body []byte) (*request, error) {
	method, params, err := b.envelope(r, body, "1.0")
	if err != nil {
		return nil, err
	}
	if operations[method] == nil {
		return nil, unknownMethod(method)
	}
	q := &request{op: method}
	return q, readParams(params, q)
}

func (b *jsonRPC) result(v any, _ bool) any { return object{"jsonrpc": "2.0", "id": b.id, "result": v} }

func (b *jsonRPC) failure(e *Error) (int, any) {
	status := http.StatusOK
	if e.Class == unauthenticated {
		status = e.Class.http
	}
	return status, object{"jsonrpc": "2.0", "id": b.id, "error": object{"code": e.Class.rpc, "message": e.Error(), "data": e.details()}}
}

// rest is the binding of A2A 1.0 §11.
type rest struct{}

const pushSegment = "/pushNotificationConfigs"

var routes = map[string]string{
	"POST /message:send":                   opSend,
	"POST /message:stream":                 opStream,
	"GET /tasks":                           opList,
	"GET /tasks/*":                         opGet,
	"POST /tasks/*:cancel":                 opCancel,
	"POST /tasks/*:subscribe":              opSubscribe,
	"GET /tasks/*:subscribe":               opSubscribe,
	"POST /tasks/*" + pushSegment:          opCreatePush,
	"GET /tasks/*" + pushSegment:           opListPush,
	"GET /tasks/*" + pushSegment + "/*":    opGetPush,
	"DELETE /tasks/*" + pushSegment + "/*": opDeletePush,
	"GET /extendedAgentCard":               opExtendedCard,
}

// route splits an escaped path into its pattern and the parameters id and taskId. A
// task's id may hold a slash, which not every client escapes.
func route(path string) (pattern, id, taskID string) {
	tail, ok := strings.CutPrefix(path, "/tasks/")
	if !ok {
		return path, "", ""
	}
	if task, config, ok := strings.Cut(tail, pushSegment+"/"); ok {
		return "/tasks/*" + pushSegment + "/*", config, task
	}
	if task, ok := strings.CutSuffix(tail, pushSegment); ok {
		return "/tasks/*" + pushSegment, "", task
	}
	for _, verb := range []string{":cancel", ":subscribe"} {
		if task, ok := strings.CutSuffix(tail, verb); ok {
			return "/tasks/*" + verb, task, ""
		}
	}
	return "/tasks/*", tail, ""
}

func (rest) read(r *http.Request, body []byte) (*request, error) {
	if err := checkVersion(r, "1.0"); err != nil {
		return nil, err
	}
	pattern, id, taskID := route(strings.TrimPrefix(r.URL.EscapedPath(), RESTPath))
	q := &request{op: routes[r.Method+" "+pattern]}
	if q.op == "" {
		return nil, unknownMethod(r.Method + " " + pattern)
	}
	if len(body) == 0 {
		body = queryParams(r.URL.Query())
	}
	err := readParams(body, q)
	id, _ = url.PathUnescape(id) // EscapedPath is always valid
	q.ID = cmp.Or(id, q.ID)
	q.TaskID, _ = url.PathUnescape(taskID)
	return q, err
}

// queryParams is a URL's query as JSON parameters.
func queryParams(values url.Values) []byte {
	params := object{}
	for name := range values {
		value := values.Get(name)
		params[name] = value
		if camelCase(name) == "includeArtifacts" && (value == "true" || value == "false") {
			params[name] = value == "true"
		}
	}
	return marshal(params)
}

func (rest) result(v any, _ bool) any { return v }

func (rest) failure(e *Error) (int, any) {
	return e.Class.http, object{"error": object{"code": e.Class.http, "status": e.Class.status, "message": e.Error(), "details": e.details()}}
}
