package generate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

const pythonTypesHead = `"""The parameters and results of the API's methods, and the data of events. ` + notice + `"""

from collections.abc import Mapping, Sequence
from typing import Any, Literal, TypeAlias

from ._typing import NotRequired, TypedDict

`

const pythonMethodsHead = `"""The API's methods. ` + notice + `"""

# mypy: disable-error-code="no-any-return"
from __future__ import annotations

from collections.abc import AsyncGenerator, Iterator
from typing import TYPE_CHECKING

from ._session import Answer, Session
from ._transport import finish, iterate
from ._typing import Unpack

if TYPE_CHECKING:
    from . import types as t


class Group:
    def __init__(self, session: Session) -> None:
        self._session = session
`

var (
	pythonScalars = map[string]string{
		"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None",
	}
	pythonConstants = map[string]string{"true": "True", "false": "False", "null": "None"}
	pythonKeywords  = strings.Fields(`and as assert async await break class continue def del elif else except finally
		for from global if import in is lambda nonlocal not or pass raise return try while with yield`)
)

// pythonModule has a TypedDict for each distinct object. Every path of an object is a name for it.
type pythonModule struct{ objects objects }

func pythonTypes(calls []call, events []event) (string, error) {
	var m pythonModule
	var results strings.Builder
	for _, c := range calls {
		m.define(c.params, c.paramsType(), true)
		if result := m.typeOf(c.result, c.resultPath(), false); !m.objects.paths[c.resultType()] {
			fmt.Fprintf(&results, "%s: TypeAlias = %s\n", c.resultType(), result)
		}
	}
	for _, e := range events {
		m.define(e.data, e.dataType(), false)
	}
	m.define(answerFields(calls), "_AnswerFields", true)

	var out strings.Builder
	for _, o := range m.objects.all {
		name := o.name()
		fmt.Fprintf(&out, "%s = TypedDict(%q, {\n%s})\n", name, name, o.fields)
		for _, alias := range o.names {
			if alias != name {
				fmt.Fprintf(&out, "%s: TypeAlias = %s\n", alias, name)
			}
		}
	}
	return pythonTypesHead + m.objects.resolve(out.String()+results.String(), (*object).name), m.objects.err
}

// answerFields has every field that an answer to a request of the inbox can have. Their values have no
// type, because Python's types cannot tell a request's kind, nor a wrong literal from a variable.
func answerFields(calls []call) *schema {
	all := &schema{}
	for _, c := range calls {
		if !c.action || !slices.Contains([]string{"acp", "agora", "deliberatic"}, c.group) {
			continue
		}
		for _, f := range c.params.fields {
			if all.field(f.name) == nil {
				all.fields = append(all.fields, field{name: f.name, schema: &schema{}})
			}
		}
	}
	return all
}

// typeOf defines the objects within a schema, and returns its type. An input may be any sequence or mapping.
func (m *pythonModule) typeOf(s *schema, name string, input bool) string {
	var parts []string
	if len(s.literals) > 0 {
		for _, literal := range s.literals {
			parts = append(parts, pythonLiteral(literal))
		}
		return "Literal[" + strings.Join(parts, ", ") + "]"
	}
	list, dict := "list", "dict"
	if input {
		list, dict = "Sequence", "Mapping"
	}
	for _, kind := range s.types {
		switch {
		case kind == "array":
			parts = append(parts, list+"["+m.typeOf(s.items, name+"Item", input)+"]")
		case kind == "object" && !s.record:
			parts = append(parts, dict+"[str, "+m.typeOf(s.values, name+"Value", input)+"]")
		case kind == "object":
			parts = append(parts, m.define(s, name, input))
		default:
			parts = append(parts, pythonScalars[kind])
		}
	}
	return cmp.Or(strings.Join(parts, " | "), "Any")
}

// define returns a reference to the object.
func (m *pythonModule) define(s *schema, name string, input bool) string {
	var lines strings.Builder
	for _, f := range s.fields {
		kind := m.typeOf(f.schema, name+"_"+pascal(f.name), input)
		if !f.required {
			kind = "NotRequired[" + kind + "]"
		}
		fmt.Fprintf(&lines, "    %q: %s,", f.name, kind)
		if f.schema.description != "" {
			lines.WriteString("  # " + f.schema.description)
		}
		lines.WriteString("\n")
	}
	return m.objects.add(name, lines.String())
}

// pythonLiteral uses single quotes for a string that needs no escape. Other JSON strings and numbers are valid Python.
func pythonLiteral(literal json.RawMessage) string {
	text := string(literal)
	if text[0] == '"' && !strings.ContainsAny(text, `'\`) {
		return "'" + text[1:len(text)-1] + "'"
	}
	return cmp.Or(pythonConstants[text], text)
}

func pythonMethods(calls []call) string {
	blocking := pythonClient(calls, "", "_blocking", pythonBlocking)
	return pythonMethodsHead + blocking + pythonClient(calls, "Async", "_concurrent", pythonAsync)
}

// pythonForm is what differs between a blocking method and an asynchronous one.
type pythonForm func(c call, result, request string) (keyword, returns, body string)

func pythonBlocking(c call, result, request string) (keyword, returns, body string) {
	if c.items != "" {
		return "def", "Iterator[" + result + "]", "iterate(" + request + ")"
	}
	return "def", result, "finish(" + request + ")"
}

func pythonAsync(c call, result, request string) (keyword, returns, body string) {
	if c.items != "" {
		return "def", "AsyncGenerator[" + result + ", None]", request
	}
	return "async def", result, "await " + request
}

// pythonClient is a class for each group of methods, and one with a property for each group.
func pythonClient(calls []call, prefix, session string, form pythonForm) string {
	var classes, properties strings.Builder
	for _, group := range byGroup(calls) {
		class := prefix + pascal(group[0].group) + "Methods"
		fmt.Fprintf(&classes, "\n\nclass %s(Group):", class)
		for _, c := range group {
			classes.WriteString(pythonMethod(c, form))
		}
		fmt.Fprintf(&properties, "\n    @property\n    def %s(self) -> %s:\n", group[0].group, class)
		fmt.Fprintf(&properties, "        return %s(self.%s)\n", class, session)
	}
	return fmt.Sprintf("%s\n\nclass %sMethods:\n    %s: Session\n%s", &classes, prefix, session, &properties)
}

func pythonMethod(c call, form pythonForm) string {
	name, result := c.verb, "t."+c.resultType()
	if slices.Contains(pythonKeywords, name) {
		name += "_"
	}
	if c.action {
		result = "Answer[" + result + "]"
	}
	keyword, returns, body := form(c, result, "self._session."+c.request()+", params)")
	signature := fmt.Sprintf("%s %s(self, /, **params: Unpack[t.%s]) -> %s", keyword, name, c.paramsType(), returns)
	return fmt.Sprintf("\n    %s:\n        \"\"%q\"\"\n        return %s\n", signature, c.summary, body)
}
