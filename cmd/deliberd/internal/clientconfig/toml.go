package clientconfig

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var bareKey = lazyregexp.New(`^[A-Za-z0-9_-]+$`)

type tomlFormat struct{}

func (tomlFormat) decode(text string) (values map[string]any, err error) {
	err = toml.Unmarshal([]byte(text), &values)
	if located, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, column := located.Position()
		err = fmt.Errorf("line %d, column %d: %s", line, column, strings.TrimPrefix(err.Error(), "toml: "))
	}
	return values, err
}

func (t tomlFormat) add(text string, keys []string, list []any, item any) (string, error) {
	return t.set(text, keys, append(slices.Clone(list), item))
}

// set replaces a value, or adds it after the last line of its table, or starts that table at the end.
func (tomlFormat) set(text string, keys []string, value any) (string, error) {
	var p unstable.Parser
	var section []string
	parent, literal := keys[:len(keys)-1], tomlValue(value)
	at, line := -1, ""
	for p.Reset([]byte(text)); p.NextExpression(); {
		n := p.Expression()
		name, end := keyOf(n)
		if n.Kind == unstable.KeyValue {
			if hasPrefix(keys, slices.Concat(section, name)) {
				return setBelow(text, n, keys[len(section)+len(name):], literal), nil
			}
			name, end = slices.Concat(section, name), endOf(n)
		} else {
			section = name
		}
		if hasPrefix(parent, section) && hasPrefix(name, parent) {
			at, line = endOfLine(text, end), "\n"+tomlKey(keys[len(section):])+" = "+literal
		}
	}
	if at >= 0 {
		return splice(text, at, at, line), p.Error()
	}
	line = tomlKey(keys[len(parent):]) + " = " + literal + "\n"
	if len(parent) == 0 {
		return splice(text, 0, 0, line), p.Error()
	}
	line = "[" + tomlKey(parent) + "]\n" + line
	if text != "" {
		line = "\n" + line
	}
	return splice(text, len(text), len(text), line), p.Error()
}

// setBelow replaces the value of a key-value pair or, given keys, sets them in its inline table.
func setBelow(text string, pair *unstable.Node, keys []string, literal string) string {
	_, keyEnd := keyOf(pair)
	start := len(text) - len(strings.TrimLeft(text[keyEnd:], " \t="))
	if len(keys) == 0 {
		return splice(text, start, endOf(pair), literal)
	}
	at, separator := start+1, " "
	for pairs := pair.Value().Children(); pairs.Next(); {
		if name, _ := keyOf(pairs.Node()); hasPrefix(keys, name) {
			return setBelow(text, pairs.Node(), keys[len(name):], literal)
		}
		at, separator = endOf(pairs.Node()), ", "
	}
	return splice(text, at, at, separator+tomlKey(keys)+" = "+literal)
}

// remove undoes set. It also deletes the header of a table that has nothing else.
func (t tomlFormat) remove(text string, keys []string) (string, error) {
	values, err := t.decode(text)
	parent := keys[:len(keys)-1]
	siblings, _ := lookUp(values, parent...).(map[string]any)
	var p unstable.Parser
	var section []string
	for p.Reset([]byte(text)); p.NextExpression(); {
		n := p.Expression()
		name, _ := keyOf(n)
		if n.Kind != unstable.KeyValue {
			section = name
			continue
		}
		if name = slices.Concat(section, name); !hasPrefix(keys, name) {
			continue
		}
		if len(name) < len(keys) {
			return removeBelow(text, n, keys[len(name):]), nil
		}
		before, after := trimLineEnd(text[:n.Raw.Offset]), text[endOfLine(text, endOf(n)):]
		if above, found := strings.CutSuffix(before, "["+tomlKey(parent)+"]"); found && len(siblings) == 1 {
			if before = trimLineEnd(above); strings.HasSuffix(before, "\n") || trimLineEnd(after) == "" {
				_, after, _ = strings.Cut(after, "\n")
			}
		}
		return before + after, nil
	}
	return text, err
}

// removeBelow deletes keys from the inline table of a pair, with one comma.
func removeBelow(text string, pair *unstable.Node, keys []string) string {
	for pairs := pair.Value().Children(); pairs.Next(); {
		n := pairs.Node()
		if name, _ := keyOf(n); slices.Equal(name, keys) {
			before, after := strings.TrimRight(text[:n.Raw.Offset], " "), text[endOf(n):]
			if before, found := strings.CutSuffix(before, ","); found {
				return before + after
			}
			return before + strings.TrimPrefix(after, ",")
		} else if hasPrefix(keys, name) {
			return removeBelow(text, n, keys[len(name):])
		}
	}
	return text
}

func trimLineEnd(text string) string { return strings.TrimSuffix(strings.TrimSuffix(text, "\n"), "\r") }

// keyOf is the dotted key of a pair or a table header, and the offset after it.
func keyOf(n *unstable.Node) (name []string, end int) {
	for parts := n.Key(); parts.Next(); {
		name, end = append(name, string(parts.Node().Data)), endOf(parts.Node())
	}
	return name, end
}

func endOf(n *unstable.Node) int { return int(n.Raw.Offset + n.Raw.Length) }

func endOfLine(text string, offset int) int {
	if n := strings.IndexAny(text[offset:], "\r\n"); n >= 0 {
		return offset + n
	}
	return len(text)
}

func hasPrefix(keys, prefix []string) bool {
	return len(prefix) <= len(keys) && slices.Equal(keys[:len(prefix)], prefix)
}

func tomlKey(keys []string) string {
	parts := slices.Clone(keys)
	for i, key := range parts {
		if !bareKey.MatchString(key) {
			parts[i] = tomlValue(key)
		}
	}
	return strings.Join(parts, ".")
}

// tomlValue writes a scalar or a list. JSON's forms are TOML's too, but for the character DEL.
func tomlValue(value any) string {
	return strings.ReplaceAll(encode(value, "", ""), "\x7f", `\u007f`)
}
