package rpc

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sort"
	"sync"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// auth is how a method knows its caller.
type auth string

const (
	signatureAuth auth = "signature" // the action's own
	bearerAuth    auth = "bearer"
	noAuth        auth = "none"
)

// The document of rpc.discover (OpenRPC 1.3). The fields that begin with x- are ours.
type document struct {
	OpenRPC string       `json:"openrpc"`
	Info    info         `json:"info"`
	Methods []methodInfo `json:"methods"`
	err     error        // of describing them
}

type info struct {
	Title   string `json:"title"`
	Version string `json:"version"`
}

type methodInfo struct {
	Name           string   `json:"name"`
	Summary        string   `json:"summary"`
	ParamStructure string   `json:"paramStructure"`
	Params         []param  `json:"params"`
	Result         param    `json:"result"`
	Auth           auth     `json:"x-auth"`
	By             []string `json:"x-by,omitempty"` // kinds of principal that may send the action
}

type param struct {
	Name     string          `json:"name"`
	Required bool            `json:"required,omitempty"`
	Schema   json.RawMessage `json:"schema"`
}

// describe checks the declarations and returns a function that renders their listing
// once, when it is first asked for: methods do not change while a node runs.
func (h *Handler) describe() (func() (json.RawMessage, error), error) {
	doc := document{OpenRPC: "1.3.2", Info: info{Title: "deliberd", Version: "1"}, Methods: []methodInfo{}}
	for _, q := range h.cfg.Backend.Queries() {
		doc.add(describeQuery(q))
	}
	for _, o := range h.own() {
		doc.add(describeOwn(o))
	}
	if doc.err != nil {
		return nil, doc.err
	}
	return sync.OnceValues(func() (json.RawMessage, error) { return doc.render(h.cfg.Backend.Kinds()) }), nil
}

// render adds the kinds of action and encodes the document. Describing a kind cannot
// fail and is most of the work, so a node does not do it at start.
func (d *document) render(kinds []machine.Kind) (json.RawMessage, error) {
	for _, k := range kinds {
		d.add(describeKind(k), nil)
	}
	for i := range d.Methods {
		d.Methods[i].ParamStructure = "by-name"
	}
	sort.Slice(d.Methods, func(i, j int) bool { return d.Methods[i].Name < d.Methods[j].Name })
	return canon.Marshal(d)
}

func (d *document) add(m methodInfo, err error) {
	d.Methods, d.err = append(d.Methods, m), errors.Join(d.err, err)
}

func describeKind(k machine.Kind) methodInfo {
	m := methodInfo{Name: k.Name, Summary: k.Summary, Params: actionParams(k.Name, k.Schema), Auth: signatureAuth, Result: param{Name: "answer", Schema: answerOf(k.Result)}}
	for _, by := range k.By {
		m.By = append(m.By, string(by))
	}
	return m
}

func describeQuery(q machine.Query) (methodInfo, error) {
	params, err := namedParams(q.Name, q.Schema)
	if !hasParam(params, "stale") {
		params = append(params, param{Name: "stale", Schema: json.RawMessage(`{"type":"boolean"}`)})
	}
	return methodInfo{Name: q.Name, Summary: q.Summary, Params: params, Auth: bearerAuth, Result: resultOf(q.Result)}, err
}

func describeOwn(o own) (methodInfo, error) {
	params, err := namedParams(o.name, json.RawMessage(o.schema))
	return methodInfo{Name: o.name, Summary: o.summary, Params: params, Auth: o.auth, Result: resultOf(o.result)}, err
}

// resultOf describes a result; without a schema it may be anything.
func resultOf(schema json.RawMessage) param {
	if len(schema) == 0 {
		schema = json.RawMessage(`true`)
	}
	return param{Name: "result", Schema: schema}
}

// answerOf describes the answer to an action of a kind with this result.
func answerOf(result json.RawMessage) json.RawMessage {
	return canon.MustMarshal(map[string]any{
		"type": "object", "required": []string{"seq", "stamp_ms", "action_id", "result", "finality"},
		"properties": map[string]any{
			"seq": map[string]string{"type": "integer"}, "stamp_ms": map[string]string{"type": "integer"}, "action_id": map[string]string{"type": "string"},
			"result": resultOf(result).Schema, "finality": map[string][]api.Finality{"enum": {api.Ordered, api.Attested}},
			"proof": resultSchema[proof.Proof](),
		},
	})
}

// actionParams are the members of a signed action of one kind.
func actionParams(kind string, body json.RawMessage) []param {
	text := func(pattern string) json.RawMessage {
		return canon.MustMarshal(map[string]string{"type": "string", "pattern": pattern})
	}
	if len(body) == 0 {
		body = json.RawMessage(`{"type":"object"}`)
	}
	return []param{
		{"cluster", true, text("^[0-9a-f]{64}$")},
		{"id", true, text("^[0-7][0-9A-HJKMNP-TV-Z]{25}$")},
		{"kind", true, canon.MustMarshal(map[string]string{"const": kind})},
		{"actor", true, text("^[A-Za-z0-9._:@/-]{1,128}$")},
		{"kid", true, text("^[A-Za-z0-9_-]{43}$")},
		{"v", true, json.RawMessage(`{"const":1}`)},
		{"body", true, body},
		{"sig", true, text(`^[A-Za-z0-9_-]+\.\.[A-Za-z0-9_-]{86}$`)},
	}
}

// namedParams takes an object schema apart into its members. A member's
// schema that refers to the whole's $defs becomes a schema resource of its
// own, so that its references still resolve.
func namedParams(method string, schema json.RawMessage) ([]param, error) {
	out := []param{}
	if len(schema) == 0 {
		return out, nil
	}
	var s struct {
		Properties map[string]json.RawMessage `json:"properties"`
		Required   []string                   `json:"required"`
		Defs       json.RawMessage            `json:"$defs"`
	}
	if err := json.Unmarshal(schema, &s); err != nil {
		return nil, fmt.Errorf("rpc: schema of %s: %w", method, err)
	}
	required := map[string]bool{}
	for _, name := range s.Required {
		required[name] = true
	}
	for name, text := range s.Properties {
		if len(s.Defs) > 0 {
			var err error
			if text, err = withDefs("urn:deliberd:"+method+":"+name, text, s.Defs); err != nil {
				return nil, fmt.Errorf("rpc: schema of %s: %w", method, err)
			}
		}
		out = append(out, param{name, required[name], text})
	}
	sort.Slice(out, func(i, j int) bool { return out[i].Name < out[j].Name })
	return out, nil
}

func withDefs(id string, text, defs json.RawMessage) (json.RawMessage, error) {
	if text[0] != '{' {
		return text, nil // true or false
	}
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		return nil, err
	}
	members["$id"], members["$defs"] = canon.MustMarshal(id), defs
	return canon.Marshal(members)
}

func hasParam(params []param, name string) bool {
	return slices.ContainsFunc(params, func(p param) bool { return p.Name == name })
}
