package input

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/sys/input/inputtest"
)

func TestEveryWayOfSavingGivesTheSameText(t *testing.T) {
	t.Parallel()
	const text = "Größe 🫩\n\tsecond line"
	variants := inputtest.Variants(text)
	variants["CRLF twice"] = []byte(strings.ReplaceAll(text+"\n", "\n", "\r\r\n"))
	for name, raw := range variants {
		if f, err := Decode("f", raw); err != nil || f.Trimmed() != text {
			t.Errorf("%s: %q, %v", name, f.Text, err)
		}
	}
	table(t, func(raw string) (string, error) {
		f, err := Decode("f", []byte(raw))
		return string(f.Text), err
	}, map[string]string{
		"\xff\xfe\x00\x00a\x00\x00\x00": "a", "10%\r20%\r\ndone\r\n": "10%\r20%\ndone\n",
		"ok\ngr\xf6\xdfe": "!f: line 2, column 3: the byte 0xF6", "P\x00u\x00": "!UTF-16 without a byte order mark",
		"\xff\xfea\x00b": "!column 2: the file begins as UTF-16", "\xff\xfe\x00\xd8a\x00": "!invalid character",
	})
}

func TestTheLimitOfAFileAppliesToItsDecodedText(t *testing.T) {
	t.Parallel()
	for text, fits := range map[string]bool{"12345": true, "123456": false, strings.Repeat("x", 99): false} {
		for _, raw := range [][]byte{[]byte(text), inputtest.UTF16(binary.LittleEndian, text)} {
			if _, err := ReadFrom("f", bytes.NewReader(raw), 5); (err == nil) != fits || !fits && !errors.Is(err, ErrTooLong) {
				t.Errorf("%q: %v", raw, err)
			}
		}
	}
}

func TestAValueIsWrittenOutOrNamesAFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "answer.txt")
	if err := os.WriteFile(path, []byte(" Pump A \r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	table(t, func(value string) (string, error) {
		f, err := Source{strings.NewReader("piped\n")}.Value("--text", value)
		return string(f.Text), err
	}, map[string]string{"as is ": "as is ", "-": "-", "@" + path: " Pump A", "@-": "piped", "@@ada": "@ada", "a@@b": "a@@b", "@ada is wrong": "!--text: a value that begins with @ names a file", "gr\xf6": "!not UTF-8"})
	if _, err := Read(path+"x", 9); !errors.Is(Refusal("code", err), fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
}

func TestJSONErrorsNameLineColumnAndCause(t *testing.T) {
	t.Parallel()
	table(t, func(text string) (v struct{ N int }, err error) { return v, File{"f", []byte(text)}.JSON(&v) }, map[string]string{
		`{"N": 3.0}`:          "{3}",
		`{"N": 3}`:            "{3}",
		"{\n \"é\": [1],\n}":  "!f: line 2, column 10: not valid JSON: a comma before }",
		"[1,]":                "!column 3: not valid JSON: a comma before ]",
		"{'N': 1}":            "!column 2: not valid JSON: the quotation mark '",
		"{“N”: 1}":            "!straight double quotes",
		"{N: 1}":              "!a field name needs double quotes",
		"{\"N\": 1 // x\n}":   "!column 9: not valid JSON: a comment",
		"{\"a\":1\n\"b\":2}":  "!line 2, column 1: not valid JSON: a comma or closing bracket is missing",
		`{"a": "C:\dir"}`:     "!column 10: not valid JSON: a backslash",
		`{"a": True}`:         "!column 7: not valid JSON: not a value",
		`{"a": 045}`:          "!column 7: not valid JSON: a number with a leading zero",
		`{"a": "x`:            "!ends too early",
		`{"a": tru`:           "!ends too early",
		" ":                   "!there is no value",
		"{} {}":               "!column 4: not valid JSON: more text",
		"{\n\"M\": 1}":        `!line 2, column 1: there is no member "M"`,
		"{\"N\":1,\n\"N\":2}": "!line 2",
		"{\n\"N\": \"1\"}":    "!line 2, column 8: the value of N must be a whole number, not a JSON string",
	})
}

type settings struct {
	Name   string
	Count  uint8
	Share  float64
	Wait   time.Duration `yaml:"wait_for"`
	On     *bool
	Tools  []string
	Nested map[string]settings
}

