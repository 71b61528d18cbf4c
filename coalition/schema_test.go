package coalition_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/vectors"
)

// judges compiles schemas by name, or a place in one ("common.json#/$defs/id").
type judges struct{ compiler *jsonschema.Compiler }

func newJudges(t *testing.T, texts map[string][]byte) judges {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.UseLoader(jsonschema.SchemeURLLoader{}) // nothing is fetched
	c.DefaultDraft(jsonschema.Draft2020)
	c.AssertFormat()
	for name, text := range texts {
		doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if id := doc.(map[string]any)["$id"]; id != coalition.SchemaBase+name+".json" {
			t.Fatalf("%s has the $id %v", name, id)
		}
		if err := c.AddResource(coalition.SchemaBase+name+".json", doc); err != nil {
			t.Fatal(err)
		}
	}
	return judges{c}
}

func (j judges) of(t *testing.T, place string) *jsonschema.Schema {
	t.Helper()
	s, err := j.compiler.Compile(coalition.SchemaBase + place)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func ours(t *testing.T) judges {
	texts := map[string][]byte{}
	for _, name := range coalition.Names() {
		text, ok := coalition.Schema(name)
		if !ok || canon.CheckCanonical(text) != nil {
			t.Fatalf("no schema %s", name)
		}
		texts[name] = text
	}
	return newJudges(t, texts)
}

// theirs are the schemas of the protocol's reference implementation.
func theirs(t *testing.T) judges {
	t.Helper()
	dir := vectors.Reference(t, "coalition-reference")
	files, err := filepath.Glob(filepath.Join(dir, "schemas", "*.json"))
	if err != nil || len(files) != len(coalition.Names()) {
		t.Fatalf("%d files, %d of ours, %v", len(files), len(coalition.Names()), err)
	}
	texts := map[string][]byte{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(filepath.Base(file), ".json")
		if name == "need" || name == "offer" { // their newest version has ext
			text = bytes.Replace(text, []byte(`"properties": {`), []byte(`"properties": {"ext": {"type": "object"},`), 1)
		}
		texts[name] = text
	}
	return newJudges(t, texts)
}

// wrongValues are put in the place of every value in a sample.
var wrongValues = []string{
	`null`, `true`, `false`, `0`, `-0`, `1`, `-1`, `1.0`, `1.5`, `2e2`, `1e300`, `9007199254740991`, `9007199254740992`, `{}`, `[]`, `[{}]`, `[1]`, `["a"]`, `["a","a"]`, `["a","b"]`, `[""]`, `{"a":1}`, `{"a":"b"}`,
	`""`, `" "`, `"a"`, `"é"`, `"yes"`, `"Yes"`, `"maybe"`, `"coalition"`, `"public"`, `"payload."`, `"payload.a"`, `"payload"`, `"coalition.x"`, `"coalition.X"`, `"low"`, `"EUR"`, `"eur"`, `"a:b"`, `"A:b"`,
	`"0.1"`, `"0.2"`, `"OKP"`, `"` + ulid + `"`, `"` + strings.ToLower(ulid) + `"`, `"Z1KE0000000000000000000001"`, `"I1KE0000000000000000000001"`, `"` + ulid + `1"`, `"` + ulid + `\n"`, `"` + sha + `"`, `"` + strings.ToUpper(sha) + `"`,
	`"7xcnP3FNJUgRZa26hjxP3aaXlwfx46auGoDLQ232z8V"`, `"7xcnP3FNJUgRZa26hjxP3aaXlwfx46auGoDLQ232z8U="`,
	`"2026-11-03"`, `"2026-11-03T09:05:00"`, `"2026-02-30T09:05:00Z"`, `"2026-11-03 09:05:00Z"`, `"2026-11-03T24:00:00Z"`, `"2026-11-03T09:05:60Z"`, `"2026-12-31T22:59:60-01:00"`, `"2026-12-31T22:59:60+01:00"`,
	`"2026-11-03T09:05:00.Z"`, `"2026-11-03T09:05:00+24:00"`, `"2026-11-03T09:05:00z"`, `"2026-11-03T09:05:00+0100"`,
	`"https://a.example"`, `"/card.json"`, `"a.example/card.json"`, `"https://a.example:x/"`, `"https://[::1]:80/a?b#c"`, `"https://[::1/"`, `"https://a.example/%zz"`, `"urn:a:b"`, `"1a:b"`, `"https://a b/"`, `"not a uri"`,
	`"a..b"`, `"a.b"`, `"a..b..c"`, `"..b"`, `"a.."`, `"a..b="`, `"` + strings.Repeat("a", 32) + `"`, `"` + strings.Repeat("a", 33) + `"`, `"` + strings.Repeat("é", 128) + `"`, `"` + strings.Repeat("a", 129) + `"`,
	`"` + strings.Repeat("é", 200) + `"`, `"` + strings.Repeat("a", 201) + `"`, `"` + strings.Repeat("é", 280) + `"`, `"` + strings.Repeat("a", 281) + `"`,
	`"` + "a:" + strings.Repeat("a", 62) + `"`, `"` + "a:" + strings.Repeat("a", 63) + `"`,
}

// faults calls try with copies of v that differ in one place. put makes the
// whole document of what replaces v.
func faults(v any, put func(any) any, try func(any)) {
	for _, w := range wrongValues {
		try(put(json.RawMessage(w)))
	}
	switch v := v.(type) {
	case map[string]any:
		with := func(change func(map[string]any)) any {
			next := map[string]any{}
			for name, item := range v {
				next[name] = item
			}
			change(next)
			return put(next)
		}
		try(with(func(m map[string]any) { m["unknown"] = 1 }))
		for name, item := range v {
			try(with(func(m map[string]any) { delete(m, name) }))
			try(with(func(m map[string]any) { delete(m, name); m[strings.ToUpper(name)] = item }))
			faults(item, func(x any) any { return with(func(m map[string]any) { m[name] = x }) }, try)
		}
	case []any:
		try(put(append(slices.Clone(v), v...)))
		for i, item := range v {
			try(put(slices.Delete(slices.Clone(v), i, i+1)))
			faults(item, func(x any) any {
				next := slices.Clone(v)
				next[i] = x
				return put(next)
			}, try)
		}
		var many []any
		for i := range 33 {
			many = append(many, ulid[:24]+string(rune('A'+i/16))+string("0123456789ABCDEF"[i%16]))
		}
		try(put(many[:32]))
		try(put(many))
	}
}

// eachDocument calls try with the good documents of every schema and with one
// fault in each of their members.
func eachDocument(t *testing.T, try func(s sample, text []byte, good bool)) {
	t.Helper()
	for _, n := range []int{94000, 94001} {
		text := strings.Replace(sampleNamed("match").good[0], `"blob":""`, `"blob":"`+strings.Repeat("a", n)+`"`, 1)
		try(sampleNamed("match"), []byte(text), n == 94000)
	}
	for _, s := range samples {
		for _, text := range s.good {
			try(s, []byte(text), true)
			dec := json.NewDecoder(strings.NewReader(text))
			dec.UseNumber()
			var v any
			if err := dec.Decode(&v); err != nil {
				t.Fatalf("%s: %v", s.name, err)
			}
			faults(v, func(x any) any { return x }, func(doc any) {
				text, err := json.Marshal(doc)
				if err != nil {
					t.Fatal(err)
				}
				try(s, text, false)
			})
		}
	}
}

func valid(t *testing.T, s *jsonschema.Schema, text []byte) bool {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return s.Validate(doc) == nil
}

// compare holds the decoder, and judges where there are any, against each other.
func compare(t *testing.T, sets ...judges) {
	compiled := map[string][]*jsonschema.Schema{}
	for _, s := range samples {
		for _, set := range sets {
			compiled[s.name] = append(compiled[s.name], set.of(t, s.name+".json"))
		}
	}
	taken, shown := map[string]int{}, 0
	eachDocument(t, func(s sample, text []byte, good bool) {
		err := coalition.Decode(text, s.into())
		if err != nil && codeOf(err) != coalition.SchemaInvalid || good && err != nil {
			t.Errorf("%s: %v", text, err)
		}
		if err == nil {
			taken[s.name]++
		}
		for i, judge := range compiled[s.name] {
			rounded := canon.CheckIntegers(text) != nil // a schema cannot see this
			if ok := valid(t, judge, text); ok != (err == nil) && !(ok && rounded) && shown < 20 {
				t.Errorf("%s %.300s: the decoder says %v, schema set %d %v", s.name, text, err, i, judge.Validate(mustRead(t, text)))
				shown++
			}
		}
	})
	for _, s := range samples {
		if taken[s.name] != s.taken {
			t.Errorf("%d documents pass for %s, want %d", taken[s.name], s.name, s.taken)
		}
	}
}

func mustRead(t *testing.T, text []byte) any {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

func TestEverySchemaAcceptsWhatItsTypeReads(t *testing.T) { compare(t, ours(t)) }

func TestTheSchemasAcceptWhatTheReferenceAccepts(t *testing.T) { compare(t, theirs(t)) }

func TestSharedDefinitionsAreThoseOfTheReference(t *testing.T) {
	we, they := ours(t), theirs(t)
	var common struct {
		Defs map[string]json.RawMessage `json:"$defs"`
	}
	text, _ := coalition.Schema("common")
	if err := json.Unmarshal(text, &common); err != nil || len(common.Defs) != 13 {
		t.Fatalf("%d definitions, %v", len(common.Defs), err)
	}
	docs := slices.Clone(wrongValues)
	docs = append(docs, jwk, `{"minutes":1,"money":2,"effort":"low"}`, `{"amount":1,"currency":"EUR"}`, `{"start":"2026-11-03T09:05:00Z","end":"2026-11-03T09:05:00Z"}`,
		`{"kind":"task","id":"`+ulid+`"}`, `{"kind":"task","id":"`+ulid+`","revision":1}`)
	for name := range common.Defs {
		ours, theirs := we.of(t, "common.json#/$defs/"+name), they.of(t, "common.json#/$defs/"+name)
		taken := 0
		for _, doc := range docs {
			a, b := valid(t, ours, []byte(doc)), valid(t, theirs, []byte(doc))
			if a != b {
				t.Errorf("%s %.80s: ours says %v, theirs %v", name, doc, a, b)
			}
			if a {
				taken++
			}
		}
		if taken == 0 {
			t.Errorf("%s takes nothing", name)
		}
	}
}

func TestThereAre24Schemas(t *testing.T) {
	names := coalition.Names()
	if len(names) != 24 || !slices.IsSorted(names) || len(samples) != 23 {
		t.Errorf("%d: %v", len(names), names)
	}
	for _, s := range samples {
		if !slices.Contains(names, s.name) {
			t.Errorf("there is no schema %s", s.name)
		}
	}
	for _, name := range []string{"", "answer.json", "Answer", "unknown"} {
		if text, ok := coalition.Schema(name); ok {
			t.Errorf("%s is %s", name, text)
		}
	}
}
