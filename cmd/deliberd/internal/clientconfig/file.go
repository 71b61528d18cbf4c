// Package clientconfig edits the settings files of coding agents. An edit changes only the
// text of the value that it names, so other settings, comments and layout stay as they are.
package clientconfig

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/sys/disk"
	"github.com/deliberd/deliberd/machine"
)

const (
	codeBadConfig = "bad_client_config"
	byteOrderMark = "\ufeff"
)

// A format finds the place of a value in a text that it can decode.
type format interface {
	decode(text string) (map[string]any, error)
	set(text string, keys []string, value any) (string, error)
	// add appends to a list that exists.
	add(text string, keys []string, list []any, item any) (string, error)
	// remove deletes a value that exists.
	remove(text string, keys []string) (string, error)
}

// File is a settings file in memory. After a failed edit, further edits do nothing.
type File struct {
	Path string

	format         format
	mark           string // the byte order mark, if the file has one
	text, original string
	values         map[string]any
	err            error
}

// Open reads TOML or JSON, by the extension. A missing file is empty. It refuses with bad_client_config.
func Open(path string) (*File, error) {
	raw, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return parse(path, string(raw))
}

func parse(path, raw string) (_ *File, err error) {
	f := &File{Path: path, format: jsonFormat{}, text: strings.TrimPrefix(raw, byteOrderMark)}
	f.mark, f.original = raw[:len(raw)-len(f.text)], f.text
	if filepath.Ext(path) == ".toml" {
		f.format = tomlFormat{}
	}
	if !utf8.ValidString(raw) || strings.Contains(raw, "\x00") {
		return nil, machine.Refuse(codeBadConfig, "save it as UTF-8", "%s is not UTF-8 text", path)
	}
	if f.values, err = f.format.decode(f.text); err != nil {
		return nil, machine.Refuse(codeBadConfig, "correct the file, and run the command again", "%s cannot be parsed: %v", path, err)
	}
	return f, nil
}

// Get is the value under the keys, or nil.
func (f *File) Get(keys ...string) any { return lookUp(f.values, keys...) }

func lookUp(value any, keys ...string) any {
	for _, key := range keys {
		table, _ := value.(map[string]any)
		value = table[key]
	}
	return value
}

// Set writes a value, and creates the tables above it. In TOML, the value cannot contain a table.
func (f *File) Set(value any, keys ...string) {
	f.edit(keys, value, func() (string, error) { return f.format.set(f.text, keys, value) })
}

// Add appends an item to a list, unless the list has it.
func (f *File) Add(item any, keys ...string) {
	list, isList := f.Get(keys...).([]any)
	switch {
	case f.Get(keys...) == nil:
		f.Set([]any{item}, keys...)
	case !isList:
		f.fail(keys, errors.New("it is not a list"))
	case !slices.ContainsFunc(list, func(other any) bool { return same(other, item) }):
		f.edit(keys, append(slices.Clone(list), item), func() (string, error) { return f.format.add(f.text, keys, list, item) })
	}
}

// SetItem replaces an item of a list in JSON, or with nil removes it.
func (f *File) SetItem(i int, item any, keys ...string) {
	list, _ := f.Get(keys...).([]any)
	want := slices.Delete(slices.Clone(list), i, i+1)
	if item != nil {
		want = slices.Insert(want, i, item)
	}
	f.edit(keys, want, func() (string, error) { return jsonFormat{}.setItem(f.text, keys, i, item) })
}

// remove deletes a setting.
func (f *File) remove(keys ...string) {
	f.edit(keys, nil, func() (string, error) { return f.format.remove(f.text, keys) })
}

// edit keeps a changed text only if it decodes to the wanted value.
func (f *File) edit(keys []string, want any, change func() (string, error)) {
	if f.err != nil || same(f.Get(keys...), want) {
		return
	}
	for n := 1; n < len(keys); n++ {
		if _, isTable := f.Get(keys[:n]...).(map[string]any); !isTable && f.Get(keys[:n]...) != nil {
			f.fail(keys, fmt.Errorf("%s is not an object or a table", strings.Join(keys[:n], ".")))
			return
		}
	}
	var values map[string]any
	text, err := change()
	if err == nil {
		values, err = f.format.decode(text)
	}
	if err != nil || !same(lookUp(values, keys...), want) {
		f.fail(keys, errors.New("the file defines it in a form that cannot be edited"))
		return
	}
	f.text, f.values = text, values
}

func (f *File) fail(keys []string, why error) {
	if f.err == nil {
		f.err = machine.Refuse(codeBadConfig, "correct or remove that setting, and run the command again", "cannot set %s in %s: %v", strings.Join(keys, "."), f.Path, why)
	}
}

// Changed reports whether an edit has made a difference.
func (f *File) Changed() bool { return f.text != f.original }

// Save writes the files that have changed, in order, or none if an edit of any has failed.
// Modes and symbolic links stay. Only its owner can read a new file.
func Save(files ...*File) error {
	for _, f := range files {
		if f.err != nil {
			return f.err
		}
	}
	for _, f := range files {
		if !f.Changed() {
			continue
		}
		if err := f.write(); err != nil {
			return err
		}
	}
	return nil
}

func (f *File) write() error {
	text := []byte(f.mark + f.text)
	if _, noLink := os.Readlink(f.Path); len(text) == 0 && noLink != nil { // it had only our setting
		return os.Remove(f.Path)
	}
	if old, err := os.Stat(f.Path); err == nil {
		return disk.WriteFile(f.Path, text, old.Mode().Perm())
	}
	if _, err := os.Readlink(f.Path); err == nil { // a rename would replace a link whose target is missing
		return os.WriteFile(f.Path, text, 0o600)
	}
	if err := os.MkdirAll(filepath.Dir(f.Path), 0o700); err != nil {
		return err
	}
	return disk.WriteFile(f.Path, text, 0o600)
}

// splice replaces a part of a text, and gives the new lines the text's line ending.
func splice(text string, start, end int, part string) string {
	if strings.Contains(text, "\r\n") {
		part = strings.ReplaceAll(part, "\n", "\r\n")
	}
	return text[:start] + part + text[end:]
}

// encode writes a value as JSON, on one line if the indent is empty.
func encode(value any, prefix, indent string) string {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	enc.SetIndent(prefix, indent)
	_ = enc.Encode(value) // edit refuses the empty text of a value such as NaN
	return strings.TrimSpace(out.String())
}

// same compares values by their JSON.
func same(a, b any) bool {
	var x, y any
	return json.Unmarshal([]byte(encode(a, "", "")), &x) == nil && json.Unmarshal([]byte(encode(b, "", "")), &y) == nil && reflect.DeepEqual(x, y)
}
