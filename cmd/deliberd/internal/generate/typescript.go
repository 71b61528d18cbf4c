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

var (
	identifier = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)
	asJSDoc    = strings.NewReplacer("*/", "* /", "Deprecated. ", "@deprecated ").Replace
)

func typescriptTypes(calls []call, events []event) string {
	var out strings.Builder
	fmt.Fprintf(&out, "// The parameters and results of the API's methods, and the data of events. %s\n\n", notice)
	for _, c := range calls {
		fmt.Fprintf(&out, "export type %s = %s;\n", c.paramsType(), typescriptType(c.params, true, ""))
		fmt.Fprintf(&out, "export type %s = %s;\n", c.resultType(), typescriptType(c.result, false, ""))
	}
	return out.String() + typescriptEvents(events)
}

func typescriptEvents(events []event) string {
	var out, byType strings.Builder
	for _, e := range events {
		fmt.Fprintf(&out, "export type %s = %s;\n", e.dataType(), typescriptType(e.data, false, ""))
		fmt.Fprintf(&byType, "  %q: %s;\n", e.name, e.dataType())
	}
	for _, machine := range untypedMachines() {
		fmt.Fprintf(&byType, "  [type: `%s.${string}`]: unknown;\n", machine)
	}
	fmt.Fprintf(&out, "/** The data of the machines' events, by the event's type. */\n")
	fmt.Fprintf(&out, "export interface EventData {\n%s}\n", &byType)
	return out.String()
}

// typescriptType writes a schema inline. An input may be a read-only array, or any object.
func typescriptType(s *schema, input bool, indent string) string {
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
			kind = "ReadonlyArray<" + typescriptType(s.items, input, indent) + ">"
		case kind == "array":
			kind = "Array<" + typescriptType(s.items, input, indent) + ">"
		case kind == "object":
			kind = typescriptObject(s, input, indent)
		case kind == "integer":
			kind = "number"
		}
		parts = append(parts, kind)
	}
	return cmp.Or(strings.Join(parts, " | "), "unknown")
}

func typescriptObject(s *schema, input bool, indent string) string {
	if len(s.fields) == 0 {
		return typescriptMap(s, input, indent)
	}
	var out strings.Builder
	inner := indent + "  "
	for _, f := range s.fields {
		name := f.name
		if !identifier.MatchString(name) {
			name = strconv.Quote(name)
		}
		if !f.required {
			name += "?"
		}
		out.WriteString(typescriptComment(f.schema.description, inner))
		fmt.Fprintf(&out, "%s%s: %s;\n", inner, name, typescriptType(f.schema, input, inner))
	}
	return "{\n" + out.String() + indent + "}"
}

func typescriptMap(s *schema, input bool, indent string) string {
	if s.record || s.closed {
		return "Record<string, never>"
	}
	values := typescriptType(s.values, input, indent)
	if input && values == "unknown" {
		return "object"
	}
	return "Record<string, " + values + ">"
}

func typescriptComment(text, indent string) string {
	if text == "" {
		return ""
	}
	return indent + "/** " + asJSDoc(text) + " */\n"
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
