package main

import (
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/machine"
)

const (
	hostileText = "HOSTILE\x1b[2A\r\u009b2K\u202e\u200b\U000e0041\n\nforged  line\nforged"
	unseen      = "\x1b\r\u009b\u202e\u200b\U000e0041"
)

// freeText matches the fields in which users write what they like.
var freeText = regexp.MustCompile(`(?i)(text|reason|note|title|question|name|description|message|goal|reference|declined|document|source)$`)

// hostileValue is a value of a schema with every field present, and hostileText in all free text and free JSON.
func hostileValue(of any, field string) any {
	schema, _ := of.(map[string]any) // true has no keywords
	for _, keyword := range []string{"anyOf", "oneOf"} {
		if branches, ok := schema[keyword].([]any); ok && schema["type"] == nil {
			return hostileValue(branches[0], field)
		}
	}
	kind := schema["type"]
	if kinds, ok := kind.([]any); ok {
		kind = kinds[0]
	}
	properties, _ := schema["properties"].(map[string]any)
	values, _ := schema["enum"].([]any)
	switch {
	case field == "value": // of a quorum
		return 1
	case len(values) > 0:
		return values[0]
	case properties != nil:
		object := map[string]any{}
		for name, property := range properties {
			object[name] = hostileValue(property, name)
		}
		return object
	case kind == "array":
		return []any{hostileValue(schema["items"], field)}
	case kind == "object" && schema["additionalProperties"] != nil:
		return map[string]any{"ada": hostileValue(schema["additionalProperties"], field)}
	case kind == "object", kind == nil:
		return map[string]any{hostileText: hostileText}
	case kind == "boolean":
		return false
	case kind != "string":
		return 1
	case freeText.MatchString(field):
		return hostileText
	case schema["format"] == "date-time", strings.HasSuffix(field, "_at"):
		return "2030-01-01T00:00:00.000Z"
	}
	return "1"
}

// readingCommands lists the first example of each command that prints a query's response.
func readingCommands(c *cobra.Command) (examples [][]string) {
	if m, ok := cli.Declared[c.Annotations[cli.MethodNote]]; ok && !m.Action && c.Flags().Lookup("stale") != nil {
		line, _, _ := strings.Cut(c.Example, "\n")
		line, _, _ = strings.Cut(line, " --as")
		examples = append(examples, strings.Fields(line)[1:])
	}
	for _, child := range c.Commands() {
		examples = append(examples, readingCommands(child)...)
	}
	return examples
}

func TestNoCommandLetsAUsersTextForgeALineOrHideACharacter(t *testing.T) {
	s := newStage(t)
	for _, q := range s.b.Reads {
		var schema any
		if err := json.Unmarshal(q.Result, &schema); err != nil {
			t.Fatal(err)
		}
		s.answers[q.Name] = hostileValue(schema, "")
	}
	// A whole document, which these print last, keeps its lines, and in a pipe its exact text.
	s.answers["deliberatic.constitution"].(map[string]any)["constitution"] = nil
	s.answers["bounce.get"].(map[string]any)["document"] = "a document"
	s.b.Ask("ada", machine.Ask{Kind: "deliberatic.position", Title: hostileText, Context: map[string]any{"task": hostileText}})
	var shown []string
	for _, args := range append(readingCommands((&app{&cli.App{}}).root()), []string{"inbox"}, []string{"call", "acp.get", `{"proposal_id":"` + r1 + `"}`}) {
		name := strings.Join(args[:min(len(args), 2)], " ")
		_, out, errs := s.run(args...)
		_, asJSON, _ := s.run(append(args, "--json")...)
		if all := out + errs + asJSON; strings.ContainsAny(all, unseen) || strings.Contains(all, "\nforged") {
			t.Errorf("%s prints %q", name, out+errs)
		}
		if strings.Contains(out, "HOSTILE") {
			shown = append(shown, name)
		}
	}
	for _, name := range []string{"acp get", "agora get", "round show", "agent show", "inbox", "call acp.get"} {
		if !slices.Contains(shown, name) {
			t.Errorf("the text did not reach %s", name)
		}
	}
	s.answers["bounce.get"].(map[string]any)["document"] = "a\u200db"
	if out := s.ok("bounce", "get", r1, "--text"); !strings.HasSuffix(out, "a\u200db\n") {
		t.Errorf("a piped document has changed: %q", out)
	}
	var got struct{ Payload any }
	if s.json(&got, "acp", "get", r1); !reflect.DeepEqual(got.Payload, map[string]any{hostileText: hostileText}) {
		t.Errorf("--json has changed the payload to %q", got.Payload)
	}
}
