package canon

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"testing"
	"time"
)

// Types that encode themselves, as values or only through a pointer.
type (
	valueJSON   []byte
	pointerJSON string
	valueText   string
	pointerText string
	neverZero   int
)

func (v valueJSON) MarshalJSON() ([]byte, error)    { return v, nil }
func (v valueJSON) MarshalText() ([]byte, error)    { return v, nil }
func (p *pointerJSON) MarshalJSON() ([]byte, error) { return []byte(`{"b": 1, "a": 2}`), nil }
func (p *pointerText) MarshalText() ([]byte, error) { return []byte("*" + *p), nil }
func (neverZero) IsZero() bool                      { return false }

func (v valueText) MarshalText() ([]byte, error) {
	if v == "fail" {
		return nil, errors.New("no text")
	}
	return []byte("=" + v), nil
}

// inEveryPlace returns values that hold v in each kind of container, with and without an address.
func inEveryPlace[T any](v T) []any {
	type inner struct {
		Zero T `json:"zero,omitzero"`
		Both T `json:",omitempty,omitzero"`
	}
	type outer struct {
		Empty T `json:"z,omitempty"`
		inner
	}
	type plain struct {
		Z T
		A *T `json:"a,omitempty"`
	}
	type quoted struct {
		V T
		N int `json:"n,string"`
	}
	o := outer{v, inner{v, v}}
	return []any{v, &v, o, &o, outer{}, plain{v, &v}, &plain{Z: v}, quoted{V: v}, []quoted{{V: v}}, []T{v, v}, []T{}, []T(nil), [1]T{v},
		[]*T{nil}, []any{v, nil}, map[string]T{"b": v, "a": v, "c": v}, map[int]T{2: v, 10: v}, map[string]T{}, struct{ *inner }{}}
}

func sameAsMarshal(t *testing.T, v any) {
	for _, s := range []style{standard, unescaped} {
		var line bytes.Buffer
		reference := json.NewEncoder(&line)
		reference.SetEscapeHTML(s == standard)
		wantErr := reference.Encode(v)
		got := ""
		err := lend(v, s, func(text []byte) { got = string(text) + "\n" })
		if got != line.String() || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%T in style %d: %q, %v; encoding/json has %q, %v", v, s, got, err, &line, wantErr)
		}
		if want, err := Canonicalize(line.Bytes()); err == nil && s == unescaped {
			if got, err := Marshal(v); !bytes.Equal(got, want) {
				t.Errorf("%T: canonical %q, %v; want %q", v, got, err, want)
			}
		}
	}
}

func FuzzEncoder(f *testing.F) {
	for i, text := range []string{"", "plain", "fail", `"<"`, `">"`, `"&"`, "\"\u2028\"", "\"\u2029\"", "—é\x7f", "a\xff", "\b\f\n\x01\\", "a,", "1.0", "1,", "[1", flatText, nestedText} {
		f.Add(text, int64(i%3-1)<<(4*i))
	}
	f.Fuzz(func(t *testing.T, s string, n int64) {
		var nested nestedSample
		_ = json.Unmarshal([]byte(s), &nested) // whatever it fills
		for _, values := range [][]any{
			inEveryPlace(s), inEveryPlace(n), inEveryPlace(uint8(n)), inEveryPlace(uint64(n)), inEveryPlace(n > 0), inEveryPlace(math.Float64frombits(uint64(n))),
			inEveryPlace([]byte(s)), inEveryPlace(json.RawMessage(s)), inEveryPlace(json.Number(s)), inEveryPlace(nested),
			inEveryPlace(valueJSON(s)), inEveryPlace(valueJSON(nil)), inEveryPlace(pointerJSON(s)), inEveryPlace(valueText(s)), inEveryPlace(pointerText(s)),
			inEveryPlace(neverZero(n)), inEveryPlace(time.Unix(n, 0).UTC()), inEveryPlace(map[valueText]int{valueText(s): 1}),
			inEveryPlace[encoding.TextMarshaler](valueJSON(s)), inEveryPlace[any](nil), inEveryPlace([1]int64{n}), inEveryPlace[func()](nil),
		} {
			for _, v := range values {
				sameAsMarshal(t, v)
			}
		}
	})
}

func TestACycleIsAnError(t *testing.T) {
	cycle := &nestedSample{}
	cycle.Next = cycle
	sameAsMarshal(t, cycle)
}
