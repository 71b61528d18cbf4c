package schema_test

import (
	"strings"
	"testing"

	"github.com/deliberd/deliberd/machine/schema"
)

func TestAViolationSaysWhatIsWrongWhereAndWhatToDo(t *testing.T) {
	s := in[body](t)
	const whole = "give a whole number from 0 to 9007199254740991"
	for text, want := range map[string]schema.Violation{
		`"choice":"maybe"`: {Path: "choice", Code: "invalid_choice", Message: `choice is "maybe"`, Fix: "use yes, no or abstain"},
		`"choice":7`:       {Path: "choice", Code: "invalid_choice", Message: `choice is 7`, Fix: "use yes, no or abstain"},
		`"choice":null`:    {Path: "choice", Code: "invalid_choice", Message: `choice is null`, Fix: "leave it out, or use yes, no or abstain"},
		`"chioce":"yes"`:   {Path: "chioce", Message: `there is no member "chioce"`, Fix: "did you mean choice?"},

		`"windows":{"collect_ms":0}`: {Path: "windows.collect_ms", Code: "out_of_range", Message: "windows.collect_ms is 0", Fix: "give a whole number from 1 to 2592000000"},
		`"windows":{"collectMs":1}`:  {Path: "windows.collectMs", Message: `there is no member "windows.collectMs"`, Fix: "did you mean collect_ms?"},
		`"windows":{"x":1}`:          {Path: "windows.x", Message: `there is no member "windows.x"`, Fix: "the only member is collect_ms"},

		`"voters":[{"id":"a"},{"id":"b c"}]`: {Path: "voters[1].id", Code: "bad_voter", Message: `voters[1].id is "b c"`, Fix: "give a principal's id: 1 to 128 characters of A-Z a-z 0-9 . _ : @ / -"},
		`"voters":[{"id":"a","weight":0}]`:   {Path: "voters[0].weight", Code: "out_of_range", Message: `voters[0].weight is 0`, Fix: "give a whole number from 1 to 9007199254740991"},
		`"voters":[]`:                        {Path: "voters", Message: "voters has 0 items", Fix: "give a list of 1 to 3 items"},
		`"tags":["a","b","\u0061"]`:          {Path: "tags[2]", Message: `tags[2] is "a" again`, Fix: "list it once"},
		`"weights":{"x":0}`:                  {Path: "weights.x", Code: "out_of_range", Message: "weights.x is 0", Fix: "give a whole number from 1 to 255"},

		`"tau":10`:                 {Path: "tau", Code: "out_of_range", Message: "tau is 10", Fix: "give a number of at least 0 and below 10"},
		`"tau":"1"`:                {Path: "tau", Message: `tau is "1"`, Fix: "give a number of at least 0 and below 10"},
		`"tau":1,"tau_nano":1`:     {Path: "tau", Message: "tau stands beside tau_nano", Fix: "give one of tau and tau_nano only"},
		`"count":1.5`:              {Path: "count", Message: "count is 1.5", Fix: whole},
		`"count":-1`:               {Path: "count", Code: "out_of_range", Message: "count is -1", Fix: whole},
		`"count":1e300`:            {Path: "count", Code: "out_of_range", Message: "count is 1e300", Fix: whole},
		`"task":[1]`:               {Path: "task", Message: "task is a list", Fix: "give an object"},
		`"share":{}`:               {Path: "share", Message: "share is an object", Fix: "Write a number or its digits."},
		`"share":2`:                {Path: "share", Code: "out_of_range", Message: "share is 2", Fix: "give a number from 0 to 1"},
		`"a":1`:                    {Path: "a", Message: "a is 1", Fix: "use true or false"},
		`"slug":"A"`:               {Path: "slug", Message: `slug is "A"`, Fix: "give a text that matches ^[a-z]+(-[a-z]+)*$"},
		`"domain":"a.b.c.d.e.f.g"`: {Path: "domain", Message: "domain has 13 characters", Fix: "give a domain such as risk.credit: labels of letters, digits, _ and - joined by points, at most 12 characters"},
		`"slug":"` + strings.Repeat("É", 60) + `"`: {Path: "slug", Message: `slug is "` + strings.Repeat("É", 39) + `…"`, Fix: "give a text that matches ^[a-z]+(-[a-z]+)*$"},
	} {
		got := s.Check([]byte(`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","domain":"a","title":"x",` + text + `}`))
		if strings.HasPrefix(text, `"domain"`) {
			got = s.Check([]byte(`{` + text + `}`))
		}
		if got == nil || *got != want {
			t.Errorf("%s\n got %+v\nwant %+v", text, got, want)
		}
	}
}

