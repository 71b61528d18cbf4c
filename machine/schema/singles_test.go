package schema_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/machine/schema"
)

// singles calls f with every text that differs from v in one place: a value is
// another one, a member or an item is gone or there is one more.
func singles(v any, f func(any)) {
	for _, other := range values {
		f(json.RawMessage(other))
	}
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			left := maps.Clone(v)
			delete(left, name)
			f(left)
			singles(v[name], func(other any) {
				changed := maps.Clone(v)
				changed[name] = other
				f(changed)
			})
		}
	case []any:
		f(append(slices.Clone(v), v[0]))
		f(slices.Clone(v)[1:])
		singles(v[0], func(other any) { f(append([]any{other}, v[1:]...)) })
	}
}

func TestEverySingleChangeIsJudgedAsTheTextOfTheSchemaDoes(t *testing.T) {
	s := in[body](t)
	ref := machinetest.Schema(t, s.Text())
	for _, text := range good {
		var doc map[string]any
		if err := json.Unmarshal([]byte(text), &doc); err != nil {
			t.Fatal(err)
		}
		try := func(v any) { sameVerdict(t, s, ref, canon.MustMarshal(v)) }
		singles(doc, try)
		for _, name := range names { // one member more
			for _, value := range values {
				more := maps.Clone(doc)
				more[name] = json.RawMessage(value)
				try(more)
			}
		}
	}
}

// The words are for agents, who see nothing but this text.
func TestTheTextSaysEveryRuleAndItsWords(t *testing.T) {
	for want, v := range map[string]any{
		`{"additionalProperties":false,"properties":{},"type":"object"}`: struct{}{},
		`{"additionalProperties":false,"not":{"required":["a","b"]},"properties":{"a":{"description":"One.","minLength":1,"type":"string"},"b":{"exclusiveMaximum":1,"type":"number"}},"type":"object"}`: struct {
			_ struct{} `atMostOne:"a,b"`
			A string   `json:"a,omitempty" doc:"One." minLength:"1"`
			B float64  `json:"b,omitempty" exclusiveMaximum:"1"`
		}{},
		`{"additionalProperties":false,"allOf":[{"not":{"required":["a","b"]}},{"anyOf":[{"required":["a"]},{"required":["b"]}]}],"properties":{"a":{"type":"boolean"},"b":{"type":"boolean"}},"type":"object"}`: struct {
			_ struct{} `atMostOne:"a,b" atLeastOne:"a,b"`
			A bool     `json:"a,omitempty"`
			B bool     `json:"b,omitempty"`
		}{},
		`{"additionalProperties":false,"properties":{"pair":{"items":{"type":"boolean"},"maxItems":2,"minItems":2,"type":"array"},"share":{"description":"Of all. Write a number or its digits.","type":["number","string"]}},"required":["pair","share"],"type":"object"}`: struct {
			Pair  [2]bool `json:"pair"`
			Share share   `json:"share" doc:"Of all."`
		}{},
	} {
		if got := made(t, schema.In, reflect.TypeOf(v)).Text(); string(got) != want {
			t.Errorf("\n got %s\nwant %s", got, want)
		}
	}
}

func TestAStructHasAtMostAsManyMembersAsAreCounted(t *testing.T) {
	for n, good := range map[int]bool{64: true, 65: false} {
		var fields []reflect.StructField
		for i := range n {
			fields = append(fields, reflect.StructField{Name: fmt.Sprintf("M%d", i), Type: reflect.TypeFor[bool]()})
		}
		if _, err := schema.In(reflect.StructOf(fields)); (err == nil) != good {
			t.Errorf("%d members: %v", n, err)
		}
	}
}

func TestAWholeNumberFitsItsGoType(t *testing.T) {
	type ints struct {
		I8  int8   `json:"i8,omitempty"`
		I16 int16  `json:"i16,omitempty"`
		I32 int32  `json:"i32,omitempty"`
		I64 int64  `json:"i64,omitempty"`
		I   int    `json:"i,omitempty"`
		U8  uint8  `json:"u8,omitempty"`
		U16 uint16 `json:"u16,omitempty"`
		U32 uint32 `json:"u32,omitempty"`
		U64 uint64 `json:"u64,omitempty"`
		U   uint   `json:"u,omitempty"`
	}
	s := in[ints](t)
	ref := machinetest.Schema(t, s.Text())
	for i := range reflect.TypeFor[ints]().NumField() {
		name, _, _ := strings.Cut(reflect.TypeFor[ints]().Field(i).Tag.Get("json"), ",")
		for _, end := range []int64{0, math.MaxInt8, math.MinInt8, math.MaxUint8, math.MaxInt16, math.MinInt16, math.MaxUint16, math.MaxInt32, math.MinInt32, math.MaxUint32, canon.MaxInteger, -canon.MaxInteger} {
			for n := end - 1; n <= end+1; n++ {
				text := fmt.Appendf(nil, `{"%s":%d}`, name, n)
				want := json.Unmarshal(text, new(ints)) == nil && n <= canon.MaxInteger && n >= -canon.MaxInteger
				if got := sameVerdict(t, s, ref, text); got != want {
					t.Errorf("%s: taken is %v", text, got)
				}
			}
		}
	}
	for tag, bad := range map[string]bool{
		`minimum:"-128"`: false, `minimum:"-129"`: true, `maximum:"127"`: false, `maximum:"128"`: true, `minimum:"5" maximum:"5"`: false,
		`exclusiveMinimum:"4" maximum:"5"`: false, `exclusiveMinimum:"5" maximum:"5"`: true, `minimum:"5" exclusiveMaximum:"5"`: true,
	} {
		if _, err := schema.In(tagged(int8(0), tag)); (err != nil) != bad {
			t.Errorf("%s: %v", tag, err)
		}
	}
}