func TestYAMLValuesFollowTheRulesOfFlags(t *testing.T) {
	t.Parallel()
	var got settings
	text := "name: &n 010\ncount: *n\nshare: 80%\nwait_for: 2d\non: YES\nnested:\n  a: &a {count: 09}\n  b: {<<: *a, name: 3.10}\n---\n"
	want := settings{"010", 10, 0.8, 48 * time.Hour, new(true), nil, map[string]settings{"a": {Count: 9}, "b": {Name: "3.10", Count: 9}}}
	if err := (File{"f", []byte(text)}).YAML(&got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestYAMLErrorsNameLineColumnAndCause(t *testing.T) {
	t.Parallel()
	table(t, func(text string) (v settings, err error) { return v, File{"f", []byte(text)}.YAML(&v) }, map[string]string{
		"name: a\n\ntools: [x, *_note]\ncount: 1": "!f: line 3, column 12: not valid YAML: a name that begins with * needs quotes",
		"tools:\n- *\n":                             "!line 2, column 3: not valid YAML: a name that begins with *",
		"nested:\n\ta: {}":                          "!line 2, column 1: not valid YAML: a tab",
		"count: 1\nname: why: because":              "!line 2, column 10: not valid YAML: a value that contains a colon",
		"count: 1\nname: @ada":                      "!line 2, column 7: not valid YAML: a value that begins with @",
		"count: 1\nname: \"C:\\dir\"":               "!line 2, column 10: not valid YAML: a backslash",
		"count: 1\nname: 'open\nshare: 1\n":         "!line 2, column 7: not valid YAML: this quote is not closed",
		"name: a\ntools: [a, b\ncount: 1":           "!line 2, column 8: not valid YAML: this bracket",
		"nested:\n    a: {}\n    b: {}\n  c: {}\n":  "!line 4, column 3: not valid YAML: the indentation",
		"nested:\n  a:\n    cuont: 1":               `!line 3, column 5: unknown key "cuont"`,
		"count: 1.5":                                `!line 1, column 8: count is "1.5": not a whole number`,
		"count: 256":                                "!too large",
		"count: 1\nname:\u00a0a\nshare: 1":          "!line 2, column 6: not valid YAML: a non-breaking space",
		"```yaml\nname: a\n```":                     "!line 1, column 1: not valid YAML: remove the code fence",
		"tools: a":                                  "!line 1, column 8: tools must be a list",
		"name: a\nname: b":                          "!line 2, column 1: mapping key",
		"name: a\n---\nname: b":                     "!line 2, column 1: the file holds more than one document",
		"nested: &loop {a: {nested: *loop}}":        "!contains itself",
		"tools: [a,\n  b]\nname: x\ncount: [1\non:": "!line 4, column 8",
	})
}

func TestLayoutIsRestoredAndContentIsNot(t *testing.T) {
	t.Parallel()
	long := `"` + strings.Repeat("x", 600_000) + `"`
	table(t, func(text string) (string, error) { return string(File{"f", []byte(text)}.Canonical()), nil }, map[string]string{
		"{ \"b\": 1e-07,\n \"a\": \"\\u00e9\" }\n": `{"a":"é","b":1e-7}`,
		"{\"a\":\"wrap\nped\",\"b\":1\n2}":         `{"a":"wrapped","b":12}`,
		`{"a": 1, "a": 2}`:                         `{"a":1,"a":2}`,
		`[ 9007199254740993, "\ud800" ]`:           `[9007199254740993,"\ud800"]`,
		`{"a": `:                                   `{"a":`,
	})
	if got := (File{"f", []byte(`{ "a": [ ` + long + ", " + long + " ] }")}).Canonical(); string(got) != `{"a":[`+long+","+long+"]}" {
		t.Errorf("a long document begins %.20q", got)
	}
	checkpoint := "origin\n7\nroot=\n\n— one " + strings.Repeat("A", 120) + "\n— two BBBB\n"
	for _, text := range []string{checkpoint, inputtest.Fold(checkpoint), "\n" + strings.ReplaceAll(checkpoint, "\n", " \n")} {
		if got := (File{"f", []byte(text)}).Checkpoint(); got != checkpoint {
			t.Errorf("%q gives %q", text, got)
		}
	}
	link := "https://host.example/#" + strings.Repeat("k", 150)
	for _, text := range []string{link + "\nThanks", inputtest.Fold("Join:\n" + link + "\nThanks")} {
		if got := (File{"f", []byte(text)}).WithWholeLinks(); !strings.HasSuffix(got, link+"\nThanks") {
			t.Errorf("%q gives %q", text, got)
		}
	}
	if command := `join "` + link + `" --role ROLE`; (File{"f", []byte(inputtest.Fold(command))}).WithWholeLinks() != command {
		t.Errorf("the link in %q stays wrapped", inputtest.Fold(command))
	}
	if got := Token("\ufeff> abc\r\n> def \n"); got != "abcdef" {
		t.Error(got)
	}
}

func FuzzFile(f *testing.F) {
	for _, seed := range []string{"\xff\xfea\x00", `{"a": [1,], "b": 01}`, "nested: &a {x: {<<: *a}}\ntools: [*b", "a\n\n— b c\nd", `{"a": [null, {"b": null}]}`, "2d 3h", "2026-01-15 08:00 +01"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		file, err := Decode("f", raw)
		if err != nil {
			return
		}
		if !utf8.Valid(file.Text) {
			t.Errorf("%q is decoded to %q", raw, file.Text)
		}
		for _, err := range []error{file.JSON(new(settings)), file.YAML(new(settings))} {
			if e := (*Error)(nil); err != nil && (!errors.As(err, &e) || e.Fix == "") {
				t.Errorf("%q: %v has no advice", raw, err)
			}
		}
		if json.Valid(file.Text) && !json.Valid(file.Canonical()) {
			t.Errorf("%q is restored to %q", raw, file.Canonical())
		}
		_, _ = file.Checkpoint(), file.WithWholeLinks()
		_, _ = Time(string(raw))
		if d, err := Duration(string(raw)); err == nil && d < 0 && !bytes.Contains(raw, []byte("-")) {
			t.Errorf("%q overflows to %s", raw, d)
		}
	})
}