func TestWhatIsMissingIsExplained(t *testing.T) {
	s := in[body](t)
	for text, want := range map[string]schema.Violation{
		`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV"}`:             {Path: "title", Message: "title is missing", Fix: "What it is about."},
		`{"title":"x"}`:                                   {Path: "id", Message: "id is missing", Fix: "give a ULID: 26 characters of 0-9 and A-Z without I, L, O and U"},
		`{"id":"01ARZ3NDEKTSV4RRFFQ69G5FAV","title":"x"}`: {Path: "domain", Message: "neither domain nor voters is given", Fix: "give domain or voters"},
		`{"title":""}`:                                    {Path: "title", Message: `title is ""`, Fix: "give a text of 1 to 5 characters"},
		`{"title":"twelve chars"}`:                        {Path: "title", Message: `title has 12 characters`, Fix: "give a text of 1 to 5 characters"},
	} {
		if got := s.Check([]byte(text)); got == nil || *got != want {
			t.Errorf("%s\n got %+v\nwant %+v", text, got, want)
		}
	}
	if got := s.Check([]byte(`{"title":null}`)); got == nil || got.Fix != "give a text of 1 to 5 characters" {
		t.Errorf("%+v", got)
	}
	if got := in[struct{}](t).Check([]byte(`[]`)); got == nil || *got != (schema.Violation{Message: "what was sent is a list", Fix: "give an object without members: {}"}) {
		t.Errorf("%+v", got)
	}
}

func TestAdviceNamesTheBounds(t *testing.T) {
	s := in[struct {
		Low   float64 `json:"low,omitempty" minimum:"-1"`
		High  float64 `json:"high,omitempty" maximum:"-1e-7"`
		Above float64 `json:"above,omitempty" exclusiveMinimum:"1"`
		Open  float64 `json:"open,omitempty" exclusiveMinimum:"0" exclusiveMaximum:"1e21"`
		Some  string  `json:"some,omitempty" minLength:"1"`
		Few   string  `json:"few,omitempty" maxLength:"3"`
		None  *struct {
		} `json:"none,omitempty"`
	}](t)
	for text, want := range map[string]string{
		`{"low":-2}`: "give a number of at least -1", `{"high":0}`: "give a number of at most -1e-07", `{"above":1}`: "give a number above 1",
		`{"open":0}`: "give a number above 0 and below 1000000000000000000000", `{"some":""}`: "give a text that is not empty",
		`{"few":"four"}`: "give a text of at most 3 characters", `{"none":{"x":1}}`: "leave it out; there are no members here",
	} {
		if got := s.Check([]byte(text)); got == nil || got.Fix != want {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestAMissingMemberHasItsCode(t *testing.T) {
	s := in[struct {
		Voter voter `json:"voter" code:"no_voter"`
	}](t)
	for text, code := range map[string]string{`{}`: "no_voter", `{"voter":1}`: "no_voter", `{"voter":{}}`: "bad_voter", `{"voter":{"x":1}}`: ""} {
		if got := s.Check([]byte(text)); got == nil || got.Code != code {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestTheNearestNameIsProposed(t *testing.T) {
	s := in[struct {
		Rate, Date, Abcdxy, Abcdex string
		CollectMS                  int `json:"collect_ms"`
	}](t)
	for name, want := range map[string]string{"dtae": "Date", "abcdez": "Abcdex", "date": "Date", "collectMs": "collect_ms", "colect_ms": "collect_ms", "x": "", "": ""} {
		if want = "did you mean " + want + "?"; name == "x" || name == "" {
			want = "the members are Rate, Date, Abcdxy, Abcdex and collect_ms"
		}
		if got := s.Check([]byte(`{"` + name + `":1}`)); got == nil || got.Fix != want {
			t.Errorf("%q: %+v", name, got)
		}
	}
}
