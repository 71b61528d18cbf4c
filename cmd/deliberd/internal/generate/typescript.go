package generate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const typescriptMethodsHead = `// The API's methods. ` + notice + `
import type { Answer, CallOptions, Session } from "./session.js";
import type * as t from "./types.js";

export class Methods {
  constructor(protected readonly session: Session) {}
`

var identifier = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// typescriptModule writes an object inline if it is used once. Any other has one definition, which is exported only
// if it is the type of a method or an event.
type typescriptModule struct {
	objects objects
	exports []typescriptExport
}

type typescriptExport struct{ name, definition string }

func typescriptTypes(calls []call, events []event) (string, error) {
	var m typescriptModule
	for _, c := range calls {
		m.export(c.paramsType(), m.typeOf(c.params, c.paramsType(), true))
		m.export(c.resultType(), m.typeOf(c.result, c.resultPath(), false))
	}
	for _, e := range events {
		m.export(e.dataType(), m.typeOf(e.data, e.dataType(), false))
	}
	const head = "// The parameters and results of the API's methods, and the data of events. " + notice + "\n\n"
	return head + m.definitions() + typescriptEventData(events), m.objects.err
}

func (m *typescriptModule) export(name, definition string) {
	m.exports = append(m.exports, typescriptExport{name, definition})
}

func (m *typescriptModule) definitions() string {
	var roots, out strings.Builder
	for _, e := range m.exports {
		roots.WriteString(e.definition)
	}
	references := m.objects.references(roots.String())
	var use func(*object) string
	literal := func(o *object) string {
		return "{" + strings.ReplaceAll(m.objects.resolve(o.fields, use), "\n", "\n  ") + "\n}"
	}
	use = func(o *object) string {
		if references[o] == 1 {
			return literal(o)
		}
		return o.name()
	}
	defined := map[*object]bool{}
	for _, e := range m.exports {
		fmt.Fprintf(&out, "export type %s = %s;\n", e.name, m.objects.resolve(e.definition, func(o *object) string {
			if o.name() != e.name {
				return use(o)
			}
			defined[o] = true
			return literal(o)
		}))
	}
	for _, o := range m.objects.all {
		if references[o] > 1 && !defined[o] {
			fmt.Fprintf(&out, "type %s = %s;\n", o.name(), literal(o))
		}
	}
	return out.String()
}

func typescriptEventData(events []event) string {
	var byType strings.Builder
	for _, e := range events {
		fmt.Fprintf(&byType, "  %q: %s;\n", e.name, e.dataType())
	}
	for _, machine := range untypedMachines() {
		fmt.Fprintf(&byType, "  [type: `%s.${string}`]: unknown;\n", machine)
	}
	const comment = "/** The data of the machines' events, by the event's type. */\n"
	return comment + "export interface EventData {\n" + byType.String() + "}\n"
}

// typeOf defines the objects within a schema, and returns its type. An input may be a read-only array, or any object.
func (m *typescriptModule) typeOf(s *schema, path string, input bool) string {
	var parts []string
	if len(s.literals) > 0 {
		for _, literal := range s.literals {
			parts = append(parts, string(literal))
		}
		return strings.Join(parts, " | ")
	}
	for _, kind := range s.types {
		switch {
		case kind == "array" && input:
			kind = "ReadonlyArray<" + m.typeOf(s.items, path+"Item", input) + ">"
		case kind == "array":
			kind = "Array<" + m.typeOf(s.items, path+"Item", input) + ">"
		case kind == "object" && len(s.fields) == 0:
			kind = m.mapOf(s, path, input)
		case kind == "object":
			kind = m.define(s, path, input)
		case kind == "integer":
			kind = "number"
		}
		parts = append(parts, kind)
	}
	return cmp.Or(strings.Join(parts, " | "), "unknown")
}

// define returns a reference to the object. Each line of its fields follows a line break, and is not yet indented.
func (m *typescriptModule) define(s *schema, path string, input bool) string {
	var fields strings.Builder
	for _, f := range s.fields {
		name := f.name
		if !identifier.MatchString(name) {
			name = strconv.Quote(name)
		}
		if !f.required {
			name += "?"
		}
		kind := m.typeOf(f.schema, path+"_"+pascal(f.name), input)
		fmt.Fprintf(&fields, "\n%s%s: %s;", typescriptComment(f.schema.description, ""), name, kind)
	}
	return m.objects.add(path, fields.String())
}

func (m *typescriptModule) mapOf(s *schema, path string, input bool) string {
	if s.record || s.closed {
		return "Record<string, never>"
	}
	values := m.typeOf(s.values, path+"Value", input)
	if input && values == "unknown" {
		return "object"
	}
	return "Record<string, " + values + ">"
}

func typescriptComment(text, indent string) string {
	if text == "" {
		return ""
	}
	return indent + "/** " + strings.ReplaceAll(text, "*/", "* /") + " */\n"
}

func typescriptMethods(calls []call) string {
	var out strings.Builder
	out.WriteString(typescriptMethodsHead)
	for _, group := range byGroup(calls) {
		fmt.Fprintf(&out, "\n  readonly %s = {\n", group[0].group)
		for _, c := range group {
			out.WriteString(typescriptComment(c.summary, "    ") + "    " + typescriptMethod(c) + ",\n")
		}
		out.WriteString("  };\n")
	}
	return out.String() + "}\n"
}

func typescriptMethod(c call) string {
	first, rest, _ := strings.Cut(c.verb, "_")
	params := "params: t." + c.paramsType()
	if !slices.ContainsFunc(c.params.fields, func(f field) bool { return f.required }) {
		params += " = {}"
	}
	result := "Promise<t." + c.resultType() + ">"
	switch {
	case c.items != "":
		result = "AsyncGenerator<t." + c.resultType() + ">"
	case c.action:
		result = "Promise<Answer<t." + c.resultType() + ">>"
	}
	const format = "%s: (%s, options?: CallOptions): %s => this.session.%s, params, options)"
	return fmt.Sprintf(format, first+pascal(rest), params, result, c.request())
}
