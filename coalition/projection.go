package coalition

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
)

// Project is the payload of the coalition.projection that shows a logged message
// to a participant: of a propose its own assignments only, of its own commit
// also the revision, which others read as 0, and of all without what the scope
// redacts. Whether one is due says [Message.FormFor].
func (m Message) Project(viewer string, revision uint64) (Projection, error) {
	var payload map[string]any
	dec := json.NewDecoder(bytes.NewReader(m.Payload))
	dec.UseNumber()
	if err := dec.Decode(&payload); err != nil {
		return Projection{}, refuse(SchemaInvalid, "%v", err)
	}
	switch {
	case m.Type == TypePropose:
		onlyOwn(payload, viewer)
	case m.Type == TypeCommit && m.OnBehalfOf == viewer && revision > 0:
		payload["revision"] = revision
	}
	var redacted []string
	for _, path := range m.Scope.Redact {
		if !slices.Contains(redacted, path) {
			redacted = append(redacted, path)
			remove(payload, strings.Split(path, ".")[1:])
		}
	}
	text, err := canon.Marshal(payload)
	return Projection{
		Source:   Source{EventID: m.EventID, Seq: m.Seq, Type: m.Type, OnBehalfOf: m.OnBehalfOf, PrevHash: m.PrevHash, Hash: m.Hash()},
		Payload:  text,
		Redacted: redacted,
	}, err
}

// onlyOwn leaves a participant's own assignments in the plans of a propose. A
// plan without any stays.
func onlyOwn(propose map[string]any, viewer string) {
	plans, _ := propose["plans"].([]any)
	for _, p := range plans {
		plan, _ := p.(map[string]any)
		all, _ := plan["assignments"].([]any)
		plan["assignments"] = slices.DeleteFunc(all, func(a any) bool {
			assignment, _ := a.(map[string]any)
			return assignment["assignee"] != viewer
		})
	}
}

// remove deletes the member that a path leads to, in every item of the lists
// on the way. A path that leads nowhere removes nothing.
func remove(v any, path []string) {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			remove(item, path)
		}
	case map[string]any:
		if len(path) == 1 {
			delete(v, path[0])
			return
		}
		remove(v[path[0]], path[1:])
	}
}
