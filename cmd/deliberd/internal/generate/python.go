package generate

import (
	"cmp"
	"encoding/json"
	"errors"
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

// pythonModule writes a TypedDict for each object, named by its path.
type pythonModule struct {
	text    strings.Builder
	defined map[string]bool
	err     error
}

func pythonTypes(calls []call, events []event) (string, error) {
	m := &pythonModule{defined: map[string]bool{}}
	m.text.WriteString(pythonTypesHead)
	for _, c := range calls {
		m.define(c.params, c.paramsType(), true)
		name := c.resultType()
		if !slices.Equal(c.result.types, []string{"object"}) {
			name += "_" // the plain name is the alias's
		}
		if result := m.typeOf(c.result, name, false); result != c.resultType() {
			fmt.Fprintf(&m.text, "%s: TypeAlias = %s\n", c.resultType(), result)
		}
	}
	for _, e := range events {
		m.define(e.data, e.dataType(), false)
	}
	m.define(answerFields(calls), "_AnswerFields", true)
	return m.text.String(), m.err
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
			m.define(s, name, input)
			parts = append(parts, name)
		default:
			parts = append(parts, pythonScalars[kind])
		}
	}
	return cmp.Or(strings.Join(parts, " | "), "Any")
}

func (m *pythonModule) define(s *schema, name string, input bool) {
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
	if m.defined[name] {
		m.err = errors.Join(m.err, fmt.Errorf("two types are named %s; rename one of their methods or fields", name))
	}
	m.defined[name] = true
	fmt.Fprintf(&m.text, "%s = TypedDict(%q, {\n%s})\n", name, name, &lines)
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
