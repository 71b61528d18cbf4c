package clientconfig

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine"
)

func codeOf(err error) string {
	if r, ok := machine.IsRefusal(err); ok {
		return r.Code
	}
	return fmt.Sprint(err)
}

// edits have the text of a file before and after a.b.n is set to 7.
var edits = []struct{ name, before, after string }{
	{"empty.json", "", "{\n  \"a\": {\n    \"b\": {\n      \"n\": 7\n    }\n  }\n}\n"},
	{"one line.json", `{"z":1e999,"a":{"c":"<\u00e9>"}}`, `{"z":1e999,"a":{"c":"<\u00e9>", "b": {"n":7}}}`},
	{"replaced.json", `{"a":{"b":{"n": /* old */ 1 }}} // end`, `{"a":{"b":{"n": /* old */ 7 }}} // end`},
	{"equal.json", `{"a":{"b":{"n":7.0}}}`, `{"a":{"b":{"n":7.0}}}`},
	{"repeated.json", `{"a":{"b":{"n":1}},"a":{"b":{"n":2}}}`, `{"a":{"b":{"n":1}},"a":{"b":{"n":7}}}`},
	{"null.json", `{"a":{"b":null}}`, "{\"a\":{\"b\":{\n  \"n\": 7\n}}}"},
	{
		"windows.json", "\ufeff{\r\n\t\"a\": {\r\n\t\t\"c\": 1 // mine\r\n\t}\r\n}",
		"\ufeff{\r\n\t\"a\": {\r\n\t\t\"c\": 1, // mine\r\n\t\t\"b\": {\r\n\t\t\t\"n\": 7\r\n\t\t}\r\n\t}\r\n}",
	},
	{"empty.toml", "", "[a.b]\nn = 7\n"},
	{"new table.toml", "x = '''\n[a.b]\n''' # text\n[a.c]\nn = 1\n", "x = '''\n[a.b]\n''' # text\n[a.c]\nn = 1\n\n[a.b]\nn = 7\n"},
	{"replaced.toml", "[ a . \"b\" ]\nn  =  [\n1,\n] # mine\n", "[ a . \"b\" ]\nn  =  7 # mine\n"},
	{"added.toml", "[a.b]\r\nm = 1 # mine\r\n\r\n# next\r\n[a.b.env]\r\nk = 1", "[a.b]\r\nm = 1 # mine\r\nn = 7\r\n\r\n# next\r\n[a.b.env]\r\nk = 1"},
	{"dotted.toml", "[a]\nb.m = 1\nc.m = 2", "[a]\nb.m = 1\nb.n = 7\nc.m = 2"},
	{"inline.toml", "a = { c = { n = 1 } } # mine\n", "a = { c = { n = 1 }, b.n = 7 } # mine\n"},
	{"inline replaced.toml", "a.b = {n = 1, m = 2}\n", "a.b = {n = 7, m = 2}\n"},
}

func TestAnEditChangesOnlyItsOwnText(t *testing.T) {
	for _, tc := range edits {
		f, err := parse(tc.name, tc.before)
		if err != nil {
			t.Fatal(err)
		}
		if f.Set(7, "a", "b", "n"); f.err != nil || f.mark+f.text != tc.after {
			t.Errorf("%s: %v\n%q", tc.name, f.err, f.text)
		}
	}
}

func TestAnItemIsAddedToAListOnce(t *testing.T) {
	for before, after := range map[string]string{
		`{"l": ["x"]}`: `{"l": ["x", "y"]}`,
		"{\n  \"l\": [\n    \"x\" // mine\n  ]\n}": "{\n  \"l\": [\n    \"x\", // mine\n    \"y\"\n  ]\n}",
	} {
		f, _ := parse("f.json", before)
		f.Add("y", "l")
		if f.Add("y", "l"); f.err != nil || f.text != after {
			t.Errorf("%v\n%s", f.err, f.text)
		}
	}
}

func TestAFileThatCannotBeEditedIsRefusedAndNoFileIsWritten(t *testing.T) {
	for _, tc := range []struct{ name, text, want string }{
		{"f.json", "{\n\"a\": }", "line 2, column 6"},
		{"f.json", "{\n\"a\": [1,]}", "line 2: a comma"},
		{"f.json", "[]", "not a JSON object"},
		{"f.json", "\xff\xfe{\x00}\x00", "UTF-8"},
		{"f.json", `{"a": []}`, "a is not an object"},
		{"f.json", `{"a": {"l": "x"}}`, "not a list"},
		{"f.toml", "x = 1\n{\"a\": {}}", "line 2, column 1"},
		{"f.toml", "[[a]]\n", "a is not an object"},
	} {
		other, _ := Open(filepath.Join(t.TempDir(), "other.json"))
		other.Set(1, "n")
		f, err := parse(tc.name, tc.text)
		if err == nil {
			f.Add("y", "a", "l")
			err = Save(other, f)
		}
		if _, missing := os.Stat(other.Path); codeOf(err) != codeBadConfig || !strings.Contains(err.Error(), tc.want) || missing == nil {
			t.Errorf("%q: %v", tc.text, err)
		}
	}
}

func TestSavingKeepsModesAndSymbolicLinks(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name+".json") }
	os.WriteFile(at("shared"), []byte("{}"), 0o600)
	os.Chmod(at("shared"), 0o664)
	os.Symlink("shared.json", at("link"))
	os.Symlink("missing.json", at("dangling"))
	for _, name := range []string{"link", "dangling", "sub/new"} {
		f, _ := Open(at(name))
		f.Set(7, "n")
		if err := Save(f); err != nil {
			t.Fatal(err)
		}
	}
	for name, mode := range map[string]os.FileMode{"shared": 0o664, "missing": 0o600, "sub/new": 0o600} {
		text, _ := os.ReadFile(at(name))
		if info, err := os.Lstat(at(name)); err != nil || info.Mode() != mode || !strings.Contains(string(text), `"n": 7`) {
			t.Errorf("%s: %v, %v: %s", name, info, err, text)
		}
	}
}

// FuzzSet wants every file that decodes to take the value, and to keep all others.
func FuzzSet(f *testing.F) {
	for _, tc := range edits {
		f.Add(filepath.Ext(tc.name) == ".toml", tc.before, "\"\\\x7f\n\u2028")
	}
	f.Fuzz(func(t *testing.T, isTOML bool, text, value string) {
		file, err := parse(map[bool]string{true: "f.toml", false: "f.json"}[isTOML], text)
		if err != nil {
			return
		}
		others := func() string {
			leaves := map[string]any{}
			flatten(leaves, "", file.values)
			return fmt.Sprint(leaves)
		}
		before := others()
		_, isTable := file.Get("a", "b", "n").(map[string]any)
		_, isList := file.Get("a", "b", "n").([]any)
		file.Set([]string{strings.ToValidUTF8(value, "")}, "a", "b", "n")
		if file.err != nil && !isTable && !isList && !strings.Contains(file.err.Error(), "is not an object") || others() != before {
			t.Errorf("%v\n%s", file.err, file.text)
		}
	})
}

// flatten collects the values of a tree, but for a.b.n.
func flatten(leaves map[string]any, path string, value any) {
	table, isTable := value.(map[string]any)
	if path == `"a""b""n"` || value == nil {
		return
	}
	if !isTable {
		leaves[path] = value
	}
	for key, inner := range table {
		flatten(leaves, fmt.Sprintf("%s%q", path, key), inner)
	}
}
