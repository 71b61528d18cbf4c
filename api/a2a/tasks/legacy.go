package tasks

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
)

// legacy is JSON-RPC of A2A 0.3.
type legacy struct{ jsonRPC }

var legacyMethods = map[string]string{
	"message/send":                        opSend,
	"message/stream":                      opStream,
	"tasks/get":                           opGet,
	"tasks/list":                          opList, // not in 0.3's JSON-RPC, but agents must find their rounds
	"tasks/cancel":                        opCancel,
	"tasks/resubscribe":                   opSubscribe,
	"tasks/pushNotificationConfig/set":    opCreatePush,
	"tasks/pushNotificationConfig/get":    opGetPush,
	"tasks/pushNotificationConfig/list":   opListPush,
	"tasks/pushNotificationConfig/delete": opDeletePush,
	"agent/getAuthenticatedExtendedCard":  opExtendedCard,
}

// legacyParams are the parameters that 0.3 writes differently from 1.0.
type legacyParams struct {
	Message       struct{ Parts []legacyPart }
	Configuration struct {
		Blocking               *bool
		PushNotificationConfig *legacyPush
	}
	PushNotificationConfig   legacyPush
	PushNotificationConfigID string
}

type legacyPart struct {
	Kind     string          `json:"kind"`
	Text     *string         `json:"text,omitempty"`
	Data     json.RawMessage `json:"data,omitempty"`
	File     *legacyFile     `json:"file,omitempty"`
	Metadata object          `json:"metadata,omitempty"`
}

type legacyFile struct {
	Bytes    []byte `json:"bytes,omitzero"`
	URI      string `json:"uri,omitempty"`
	Name     string `json:"name,omitempty"`
	MimeType string `json:"mimeType,omitempty"`
}

type legacyPush struct {
	ID             string `json:"id"`
	URL            string `json:"url"`
	Token          string `json:"token,omitempty"`
	Authentication struct {
		Schemes     []string `json:"schemes"`
		Credentials string   `json:"credentials,omitempty"`
	} `json:"authentication,omitzero"`
}

func (p legacyPush) config(taskID string) pushConfig {
	return pushConfig{ID: p.ID, TaskID: taskID, URL: p.URL, Token: p.Token, Authentication: pushAuth{cmp.Or(p.Authentication.Schemes...), p.Authentication.Credentials}}
}

func (b *legacy) read(r *http.Request, body []byte) (*request, error) {
	method, params, err := b.envelope(r, body, "0.3")
	if err != nil {
		return nil, err
	}
	q := &request{op: legacyMethods[method], legacy: true}
	if q.op == "" {
		return nil, unknownMethod(method)
	}
	var old legacyParams
	if err := cmp.Or(readParams(params, q), readParams(params, &old)); err != nil {
		return nil, err
	}
	for i, p := range old.Message.Parts {
		if f := p.File; f != nil && q.Message != nil && i < len(q.Message.Parts) {
			q.Message.Parts[i] = Part{Raw: f.Bytes, URL: f.URI, Filename: f.Name, MediaType: f.MimeType, Metadata: p.Metadata}
		}
	}
	q.Configuration.ReturnImmediately = old.Configuration.Blocking != nil && !*old.Configuration.Blocking
	if p := old.Configuration.PushNotificationConfig; p != nil {
		q.Configuration.Push = new(p.config(""))
	}
	if q.Status != "" {
		q.Status = State("TASK_STATE_" + strings.ToUpper(strings.ReplaceAll(string(q.Status), "-", "_")))
	}
	switch q.op {
	case opCreatePush:
		q.pushConfig = old.PushNotificationConfig.config(q.TaskID)
	case opGetPush, opListPush, opDeletePush:
		q.TaskID, q.ID, q.PageSize = q.ID, cmp.Or(old.PushNotificationConfigID, q.ID), maxPage
	}
	return q, nil
}

func (b *legacy) result(v any, last bool) any {
	var out any // a deletion answers null
	switch v := v.(type) {
	case Event:
		out = legacyEvent(v, last)
	case *Task:
		out = legacyTask(v)
	case taskPage:
		out = object{"tasks": each(v.Tasks, legacyTask), "nextPageToken": v.NextPageToken, "pageSize": v.PageSize, "totalSize": v.TotalSize}
	case pushConfig:
		out = legacyConfig(v)
	case pushPage:
		out = each(v.Configs, legacyConfig)
	}
	return b.jsonRPC.result(out, last)
}

