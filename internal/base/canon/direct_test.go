package canon

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"
)

type upperText string

func (u *upperText) UnmarshalText(text []byte) error {
	*u = upperText(strings.ToUpper(string(text)))
	return nil
}

type flatSample struct {
	S string          `json:"s,omitempty"`
	I int             `json:"i"`
	U uint64          `json:"u"`
	R json.RawMessage `json:"r"`
	L slog.Level      `json:"l"` // decodes itself, and may refuse
	N json.Number     `json:"n"`
	T upperText       `json:"t"`
	P *string         `json:"p"`
}

const flatText = `{"s":"a","i":-1,"u":2,"r":{"a":[0.5,null]},"l":"WARN"}`

type nestedSample struct {
	flatSample
	B        bool                    `json:"b"`
	F        float64                 `json:"f"`
	Small    int8                    `json:"h"`
	Byte     uint8                   `json:"y"`
	Bytes    []byte                  `json:"z"`
	List     []nestedSample          `json:"a"`
	Map      map[string]nestedSample `json:"m"`
	Keyed    map[upperText]int       `json:"k"`
	Next     *nestedSample           `json:"x"`
	Any      any                     `json:"e"`
	Skipped  int                     `json:"-"`
	Untagged []string
	Pair     [2]flatSample `json:"w"`
}

const nestedText = ` { "b":true, "f":-1.5e3, "h":-128, "a":[{"s":"\u003cé"},{"a":[]}], "m":{"k":{"p":"v"},"l":{}}, "x":{"x":null,"r":null}, "Untagged":["u"], "w":[{"i":1},{}] } `

func TestFlatAndNestedObjectsTakeTheFastPath(t *testing.T) {
	if !decodeDirect([]byte(flatText), &flatSample{I: 1}) || !decodeDirect([]byte(nestedText), new(nestedSample)) {
		t.Error("it is left to encoding/json")
	}
}

func sameAsUnmarshal[T any](t *testing.T, raw []byte, start T) {
	sameFrom(t, raw, func() T { return start })
}

func sameFrom[T any](t *testing.T, raw []byte, start func() T) {
	got, want := start(), start()
	err, wantErr := Unmarshal(raw, &got), json.Unmarshal(raw, &want)
	if fmt.Sprint(err) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got, want) {
		t.Errorf("%q: %+v, %v; encoding/json has %+v, %v", raw, got, err, want, wantErr)
	}
	if decodeDirect(raw, new(T)) && exactNames(raw, reflect.TypeFor[T]()) != nil {
		t.Errorf("%q: the fast path takes an unknown name", raw)
	}
}

func FuzzUnmarshal(f *testing.F) {
	for _, text := range []string{flatText, `{"other":{"s":[1]},"i":1}`, `{"S":"a"}`, `{"\u017f":"a"}`, `{"other":[1,}`, `{"w":[{"i":1}]}`, `{"w":[{},{},{"i":1}]}`, `{"w":null}`, `{"w":[]}`, flatText + "x", `{}`, `{"s":"a",}`, `{"s":"a"`, `{"i":1}`, `{"i":"1"}`, nestedText, nestedText[:40], `null`, `[1,]`,
		`{"a":[{"i":1},{"i":2}],"a":[{"u":3}]}`, `{"x":{"i":1},"x":{"u":2}}`, `{"m":{"k":{"i":1}},"m":{"k":{"u":2}}}`, `{"Skipped":1}`, `{"untagged":[]}`} {
		f.Add([]byte(text))
	}
	for _, name := range "siurlntpSbfhyzamkxe-" {
		for _, value := range []string{`"b"`, `"\n"`, "\"\xff\"", "null", "-0", "01", "1e2", "9223372036854775808", "[1]", "[1", "[]", "256", "1e999", "true", "falsetrue", `{"k":1}`, `{"k":{"i":"x"}}`, `"\ud800"`} {
			f.Add(fmt.Appendf(nil, `{"s":"a","%c":%s,"u":7}`, name, value))
		}
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		sameAsUnmarshal(t, raw, flatSample{S: "kept", I: 3})
		sameAsUnmarshal(t, raw, struct{ flatSample }{})
		sameAsUnmarshal(t, raw, struct {
			I int `json:"i,string"`
		}{})
		sameAsUnmarshal(t, raw, nestedSample{})
		sameFrom(t, raw, func() nestedSample {
			return nestedSample{B: true, List: []nestedSample{{F: 1}}, Map: map[string]nestedSample{"k": {F: 2}, "old": {}}, Next: &nestedSample{F: 3}}
		})
		sameAsUnmarshal(t, raw, struct {
			Outer string `json:"s"`
			flatSample
		}{})
		sameAsUnmarshal[[]int](t, raw, nil)
		sameAsUnmarshal[map[string]*float64](t, raw, nil)
		sameAsUnmarshal[any](t, raw, nil)
	})
}
