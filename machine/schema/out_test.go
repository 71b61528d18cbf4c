package schema_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/machine/schema"
)

// answer has members of every kind that may be nil.
type answer struct {
	Choice  *choice            `json:"choice" enum:"yes,no"`
	Share   *share             `json:"share"`
	List    []*int             `json:"list"`
	Left    []string           `json:"left,omitempty"`
	Map     map[string][]int   `json:"map"`
	Inner   *struct{ N int }   `json:"inner"`
	Raw     json.RawMessage    `json:"raw"`
	Any     any                `json:"any"`
	At      time.Time          `json:"at"`
	Bytes   []byte             `json:"bytes,omitempty"`
	Number  json.Number        `json:"number"`
	Pointer **struct{ N *int } `json:"pointer"`
}

func TestWhatEncodingJSONWritesFitsTheSchemaOfAnAnswer(t *testing.T) {
	s := made(t, schema.Out, reflect.TypeFor[*answer]())
	ref := machinetest.Schema(t, s.Text())
	yes, one := choice("yes"), 1
	inner := &struct{ N *int }{}
	for _, a := range []answer{
		{},
		{Choice: &yes, Share: &share{"1"}, List: []*int{nil, &one}, Left: []string{}, Map: map[string][]int{"a": nil, "b": {1}}, Inner: &struct{ N int }{1},
			Raw: json.RawMessage(`[1]`), Any: 1, At: time.Unix(0, 0), Bytes: []byte{0}, Number: "1.5", Pointer: &inner},
	} {
		if text := canon.MustMarshal(a); !sameVerdict(t, s, ref, text) {
			t.Errorf("%s: %+v", text, s.Check(text))
		}
	}
	full := string(canon.MustMarshal(answer{}))
	for text, want := range map[string]bool{
		strings.Replace(full, `{`, `{"later":1,`, 1):                       true,
		strings.Replace(full, `"left"`, `"x"`, 1):                          true,
		strings.Replace(full, `"choice":null`, `"choice":"maybe"`, 1):      false,
		strings.Replace(full, `"choice":null,`, ``, 1):                     false,
		strings.Replace(full, `"inner":null`, `"inner":{"N":null}`, 1):     false,
		strings.Replace(full, `"list":null`, `"left":null,"list":null`, 1): false,
		strings.Replace(full, `"map":null`, `"map":{"a":[null]}`, 1):       false,
	} {
		if got := sameVerdict(t, s, ref, []byte(text)); got != want {
			t.Errorf("%s: taken is %v", text, got)
		}
	}
}

func TestBytesAreCountedBesideTheSchema(t *testing.T) {
	s := in[struct {
		Text  string          `json:"text,omitempty" maxBytes:"3" doc:"A word."`
		Raw   json.RawMessage `json:"raw,omitempty" maxBytes:"9" type:"object"`
		Texts []string        `json:"texts,omitempty" maxBytes:"1"`
	}](t)
	if text := string(s.Text()); !strings.Contains(text, `"description":"A word. At most 3 bytes."`) || !strings.Contains(text, `"description":"At most 9 bytes."`) {
		t.Error(text)
	}
	for text, want := range map[string]string{
		`{"text":"abc"}`: "", `{"text":"\u0061\u0062c"}`: "", `{"text":"éé"}`: "text has 4 bytes",
		`{"raw":{"a":123}}`: "", `{"raw":{"a":1234}}`: "raw has 10 bytes", `{"texts":["a","b"]}`: "", `{"texts":["a","é"]}`: "texts[1] has 2 bytes",
	} {
		if v := s.Check([]byte(text)); (v == nil) != (want == "") || v != nil && v.Message != want {
			t.Errorf("%s: %+v", text, v)
		}
	}
}

func TestATypeIsCompiledOnce(t *testing.T) {
	if in[body](t) != in[*body](t) {
		t.Error("compiled again")
	}
	if made(t, schema.Out, reflect.TypeFor[body]()) == in[body](t) {
		t.Error("an answer's schema is that of what comes in")
	}
}