func each[T any](items []T, f func(T) any) []any {
	out := make([]any, len(items))
	for i, item := range items {
		out[i] = f(item)
	}
	return out
}

// The functions below embed the 1.0 value and override the members that differ.

func legacyEvent(e Event, last bool) any {
	switch {
	case e.Task != nil:
		return legacyTask(e.Task)
	case e.Message != nil:
		return legacyMessage(*e.Message)
	case e.Status != nil:
		u := e.Status
		return object{"kind": "status-update", "taskId": u.TaskID, "contextId": u.ContextID, "status": legacyStatus(u.Status), "final": last,
			"metadata": object{"messages": each(u.Metadata.Messages, legacyMessage)}}
	}
	return struct {
		*ArtifactUpdate
		Kind     string `json:"kind"`
		Artifact any    `json:"artifact"`
	}{e.Artifact, "artifact-update", legacyArtifact(e.Artifact.Artifact)}
}

func legacyTask(t *Task) any {
	return struct {
		*Task
		Kind      string `json:"kind"`
		Status    any    `json:"status"`
		Artifacts []any  `json:"artifacts,omitempty"`
		History   []any  `json:"history,omitempty"`
	}{t, "task", legacyStatus(t.Status), each(t.Artifacts, legacyArtifact), each(t.History, legacyMessage)}
}

func legacyStatus(s Status) any {
	out := object{"state": legacyEnum(string(s.State), "TASK_STATE_"), "timestamp": s.Timestamp}
	if s.Message != nil {
		out["message"] = legacyMessage(*s.Message)
	}
	return out
}

func legacyEnum(name, prefix string) string {
	return strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(name, prefix), "_", "-"))
}

func legacyMessage(m Message) any {
	m.Role = legacyEnum(m.Role, "ROLE_")
	return struct {
		Message
		Kind  string `json:"kind"`
		Parts []any  `json:"parts"`
	}{m, "message", each(m.Parts, legacyPartOf)}
}

func legacyArtifact(a Artifact) any {
	return struct {
		Artifact
		Parts []any `json:"parts"`
	}{a, each(a.Parts, legacyPartOf)}
}

func legacyPartOf(p Part) any {
	out := legacyPart{Text: p.Text, Data: p.Data, Metadata: p.Metadata}
	switch {
	case p.Text != nil:
		out.Kind = "text"
	case p.Data != nil:
		out.Kind = "data"
	default:
		out.Kind, out.File = "file", &legacyFile{p.Raw, p.URL, p.Filename, p.MediaType}
	}
	return out
}

func legacyConfig(c pushConfig) any {
	out := legacyPush{ID: c.ID, URL: c.URL, Token: c.Token}
	if auth := c.Authentication; auth.Scheme != "" {
		out.Authentication.Schemes, out.Authentication.Credentials = []string{auth.Scheme}, auth.Credentials
	}
	return object{"taskId": c.TaskID, "pushNotificationConfig": out}
}

// LegacyCard derives the unsigned card for clients of A2A 0.3 from a 1.0 card whose
// first interface is [Path]. It leaves out extensions and the skill with the given id.
func LegacyCard(text []byte, without string) ([]byte, error) {
	var c struct {
		Name, Description, Version string
		SupportedInterfaces        []struct{ URL string }
		Skills                     []object
	}
	if err := json.Unmarshal(text, &c); err != nil || len(c.SupportedInterfaces) == 0 {
		return nil, errors.Join(err, errors.New("the card names no interface"))
	}
	skills, modes := []object{}, []string{jsonType, "text/plain"}
	for _, skill := range c.Skills {
		if skill["id"] != without {
			skills = append(skills, skill)
		}
	}
	return marshal(object{
		"protocolVersion": "0.3.0", "name": c.Name, "description": c.Description, "version": c.Version,
		"url": c.SupportedInterfaces[0].URL + legacySuffix, "preferredTransport": "JSONRPC",
		"capabilities":    object{"streaming": true, "pushNotifications": true},
		"securitySchemes": object{"bearer": object{"type": "http", "scheme": "bearer"}}, "security": []object{{"bearer": []string{}}},
		"defaultInputModes": modes, "defaultOutputModes": modes, "skills": skills,
	}), nil
}
