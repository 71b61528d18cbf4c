package input

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

const correctYAML = "correct the YAML at that position"

// YAML decodes one document into v, over what v holds. Unknown keys are errors.
// Fields of integer, float, bool and [time.Duration] type follow this package's
// rules, so 010 is ten and 2d is a duration; a float takes a percentage.
// A null keeps what such a field holds, and is an error inside a list or a map.
func (f File) YAML(v any) error {
	root, err := f.YAMLNode()
	if err != nil || root == nil {
		return err
	}
	return f.DecodeYAML(root, v)
}

// DecodeYAML is [File.YAML] for a caller that already has the result of [File.YAMLNode]. It may change root.
func (f File) DecodeYAML(root *yaml.Node, v any) error {
	if err := (&yamlWalk{f, map[yamlVisit]bool{}}).value(&root, reflect.TypeOf(v), "the document", false); err != nil {
		return err
	}
	if err := root.Decode(v); err != nil {
		if e := (*Error)(nil); errors.As(err, &e) {
			return e
		}
		line, problem := yamlProblem(err)
		e := f.onLine(line, problem)
		e.Err = err
		return e
	}
	return nil
}

// YAMLNode parses one document and returns its top value; nil if there is none.
func (f File) YAMLNode() (*yaml.Node, error) {
	root, second, err := parseYAML(f.Text)
	switch {
	case err != nil:
		return nil, f.yamlSyntax(err)
	case second != nil:
		return nil, f.AtNode(second, "remove the second document and its ---", "the file holds more than one document")
	}
	return root, nil
}

// AtNode is an error at a value of a YAML document.
func (f File) AtNode(n *yaml.Node, fix, cause string) *Error {
	return &Error{Name: f.Name, Line: n.Line, Column: n.Column, Cause: cause, Fix: fix}
}

// parseYAML returns the first two documents that are not empty.
func parseYAML(text []byte) (first, second *yaml.Node, err error) {
	for dec := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var doc yaml.Node
		switch err := dec.Decode(&doc); {
		case errors.Is(err, io.EOF):
			return first, nil, nil
		case err != nil:
			return nil, nil, err
		case len(doc.Content) == 0 || doc.Content[0].Tag == "!!null":
		case first != nil:
			return first, &doc, nil
		default:
			first = doc.Content[0]
		}
	}
}

var yamlMessage = lazyregexp.New(`^(?:yaml: )?(?:unmarshal errors:\s*)?(?:line (\d+): )?(.*)`)

func yamlProblem(err error) (line int, problem string) {
	m := yamlMessage.FindStringSubmatch(err.Error())
	line, _ = strconv.Atoi(m[1]) // 0 without a line
	return line, m[2]
}

// yamlMistakes are the usual causes of the parser's errors. The group of a pattern
// is the position in the line.
var yamlMistakes = []struct {
	problem string
	pattern *lazyregexp.Regexp
	cause   string
}{
	{"", lazyregexp.New(`^ *(\t)`), "a tab in the indentation; indent with spaces"},
	{"", lazyregexp.New("^(```)"), "remove the code fence around the YAML"},
	{"unknown anchor", lazyregexp.New(`(?:^|[\s\[{,])(\*)`), "a name that begins with * needs quotes"},
	{"alphabetic or numeric", lazyregexp.New(`(?:^|[\s\[{,])(\*)`), "a name that begins with * needs quotes"},
	{"cannot start any token", lazyregexp.New("(?:^|[\\s\\[{,])([@%`])"), "a value that begins with @, % or ` needs quotes"},
	{"mapping values", lazyregexp.New(`: .*?(:)(?: |$)`), "a value that contains a colon and a space needs quotes"},
	{"mapping values", lazyregexp.New(`(\S)`), "this key is indented too far, or the line before it lacks a colon and a space"},
	{"escape", lazyregexp.New(`(\\)`), "a backslash in double quotes begins an escape; use single quotes"},
	{"hexdecimal", lazyregexp.New(`(\\)`), "a backslash in double quotes begins an escape; use single quotes"},
	{"end of stream", lazyregexp.New(`(["'])`), "this quote is not closed"},
	{"expected ',' or", lazyregexp.New(`([\[{])`), "this bracket is not closed, or an item in it needs quotes"},
	{"expected key", lazyregexp.New(`: +("[^"]*"|'[^']*') *[^ #]`), "text follows the closing quote; quote the whole value"},
	{"expected key", lazyregexp.New(`(\S)`), "the indentation does not match the lines above"},
	{"expected '-'", lazyregexp.New(`(\S)`), "the indentation does not match the list above"},
	{"expected ':'", lazyregexp.New(`(\S)`), "a key needs a colon and a space after it"},
}

var keyWithHardSpace = lazyregexp.New(`(?m)^[ -]*(?:[\w.-]+:)?\x{a0}`)

// yamlSyntax locates a syntax error. The parser reports no column, and often no line
// or that of the enclosing block, so this looks for the first line that causes it.
func (f File) yamlSyntax(err error) *Error {
	_, problem := yamlProblem(err)
	lines := bytes.SplitAfter(f.Text, []byte("\n"))
	low, high := 1, len(lines)
	for low < high {
		mid := (low + high) / 2
		same := false
		if _, _, err := parseYAML(bytes.Join(lines[:mid], nil)); err != nil {
			_, other := yamlProblem(err)
			same = other == problem
		}
		if same {
			high = mid
		} else {
			low = mid + 1
		}
	}
	e := f.onLine(low, "not valid YAML: "+problem)
	e.Err = err
	if at := keyWithHardSpace.FindIndex(bytes.Join(lines[:low], nil)); at != nil { // the parser fails only at a later line
		return f.At(at[1]-len("\u00a0"), correctYAML, "not valid YAML: a non-breaking space; use a plain one")
	}
	line := strings.TrimRight(string(lines[low-1]), "\n")
	for _, m := range yamlMistakes {
		if at := m.pattern.FindStringSubmatchIndex(line); at != nil && strings.Contains(problem, m.problem) {
			e.Column, e.Cause = len([]rune(line[:at[2]]))+1, "not valid YAML: "+m.cause
			break
		}
	}
	return e
}

// onLine is an error at the first character of a line that is not indentation.
func (f File) onLine(line int, cause string) *Error {
	e := &Error{Name: f.Name, Cause: cause, Fix: correctYAML}
	if lines := bytes.Split(f.Text, []byte("\n")); line > 0 && line <= len(lines) {
		e.Line, e.Column = line, len(lines[line-1])-len(bytes.TrimLeft(lines[line-1], " "))+1
	}
	return e
}
