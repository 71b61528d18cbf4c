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

func TestAFlatObjectTakesTheFastPath(t *testing.T) {
	if !decodeFlat([]byte(flatText), new(flatSample)) {
		t.Error("it is left to encoding/json")
	}
}

func sameAsUnmarshal[T any](t *testing.T, raw []byte, start T) {
	got, want := start, start
	err, wantErr := Unmarshal(raw, &got), json.Unmarshal(raw, &want)
	if fmt.Sprint(err) != fmt.Sprint(wantErr) || !reflect.DeepEqual(got, want) {
		t.Errorf("%q: %+v, %v; encoding/json has %+v, %v", raw, got, err, want, wantErr)
	}
	if decodeFlat(raw, new(T)) && exactNames(raw, reflect.TypeFor[T]()) != nil {
		t.Errorf("%q: the fast path takes an unknown name", raw)
	}
}

func FuzzUnmarshal(f *testing.F) {
	for _, text := range []string{flatText, flatText + "x", `{}`, `{"s":"a",}`, `{"s":"a"`, `{"i":1}`, `{"i":"1"}`} {
		f.Add([]byte(text))
	}
	for _, name := range "siurlntpS" {
		for _, value := range []string{`"b"`, `"\n"`, "\"\xff\"", "null", "-0", "01", "1e2", "9223372036854775808", "[1]", "[1"} {
			f.Add(fmt.Appendf(nil, `{"s":"a","%c":%s,"u":7}`, name, value))
		}
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		sameAsUnmarshal(t, raw, flatSample{S: "kept", I: 3})
		sameAsUnmarshal(t, raw, struct{ flatSample }{})
		sameAsUnmarshal(t, raw, struct {
			I int `json:"i,string"`
		}{})
		sameAsUnmarshal[any](t, raw, nil)
	})
}
