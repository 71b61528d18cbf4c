// Package secret replaces the secret arguments of a tool call with HMACs, so that the call
// can be recorded and approved without them. docs/reference/gate-policy.md has the rules.
package secret

import (
	"bytes"
	"encoding/json"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

// Names are patterns for the names of secret arguments. * stands for any text. Case, and
// all characters but letters and digits, are ignored.
type Names []string

// Fold is the form in which names and patterns are compared.
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if r == '*' || unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(unicode.ToUpper(r))
		}
		return -1
	}, name)
}

// Useless finds a pattern that looks like a path, a list or a regular expression. It would match
// nothing, and leave the secret in the open.
func (n Names) Useless() (pattern string, found bool) {
	for _, pattern := range n {
		if Fold(pattern) == "" || strings.ContainsAny(pattern, `.,;/?[|^$`) {
			return pattern, true
		}
	}
	return "", false
}

func (n Names) match(name any) bool {
	text, ok := name.(string)
	text = Fold(text)
	return ok && slices.ContainsFunc(n, func(pattern string) bool {
		matches, _ := path.Match(Fold(pattern), text) // a folded pattern is well formed
		return matches
	})
}

// pairLists are the lists whose items can be "NAME=value", "Name: value" or [name, value].
var pairLists = Names{"*headers", "env", "envs", "*envvars", "environment", "*variables"}

// Call names the call whose arguments are hidden. Equal secrets of different calls have
// unrelated HMACs.
type Call struct{ Server, Tool string }

// Hide returns the arguments as they are recorded. Arguments that are not an unambiguous
// JSON object are hidden as a whole, if there are names. forged reports that a value which
// is no secret looks like a hidden one. It is hidden too, so that the record stays true.
func (k Key) Hide(c Call, n Names, arguments []byte) (recorded []byte, forged bool) {
	args, ok := decode(arguments)
	switch {
	case !ok && len(n) > 0:
		return encode(k.MAC(c, nil, arguments)), false
	case !ok:
		return arguments, false
	}
	changed := false
	n.walk(args, nil, func(at []string, value any, named bool) any {
		changed, forged = true, forged || !named
		return k.MAC(c, at, k.encode(value))
	})
	if !changed {
		return arguments, false
	}
	return encode(args), forged
}

// Find lists the paths of the values that [Key.Hide] hides. The empty path is the whole.
func (n Names) Find(arguments []byte) (paths [][]string) {
	if len(n) == 0 {
		return nil
	}
	args, ok := decode(arguments)
	if !ok {
		return [][]string{nil}
	}
	n.walk(args, nil, func(at []string, value any, _ bool) any {
		paths = append(paths, slices.Clone(at))
		return value
	})
	return paths
}

// walk replaces the secrets below a value, and the strings that look like hidden ones.
func (n Names) walk(value any, at []string, replace func(at []string, value any, named bool) any) {
	visit := func(step string, child any, named bool) any {
		text, _ := child.(string)
		_, flag := child.(bool)
		named = named && child != nil && !flag // reset_password: true is for the approver to see
		if named || strings.HasPrefix(text, toolcall.HiddenPrefix) {
			return replace(append(at, step), child, named)
		}
		n.walk(child, append(at, step), replace)
		return child
	}
	switch v := value.(type) {
	case map[string]any:
		pair := n.namesPair(v)
		for name, field := range v {
			v[name] = visit(name, field, n.match(name) || pair && Fold(name) == "value")
		}
	case []any:
		list := len(at) > 0 && pairLists.match(at[len(at)-1])
		pair := len(at) > 1 && len(v) == 2 && pairLists.match(at[len(at)-2]) && n.match(v[0])
		for i, item := range v {
			v[i] = visit(strconv.Itoa(i), item, list && n.namesLine(item) || pair && i == 1)
		}
	}
}

// namesPair reports whether an object is like {"name": "Authorization", "value": …}.
func (n Names) namesPair(fields map[string]any) bool {
	for name, field := range fields {
		if name := Fold(name); (name == "name" || name == "key") && n.match(field) {
			return true
		}
	}
	return false
}

// namesLine reports whether an item is like "API_KEY=…" or "Authorization: …".
func (n Names) namesLine(item any) bool {
	line, _ := item.(string)
	end := strings.IndexAny(line, "=:")
	return end > 0 && n.match(line[:end])
}

func decode(arguments []byte) (args map[string]any, ok bool) {
	d := json.NewDecoder(bytes.NewReader(arguments))
	d.UseNumber()
	ok = canon.Check(arguments) == nil && d.Decode(&args) == nil
	return args, ok
}

func encode(v any) []byte {
	text, _ := plainjson.Marshal(v) // it was decoded from JSON
	return text
}
