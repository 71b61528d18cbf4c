package catalog

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

var a2uiSchemas = flag.String("a2ui", "", "the directory of A2UI's JSON Schemas; .ci/run gives that of the npm package")

// catalogSchema is what A2UI's schemas refer to as catalog.json. Ids, children and bindings have A2UI's own types.
func catalogSchema() map[string]any {
	type object = map[string]any
	common := func(name string) object { return object{"$ref": "common_types.json#/$defs/" + name} }
	var components []any
	for _, name := range Core().Names() {
		c, _ := Core().Component(name)
		props, required := object{"id": common("ComponentId"), "component": object{"const": name}}, []any{"id", "component"}
		for _, p := range c.Props {
			props[p.Name] = true
			if own, ok := map[Type]string{Child: "ComponentId", Children: "ChildList", Binding: "DataBinding", String: "DynamicString", Boolean: "DynamicBoolean"}[p.Type]; ok {
				props[p.Name] = common(own)
			}
			if p.Required {
				required = append(required, p.Name)
			}
		}
		if name == "Button" {
			props["action"] = common("Action")
		}
		components = append(components, object{"properties": props, "required": required, "additionalProperties": false})
	}
	return object{"$defs": object{"anyComponent": object{"oneOf": components}, "theme": false, "anyFunction": false}}
}

func TestMessagesPassA2UIsOwnSchemas(t *testing.T) {
	t.Parallel()
	if *a2uiSchemas == "" {
		t.Skip("needs -a2ui")
	}
	const base = "https://a2ui.org/specification/v0_9/"
	must := func(value any, err error) any {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
	parse := func(text any) any { return must(jsonschema.UnmarshalJSON(bytes.NewReader(text.([]byte)))) }
	compiler := jsonschema.NewCompiler()
	must(nil, compiler.AddResource(base+"catalog.json", catalogSchema()))
	for _, name := range []string{"server_to_client.json", "common_types.json"} {
		must(nil, compiler.AddResource(base+name, parse(must(os.ReadFile(filepath.Join(*a2uiSchemas, name))))))
	}
	schema := must(compiler.Compile(base + "server_to_client.json")).(*jsonschema.Schema)

	question := Surface{Components: json.RawMessage(`[{"id":"root","component":"Column","children":["a","b"]},{"id":"a","component":"TextField","label":"City","value":{"path":"/answer"}},
		{"id":"b","component":"Button","label":"Send","action":{"event":{"name":"room.brief","context":{"value":{"path":"/answer"}}}}}]`)}
	for _, s := range []Surface{Fallback([]Field{{"Goal", "A fair"}}), question, sample} {
		for _, m := range s.Messages("main") {
			must(nil, schema.Validate(parse(must(json.Marshal(m)))))
		}
	}
	for _, composed := range parse(must(os.ReadFile("../../service/surface/testdata/messages.json"))).([]any) {
		must(nil, schema.Validate(composed))
	}
	wrong := Surface{Components: json.RawMessage(`[{"id":"root","component":"Column","children":"a"}]`)}.Messages("main")[1]
	if schema.Validate(parse(must(json.Marshal(wrong)))) == nil {
		t.Error("the schemas accept anything")
	}
}

func FuzzTheFallbackIsAlwaysValid(f *testing.F) {
	for _, text := range []string{"<b>", "<<b", "< /", "&amp;", "&&lt;#1;", "&a&b;;", "<\v!", "\xff<a"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		s := Fallback([]Field{{text, text}})
		if problems := Core().Validate(s.Components, s.Data); problems != nil && len(text) < 1<<16 {
			t.Errorf("%q: %v", text, problems)
		}
		if !strings.ContainsAny(text, "<&") && Plain(text) != text {
			t.Errorf("%q became %q", text, Plain(text))
		}
	})
}

func TestASurfaceWithoutDataSendsAnEmptyDataModel(t *testing.T) {
	t.Parallel()
	got, err := json.Marshal(Surface{Components: sample.Components}.Messages("s")[2])
	if string(got) != `{"version":"v0.9","updateDataModel":{"surfaceId":"s","path":"/","value":{}}}` {
		t.Errorf("%s, %v", got, err)
	}
}
