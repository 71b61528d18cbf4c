package conformance

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/catalog"
)

// A host's own surfaces use a few components. So the proxy between the host and the
// surface under test adds one small surface to the feed for each component of the catalog.

const probeRef = "01ARZ3NDEKTSV4RRFFQ69G5FAV"

// undrawn are props that name a file, a style or an action, and that a surface need not show.
var undrawn = []string{"action", "align", "anchor", "earcon", "format", "glyph", "icon", "placeholder", "poster", "src", "submit_event", "template", "waveform"}

// probe shows a component with a marker in each prop that can hold text. ok is false if there is none.
func probe(c catalog.Component, marker string) (s catalog.Surface, ok bool) {
	root, data := obj{"id": catalog.Root, "component": c.Name}, obj{"text": marker, "list": []obj{{"label": marker}}, "object": obj{"label": marker}}
	tree := []obj{root}
	for _, p := range c.Props {
		path := map[catalog.Type]string{catalog.String: "/text", catalog.Any: "/text", catalog.Ident: "/text", catalog.Binding: "/list", catalog.Array: "/list", catalog.Object: "/object"}[p.Type]
		switch {
		case p.Type == catalog.Child || p.Type == catalog.Children:
			tree, ok = append(tree, obj{"id": p.Name, "component": "Text", "text": obj{"path": "/text"}}), true
			if root[p.Name] = p.Name; p.Type == catalog.Children {
				root[p.Name] = []string{p.Name}
			}
		case path != "" && (p.Required || !slices.Contains(undrawn, p.Name)):
			root[p.Name], ok = obj{"path": path}, ok || !slices.Contains(undrawn, p.Name)
		case p.Required:
			root[p.Name] = sample(p)
		}
	}
	return catalog.Surface{Components: canon.MustMarshal(tree), Data: canon.MustMarshal(data)}, ok
}

func sample(p catalog.Prop) any {
	switch p.Type {
	case catalog.Enum:
		return append(slices.Clip(p.Values), "default")[0]
	case catalog.Datetime:
		return later(time.Hour)
	case catalog.Boolean:
		return true
	case catalog.Subject:
		return obj{"kind": "plan", "id": probeRef, "revision": 1}
	case catalog.Scope:
		return obj{"audience": "coalition"}
	}
	return obj{"value": 1, "event_ref": probeRef}
}

func activity(id string, messages []catalog.Message) []byte {
	return fmt.Appendf(nil, "data: %s\n\n", canon.MustMarshal(obj{
		"type": "ACTIVITY_SNAPSHOT", "messageId": "a2ui:" + id, "activityType": "a2ui-surface", "replace": true, "content": obj{"messages": messages},
	}))
}

// probes are the frames that the proxy adds, and the markers in them by component.
type probes struct {
	created, updated []byte
	first, second    map[string]string
}

// newProbes ends the created surfaces with a Text that says last.
func newProbes(nonce, last string) probes {
	p := probes{first: map[string]string{}, second: map[string]string{}}
	for i, name := range catalog.Core().Names() {
		c, _ := catalog.Core().Component(name)
		id, first, second := "probe-"+name, fmt.Sprintf("a%03d%s", i, nonce), fmt.Sprintf("b%03d%s", i, nonce)
		s, marked := probe(c, first)
		p.created = append(p.created, activity(id, s.Messages(id))...)
		if s, _ = probe(c, second); marked {
			p.first[name], p.second[name] = first, second
			p.updated = append(p.updated, activity(id, s.Messages(id)[2:])...)
		}
	}
	text, _ := catalog.Core().Component("Text")
	s, _ := probe(text, last)
	p.created = append(p.created, activity("probe-last", s.Messages("probe-last"))...)
	return p
}

// transcript collects text from several writers, up to maxRecorded bytes.
type transcript struct {
	mu   sync.Mutex
	text []byte
}

func (t *transcript) Write(text []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.text) > maxRecorded {
		return 0, io.ErrShortWrite
	}
	t.text = append(t.text, text...)
	return len(text), nil
}

func (t *transcript) has(text string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return bytes.Contains(t.text, []byte(text))
}

// tap is a response on its way to the surface. It records the host's lines, checks the host's
// trees, and adds the probes: after a snapshot, and before the first frame with the trigger.
type tap struct {
	io.Closer
	run     *surfaceRun
	lines   *bufio.Reader
	trees   surfaces
	updated bool
	out     bytes.Buffer
}

func (t *tap) Read(b []byte) (int, error) {
	if t.out.Len() > 0 {
		return t.out.Read(b)
	}
	line, err := t.lines.ReadBytes('\n')
	if len(line) == 0 {
		return 0, err
	}
	_, _ = t.run.traffic.Write(line) // the host's lines are bounded by the reader below
	var f frame
	_ = json.Unmarshal(bytes.TrimPrefix(line, []byte("data:")), &f) // other lines pass as they are
	if s, changed := t.trees.apply(f); changed {
		for _, problem := range catalog.Core().Validate(s.Components, s.Data) {
			t.run.invalid.CompareAndSwap(nil, &problem)
		}
	}
	if !t.updated && f.Type == "STATE_DELTA" && bytes.Contains(line, []byte(t.run.word("update"))) {
		t.updated = true
		t.out.Write(t.run.probes.updated)
	}
	if t.out.Write(line); f.Type == "STATE_SNAPSHOT" {
		t.out.WriteByte('\n')
		t.out.Write(t.run.probes.created)
	}
	return t.out.Read(b)
}
