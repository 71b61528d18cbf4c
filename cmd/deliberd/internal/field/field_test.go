package field

import (
	"encoding/json"
	"slices"
	"testing"
)

const document = `{"id":"a","big":9007199254740993,"none":null,"empty":[],"items":[{"subject":"s"},[7]],"a.b":{"0":true}}`

func TestAPathLeadsToTheValueAsItIsWritten(t *testing.T) {
	for text, want := range map[string]string{
		"id": `"a"`, "big": "9007199254740993", "none": "null", "items.0": `{"subject":"s"}`,
		"items.0.subject": `"s"`, "items.1.0": "7", `a\.b.0`: "true",
	} {
		path, err := Parse(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got, missing := path.In([]byte(document)); missing != nil || string(got) != want {
			t.Errorf("%s is %s (%v), want %s", text, got, missing, want)
		}
	}
}

func TestAMissingValueSaysWhatIsThere(t *testing.T) {
	for text, want := range map[string]string{
		"ID":            `the result has the fields a\.b, big, empty, id, items, none`,
		"items.0.title": "items.0 has the fields items.0.subject",
		"items.2":       "items is an array whose last index is 1",
		"items.-1":      "items is an array whose last index is 1",
		"items.subject": "items is an array whose last index is 1",
		"empty.0":       "empty is an empty array",
		"id.x":          "id has no fields",
		"none.x":        "none has no fields",
	} {
		path, err := Parse(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if _, missing := path.In([]byte(document)); missing == nil || missing.Error() != want {
			t.Errorf("%s: %v, want %s", text, missing, want)
		}
	}
}

func TestAMalformedPathIsRefused(t *testing.T) {
	for _, text := range []string{"", ".", ".id", "id.", "a..b", "items[0]", `a\`, `a\b`, "a\x1b", "\xff"} {
		if path, err := Parse(text); err == nil {
			t.Errorf("%q is read as %q", text, []string(path))
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, seed := range []string{"id", "items.1.0", `a\.b.0`, `\\.\[`, "items.99999999999999999999", "a..b"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		path, err := Parse(text)
		if err != nil {
			return
		}
		if path.String() != text {
			t.Fatalf("%q is written as %q", text, path)
		}
		if value, missing := path.In([]byte(document)); (missing == nil) != json.Valid(value) {
			t.Fatalf("%q gives %q and %v", text, value, missing)
		}
		var nested any = 1
		for _, name := range slices.Backward(path[:min(len(path), 100)]) {
			nested = map[string]any{name: nested}
		}
		own, err := json.Marshal(nested)
		if value, _ := path[:min(len(path), 100)].In(own); err != nil || string(value) != "1" {
			t.Fatalf("%q does not find its value in %s (%v)", text, own, err)
		}
	})
}
