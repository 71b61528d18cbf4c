package callform

// The log has only a stand-in for some values: a secret's HMAC, the hash of bytes, the name of a live object.
// A worker must never take one for the value, so it gets an error until it has supplied the value itself.

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/secret"
	"github.com/deliberd/deliberd/machine"
)

// CodeMissingValue refuses to give a stand-in for a value.
const CodeMissingValue = "missing_value"

var (
	hidden  = lazyregexp.New(`^` + toolcall.HiddenPrefix + `[0-9a-f]{64}$`)
	escaper = strings.NewReplacer("~", "~0", "/", "~1")
)

// Decode unmarshals the program's own arguments. It refuses with missing_value if out has a place for a stand-in.
func (f Form) Decode(out any) error {
	target := reflect.ValueOf(out)
	if target.Kind() != reflect.Pointer || target.IsNil() {
		return machine.Refuse(machine.CodeMalformed, "give a pointer to a struct or a map", "cannot decode into %T", out)
	}
	all, known, missing := f.own()
	if len(missing) > 0 { // out has no place for them if they make no difference to a value of its type
		with, without := reflect.New(target.Type().Elem()).Interface(), reflect.New(target.Type().Elem()).Interface()
		if convert(all, with) != nil || convert(known, without) != nil || !reflect.DeepEqual(with, without) {
			return machine.Refuse(CodeMissingValue,
				"give the value to the handle's Supply, or decode into a struct without that field",
				"the log has only a stand-in for the value at %s", strings.Join(missing, ", "))
		}
	}
	if err := convert(known, out); err != nil {
		return machine.Refuse(machine.CodeMalformed, "decode into the type with which the call was made",
			"the arguments of %s do not fit %T: %v", f.Tool, out, err)
	}
	return nil
}

// own returns the program's arguments under their own names, with the stand-ins and with null in their place.
func (f Form) own() (all, known map[string]any, missing []string) {
	var s search
	k := f.kinds()
	all, known = map[string]any{}, map[string]any{}
	for field, shown := range f.Shown {
		name := field
		if reserved.MatchString(field) {
			if name = field[1:]; !reserved.MatchString(name) {
				continue
			}
		}
		if real, ok := f.real[field]; ok {
			all[name], known[name] = real, real
			continue
		}
		at := "/" + escaper.Replace(field)
		all[name], known[name] = parse(shown), s.blank(parse(shown), at, k.below(at))
	}
	slices.Sort(s.found)
	return all, known, s.found
}

// kinds are the entries of $types, by JSON pointers that are relative to some value.
type kinds map[string]string

func (f Form) kinds() (k kinds) {
	_ = json.Unmarshal(f.Shown["$types"], &k) // plain JSON has none
	return k
}

func (k kinds) below(steps ...string) kinds {
	inner := kinds{}
	for pointer, kind := range k {
		for _, step := range steps {
			if rest, ok := strings.CutPrefix(pointer, step); ok && (rest == "" || rest[0] == '/') {
				inner[rest] = kind
			}
		}
	}
	return inner
}

// search collects the places of a call's stand-ins.
type search struct{ found []string }

// blank replaces the stand-ins in a value with nil.
func (s *search) blank(value any, at string, k kinds) any {
	if standsIn(value, k[""]) {
		s.found = append(s.found, at)
		return nil
	}
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			step := "/" + escaper.Replace(name)
			v[name] = s.blank(field, at+step, k.below(step))
		}
	case []any:
		for i, item := range v {
			step := "/" + strconv.Itoa(i)
			v[i] = s.blank(item, at+step, k.below(step, "/*"))
		}
	}
	return value
}

func standsIn(value any, kind string) bool {
	if text, _ := value.(string); hidden.MatchString(text) {
		return true
	}
	fields, _ := value.(map[string]any)
	switch kind {
	case "":
		return false
	case "instance", "function", "cycle", "escaped", "escaped string":
		return true
	case "Blob", "File":
		return isDigest(value) || isDigest(fields["content"])
	}
	_, instance := fields["$instance"]
	return instance || isDigest(value) || strings.HasSuffix(kind, "partly hidden")
}

func isDigest(value any) bool {
	fields, _ := value.(map[string]any)
	return len(fields) == 2 && fields["size"] != nil && fields["sha256"] != nil
}

// Supply returns the form with the real values of some arguments. It refuses with other_call unless they are the call's.
func (f Form) Supply(key secret.Key, arguments any) (Form, error) {
	supplied, err := fieldsOf(arguments)
	if err != nil {
		return f, err
	}
	k := f.kinds()
	for _, field := range slices.Sorted(maps.Keys(supplied)) {
		shown, ok := f.Shown[field]
		if !ok || !f.matches(key, []string{field}, k.below("/"+escaper.Replace(field)), parse(shown), parse(supplied[field])) {
			return f, machine.Refuse(approval.CodeOtherCall,
				"supply the value that it was made with; for another, or after a key rotation, use AskAgain",
				"the supplied %s is not that of the call, or the identity's key has been rotated since", field)
		}
	}
	maps.Copy(supplied, f.real)
	f.real = supplied
	return f, nil
}

// matches reports whether a value is the one that is shown at a path. Of the stand-ins, Go has secrets and bytes.
func (f Form) matches(key secret.Key, path []string, k kinds, shown, value any) bool {
	if standsIn(shown, k[""]) {
		return reflect.DeepEqual(shown, key.MAC(f.Call, path, canon.MustMarshal(value))) || isDigestOf(shown, value)
	}
	switch shown := shown.(type) {
	case map[string]any:
		fields, same := value.(map[string]any)
		for name, field := range shown {
			given, ok := fields[name]
			same = same && ok && f.matches(key, append(path, name), k.below("/"+escaper.Replace(name)), field, given)
		}
		return same && len(fields) == len(shown)
	case []any:
		items, same := value.([]any)
		same = same && len(items) == len(shown)
		for i, item := range shown {
			index := strconv.Itoa(i)
			same = same && f.matches(key, append(path, index), k.below("/"+index, "/*"), item, items[i])
		}
		return same
	}
	return shown == value
}

func isDigestOf(shown, value any) bool {
	text, isText := value.(string)
	content, err := base64.StdEncoding.DecodeString(text) // as package json writes a []byte
	digest := map[string]any{"size": float64(len(content)), "sha256": fmt.Sprintf("%x", sha256.Sum256(content))}
	return isText && err == nil && reflect.DeepEqual(shown, digest)
}

// parse reads canonical JSON, all of whose numbers a float64 keeps.
func parse(text json.RawMessage) (value any) {
	_ = json.Unmarshal(text, &value)
	return value
}

func convert(from, to any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, to)
}
