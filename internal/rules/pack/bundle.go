package pack

import (
	"encoding/json"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// coreIDs begins the $id of every core schema, of any version.
const coreIDs = "https://coalitionkit.dev/schemas/"

// bundler inlines the references of extension schemas. They can reach the pack's own files
// and the core schemas, and nothing else.
type bundler struct {
	*loader
	opened map[string]*document // by path or core id; nil: it has been reported
	inside []target             // the references being followed
	size   int
	failed bool
}

type target struct {
	*document
	at pointer
}

func (l *loader) schemas(files map[string]string) {
	b := &bundler{loader: l, opened: map[string]*document{}}
	l.pack.Schemas = map[string]json.RawMessage{}
	for _, name := range sortedKeys(files) {
		at := pointer("/schemas").key(name)
		if !slices.Contains(schemaKinds, name) {
			l.top.report(RuleSchemaOverride, at, "a pack cannot change a protocol schema; it can extend: %s", strings.Join(schemaKinds, ", "))
			continue
		}
		l.pack.Schemas[name] = json.RawMessage("{}") // for a broken schema, so that each ext is not reported too
		if d := b.schema(l.top, at, files[name]); d != nil {
			b.size, b.failed = 0, false
			if tree := b.follow(target{d, ""}); !b.failed {
				l.pack.Schemas[name], l.origins[at] = toJSON(tree), d.report
			}
		}
	}
}

// schema opens a file of the pack or a core schema, once.
func (b *bundler) schema(from *document, at pointer, name string) *document {
	if d := b.opened[name]; d != nil {
		return d
	}
	var d *document
	if core, ok := coreSchema(name); ok {
		d = b.newDocument(name)
		d.parseJSON(string(core))
	} else if d = b.open(from, at, name, (*document).parseJSON); d != nil {
		top, _ := d.value.(map[string]any)
		if id, _ := top["$id"].(string); strings.HasPrefix(id, coreIDs) {
			d.report(RuleSchemaOverride, "/$id", "is the id of a core schema; a pack can only extend those")
		}
		if draft, set := top["$schema"].(string); set && !strings.Contains(draft, "://json-schema.org/") {
			d.report(RuleSchema, "/$schema", "must be https://json-schema.org/draft/2020-12/schema")
		}
	}
	b.opened[name] = d
	return d
}

func coreSchema(id string) ([]byte, bool) {
	name, core := strings.CutPrefix(id, coalition.SchemaBase)
	if name, isJSON := strings.CutSuffix(name, ".json"); core && isJSON {
		return coalition.Schema(name)
	}
	return nil, false
}

func (b *bundler) fail(from target, format string, args ...any) any {
	b.failed = true
	from.report(RuleSchema, from.at, format, args...)
	return true
}

func (b *bundler) follow(t target) any {
	b.inside = append(b.inside, t)
	defer func() { b.inside = b.inside[:len(b.inside)-1] }()
	return b.inline(t.lookup(), t)
}

func (b *bundler) inline(value any, here target) any {
	s, ok := value.(map[string]any)
	if b.size++; b.size > maxSubschemas {
		return b.fail(b.inside[0], "has more than %d subschemas with its references inlined", maxSubschemas)
	}
	if !ok {
		return value
	}
	out := mapSubschemas(s, here.at, func(sub any, at pointer) any { return b.inline(sub, target{here.document, at}) })
	for _, key := range linkKeywords {
		delete(out, key)
	}
	if s["$dynamicRef"] != nil || s["$recursiveRef"] != nil {
		return b.fail(here, "dynamic references are not supported; use $ref")
	}
	if ref, set := s["$ref"]; set {
		return combine(out, b.resolve(ref, target{here.document, here.at.key("$ref")}))
	}
	return out
}

// annotations are keywords that can stand beside any others without changing what they mean.
var annotations = []string{"$comment", "default", "deprecated", "description", "examples", "title", "x-private"}

// combine joins a schema and the one that it refers to, flat where that means the same.
func combine(s map[string]any, referred any) any {
	other, flat := referred.(map[string]any)
	if flat && !slices.ContainsFunc(sortedKeys(s), func(key string) bool { return !slices.Contains(annotations, key) }) {
		for key, value := range s { // order: each its own entry
			if key != "x-private" || other[key] != true {
				other[key] = value
			}
		}
		return other
	}
	if other["x-private"] == true { // forms look for it on the property itself
		s["x-private"] = true
	}
	all, _ := s["allOf"].([]any)
	s["allOf"] = append(all, referred)
	return s
}

func (b *bundler) resolve(value any, from target) any {
	ref, ok := value.(string)
	if !ok {
		return b.fail(from, "must be a string")
	}
	name, fragment, _ := strings.Cut(ref, "#")
	to := target{from.document, pointer(percentDecoded(fragment))}
	if name != "" {
		if to.document = b.file(percentDecoded(name), from); to.document == nil {
			b.failed = true
			return true
		}
	}
	if fragment != "" && fragment[0] != '/' {
		to.at, ok = to.anchor(fragment)
	}
	switch {
	case !ok || to.lookup() == nil:
		return b.fail(from, "%.200q refers to nothing", ref)
	case slices.Contains(b.inside, to):
		return b.fail(from, "%.200q is a cyclic reference", ref)
	}
	return b.follow(to)
}

// file opens the schema that a reference names, relative to the file that has it.
func (b *bundler) file(name string, from target) *document {
	top, _ := from.value.(map[string]any)
	id, _ := top["$id"].(string)
	base, _ := path.Split(id)
	if _, core := coreSchema(name); core {
		return b.schema(from.document, from.at, name)
	}
	if base != "" && !strings.HasPrefix(base, coreIDs) {
		name = strings.TrimPrefix(name, base) // a sibling by its absolute id
	}
	if strings.Contains(name, "://") {
		b.fail(from, "%.200q is neither a file of the pack nor a core schema", name)
		return nil
	}
	if !strings.HasPrefix(name, "/") {
		name = path.Join(path.Dir(from.file), name)
	}
	if _, exists := b.files[name]; !exists && badPath(name) == "" {
		b.fail(from, "the pack has no file %.200q", name)
		return nil
	}
	return b.schema(from.document, from.at, name)
}

var percentEscape = lazyregexp.New(`%[0-9A-Fa-f]{2}`)

func percentDecoded(text string) string {
	return percentEscape.ReplaceAllStringFunc(text, func(escape string) string {
		c, _ := strconv.ParseUint(escape[1:], 16, 8)
		return string([]byte{byte(c)})
	})
}

func (d *document) anchor(name string) (pointer, bool) {
	var found []pointer
	for at := range d.lines { // order: sorted below
		if strings.HasSuffix(string(at), "/$anchor") && (target{d, at}).lookup() == name {
			found = append(found, at.parent())
		}
	}
	if len(found) == 0 {
		return "", false
	}
	return slices.Min(found), true
}

// lookup is the value at the target; nil if there is none.
func (t target) lookup() any {
	value := t.value
	for _, token := range strings.Split(string(t.at), "/")[1:] {
		object, _ := value.(map[string]any)
		list, _ := value.([]any)
		value = object[unescapeToken.Replace(token)]
		if i, err := strconv.Atoi(token); err == nil && i >= 0 && i < len(list) {
			value = list[i]
		}
	}
	return value
}
