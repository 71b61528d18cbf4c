package deliberation

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/machine"
)

func TestDecodeReturnsThisPackagesBodiesOrARefusal(t *testing.T) {
	t.Parallel()
	const round = `"round":"01JD0000000000000000000000"`
	for _, c := range []struct{ verb, body, want string }{
		{"open", `{"title":"t","domain":"d","windows":{"collect_ms":5}}`, "*deliberation.OpenBody"},
		{"position", `{` + round + `,"answer":1}`, "*deliberation.PositionBody"},
		{"done", `{` + round + `}`, "*deliberatic.DoneBody"},
		{"open", `{"title":"t","domain":"d","evaluators":["ada"]}`, machine.CodeMalformed}, // OpenBody would drop the field
		{"done", `{}`, machine.CodeMalformed},
		{"done", `{`, machine.CodeMalformed},
		{"dance", `{}`, machine.CodeUnknownKind},
	} {
		body, err := Decode(Name+"."+c.verb, json.RawMessage(c.body))
		got := fmt.Sprintf("%T", body)
		if r, ok := machine.IsRefusal(err); ok {
			got = r.Code
		}
		if got != c.want {
			t.Errorf("%s %s: got %s (%v), want %s", c.verb, c.body, got, err, c.want)
		}
	}
}

func TestTheDeprecatedLimitsAreThoseOfTheSchema(t *testing.T) {
	t.Parallel()
	var open struct {
		Properties map[string]struct{ MaxLength, MaxItems, Maximum float64 }
	}
	for _, k := range New().Kinds() {
		if k.Name == string(deliberatic.KindOpen) {
			if err := json.Unmarshal(k.Schema, &open); err != nil {
				t.Fatal(err)
			}
		}
	}
	p := open.Properties
	if got, want := [...]float64{p["title"].MaxLength, p["options"].MaxItems, p["tau_nano"].Maximum}, [...]float64{MaxTitle, MaxOptions, MaxTau}; got != want {
		t.Fatalf("the schema has the limits %v, want %v", got, want)
	}
}
