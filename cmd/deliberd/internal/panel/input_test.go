package panel

import (
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	encoding "golang.org/x/text/encoding/unicode"

	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/registry"
)

const panelFile = `# A comment with ü.
models:
  - small
  - model: large@https://llm.example/v1
    key_env: EXAMPLE_KEY
    id: large
    request: {max_tokens: 4096, options: {num_ctx: 8192}}
  - command: claude -p
domain: code.review
debate: 0
model_timeout: 90s
review_below: 0.8
review_overruled: yes
review_dissent: true
`

func TestAPanelFileIsReadAsEditorsSaveIt(t *testing.T) {
	t.Parallel()
	want := Config{
		Seats: []Seat{{Spec: llm.Spec{Name: "small"}}, {Spec: llm.Spec{Name: "large", BaseURL: "https://llm.example/v1"}, KeyEnv: "EXAMPLE_KEY", Agent: "large",
			Request: map[string]any{"max_tokens": 4096, "options": map[string]any{"num_ctx": 8192}}}, {Command: "claude -p"}},
		Rules: Rules{Domain: "code.review", Timeout: 90 * time.Second, ReviewBelow: 0.8, ReviewOverruled: true, ReviewDissent: true},
	}
	windows := strings.ReplaceAll(panelFile, "\n", "\r\n")
	little, _ := encoding.UTF16(encoding.LittleEndian, encoding.UseBOM).NewEncoder().String(windows)
	big, _ := encoding.UTF16(encoding.BigEndian, encoding.UseBOM).NewEncoder().String(panelFile)
	for _, text := range []string{panelFile, "\ufeff" + windows, little, big} {
		if got, err := Parse("panel.yaml", []byte(text)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q gives %+v: %v", text, got, err)
		}
	}
}

func TestAWrongPanelFileIsRefusedWithItsLineAndWithoutItsValues(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                  "is empty",
		"- a":                               "line 1: expected a mapping",
		"models: [a]\nmodles: [b]":          `line 2: unknown key "modles"`,
		"models: [a]\nmodels: [b]":          "line 2: models is given twice",
		"models: a":                         "line 1: expected a list",
		"models: [a]\ndebate: 1.5":          "line 2: expected a whole number",
		"models: [a]\nmodel_timeout: 90":    "line 2: expected a duration",
		"models: [a]\nreview_below: high":   "line 2: expected a probability",
		"models: [a]\n---\nmodels: [b]":     "more than one document",
		"models:\n- {model: a, request: 5}": "line 2: expected a mapping of request fields",
		"models:\n- {model: a, request: {t: .nan}}":   "line 2: the request fields cannot",
		"models:\n- {model: a, max_tokens: 5}":        "belongs in a model's request",
		"models:\n- {model: a, command: b}":           "line 2: a seat with a command has no model",
		"models:\n- command: [a, b]":                  "line 2: expected a command line",
		"models:\n\t- a":                              "line 2",
		"models:\n- id: a":                            "line 2: the model's name is missing",
		"models:\n- model: a\n  api_key: SECRET":      "line 3: unknown key \"api_key\"; an API key belongs",
		"models:\n- model: a\n  key_env: sk-SECRET":   "line 2: key_env must be the name",
		"models:\n- a@https://me:SECRET@llm.example":  "line 2: the URL holds credentials",
		"models:\n- a@https://llm.example?key=SECRET": "line 2: the URL holds credentials",
	} {
		_, err := Parse("panel.yaml", []byte(text))
		if e := wantCode(t, err, CodeBadPanel); !strings.Contains(regexp.MustCompile(`, column \d+`).ReplaceAllString(e.Message, ""), want) || strings.Contains(e.Message, "SECRET") {
			t.Errorf("%q: got %q, want %q", text, e.Message, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(panelFile))
	f.Add([]byte("models: &a [*a]\ndebate: *a"))
	f.Fuzz(func(t *testing.T, text []byte) {
		_, err := Parse("panel.yaml", text)
		if _, ok := machine.IsRefusal(err); err != nil && !ok {
			t.Errorf("an error without a code: %v", err)
		}
	})
}

func TestEverySeatGetsItsOwnLastingIdentity(t *testing.T) {
	t.Parallel()
	c := Config{Rules: DefaultRules()}
	for _, text := range []string{"a", "a@localhost:11434/v1/", "b@https://x.example/v1", "b@https://me:pw@y.example/api/v1", "c+d", "c~d", strings.Repeat("e", 200)} {
		spec, err := llm.ParseSpec(text)
		if err != nil {
			t.Fatal(err)
		}
		c.Seats = append(c.Seats, Seat{Spec: spec})
	}
	p, err := New(c, func(string) string { return "" }, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []Member{{Agent: "a@127.0.0.1:11434", Label: "a"}, {Agent: "a@127.0.0.1:11434/2", Label: "a #2"},
		{Agent: "b@x.example", Label: "b@x.example"}, {Agent: "b@y.example/api", Label: "b@y.example/api"}} {
		if m := p.members[i]; m.Agent != want.Agent || m.Label != want.Label {
			t.Errorf("seat %d is %s (%s), want %s (%s)", i, m.Agent, m.Label, want.Agent, want.Label)
		}
	}
	if ids := p.agents(); len(slices.Compact(ids)) != len(c.Seats) || !registry.ValidID(p.members[6].Agent) {
		t.Errorf("IDs %v are not all valid and different", ids)
	}
}

func TestWhatCannotOpenARoundIsRefusedBeforeAnythingIsDone(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*Config, *Question)
		code   string
	}{
		"no model":                        {func(c *Config, _ *Question) { c.Seats = nil }, CodeBadPanel},
		"an unset key":                    {func(c *Config, _ *Question) { c.Seats[0].KeyEnv = "UNSET" }, CodeBadPanel},
		"one ID twice":                    {func(c *Config, _ *Question) { c.Seats[0].Agent = "x"; c.Seats = append(c.Seats, c.Seats[0]) }, CodeBadPanel},
		"a method":                        {func(c *Config, _ *Question) { c.Method = "vote" }, CodeBadPanel},
		"a domain":                        {func(c *Config, _ *Question) { c.Domain = "Two Words" }, CodeBadPanel},
		"a needless doubt":                {func(c *Config, _ *Question) { c.Method, c.ReviewOverruled = "rectified", true }, CodeBadPanel},
		"too many answers":                {func(c *Config, _ *Question) { c.MinAnswers = 2 }, CodeBadPanel},
		"a long debate":                   {func(c *Config, _ *Question) { c.Debate = MaxDebate + 1 }, CodeBadPanel},
		"no question":                     {func(_ *Config, q *Question) { q.Text = " \x1b[0m" }, CodeBadQuestion},
		"a task that is no object":        {func(_ *Config, q *Question) { q.Task = []byte(`[1]`) }, CodeBadQuestion},
		"a task with a panel":             {func(_ *Config, q *Question) { q.Task = []byte(`{"panel": 1}`) }, CodeBadQuestion},
		"a needless measurement":          {func(c *Config, _ *Question) { c.Method, c.Measure = "rectified", "true" }, CodeBadPanel},
		"one option":                      {func(_ *Config, q *Question) { q.Options = []string{"a"} }, CodeBadQuestion},
		"equal options":                   {func(_ *Config, q *Question) { q.Options = []string{"Yes", "yes."} }, CodeBadQuestion},
		"a type":                          {func(_ *Config, q *Question) { q.Type = "date" }, CodeBadQuestion},
		"equal numbers":                   {func(_ *Config, q *Question) { q.Type, q.Options = Number, []string{"1,000", "1000.0"} }, CodeBadQuestion},
		"an option of another type":       {func(_ *Config, q *Question) { q.Type, q.Options = Number, []string{"1", "two"} }, CodeBadQuestion},
		"a requirement of another type":   {func(_ *Config, q *Question) { q.Type, q.Require = Number, []string{"two"} }, CodeBadQuestion},
		"a requirement that is no option": {func(_ *Config, q *Question) { q.Options, q.Require = []string{"yes", "no"}, []string{"safe"} }, CodeBadQuestion},
		"much context": {func(_ *Config, q *Question) {
			q.Context = []Document{{Name: "a", Text: strings.Repeat("x", MaxContext)}, {Name: "b", Text: "x"}}
		}, CodeBadQuestion},
	} {
		t.Run(name, func(t *testing.T) {
			config, q := Config{Seats: []Seat{{Spec: llm.Spec{Name: "a"}}}, Rules: DefaultRules()}, Question{Text: "Why?"}
			c.change(&config, &q)
			p, err := New(config, func(string) string { return "" }, io.Discard)
			if err == nil {
				_, err = p.Ask(t.Context(), q, nil, "") // without a venue, going further panics
			}
			wantCode(t, err, c.code)
		})
	}
}

var testReader = reader{rivals: []string{"4", "5", "6"}, redact: func(text string) string { return text }}

func TestAStatementNeedsOnlyAnAnswer(t *testing.T) {
	t.Parallel()
	ids := rivalIDs(testReader.rivals)
	for text, want := range map[string]string{
		`{"answer": 4}`: `{"answer":"4","reasons":""}`,
		"<think>5</think>Sure:\n```json\n{\"Answer\": true, \"confidence\": \"80%\", \"reasoning\": [\"a\", \"b\"]}\n```":     `{"answer":"true","probability":0.8,"reasons":"a\nb"}`,
		`{"answer": "4", "probability": 7, "reasons": {}, "challenges": "all"}`:                                               `{"answer":"4","reasons":""}`,
		`{"answer": "4", "challenges": [1, {"answer": "4."}, {"answer": 9}, {"answer": 5, "reason": "a"}, {"answer": "5."}]}`: `{"answer":"4","reasons":"","challenges":[{"answer":"5","reason":"a"}]}`,
		`{"answer": null, "reasons": "no idea"}`:                                                                              `{"answer":"","reasons":"no idea"}`,
		`{"answer": {"n": 18446744073709551617}}`:                                                                             `{"answer":"{\"n\": 18446744073709551617}","reasons":""}`,
		`{"answer": null, "findings": "a leak"}`:                                                                              `{"answer":"","reasons":"","findings":["a leak"]}`,
		`{"answer": "I don’t know."}`:                                                                                         `{"answer":"I don’t know.","reasons":""}`,
		`{"answer": "I cannot tell from the diff. Add a test."}`:                                                              `{"answer":"I cannot tell from the diff. Add a test.","reasons":""}`,
		`{"answer": [2, "3", 5]}`:                                                                                             `{"answer":"[2, \"3\", 5]","reasons":""}`,
		`{"answer": ["a, b", "c"]}`:                                                                                           `{"answer":"[\"a, b\", \"c\"]","reasons":""}`,
		`{"answer": {"b": 1, "a": 2}}`:                                                                                        `{"answer":"{\"b\": 1, \"a\": 2}","reasons":""}`,
		fmt.Sprintf(`{"answer": %q, "challenges": [{"id": %q, "reason": "a"}, {"id": %[1]q}, {"id": "id-4"}]}`, ids[1], ids[0]): `{"answer":"5","reasons":"","challenges":[{"answer":"4","reason":"a"}]}`,
		`{"answer": "4", "reasons": "Why, in a few sentences.", "findings": ["}, {", "None", "a bug", "A bug.", {"line": 3}]}`:  `{"answer":"4","reasons":"","findings":["a bug","{\"line\":3}"]}`,
		`{"answer": "The answer alone"}`: "", `{"answer": {}}`: "", `{"reasons": "4"}`: "", `{"answer": "id-4"}`: "",
		`4`: "", `{"answer": "\u001b[2J \u200d"}`: "",
	} {
		if s, err := testReader.read(text); (err != nil) != (want == "") || err == nil && show(s) != want {
			t.Errorf("%s gives %s, want %s: %v", text, show(s), want, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(`{"answer": "4\u001b[1m", "probability": "80%", "reasons": ["a"], "quotes": ["a", {"text": "b"}], "challenges": [{"answer": 5, "reason": "b"}]}`)
	f.Add(`{"answer": "[\"\\u001b\", 1e999]", "findings": [{"a": 1}], "same": [["#1", 2], []], "ranking": [{"id": "#3"}]}`)
	f.Fuzz(func(t *testing.T, reply string) {
		for _, kind := range []AnswerType{"", Number, Set} {
			r, b := testReader, Ballot{On: onRanking}
			r.addDocument(Document{Text: "a"}, r.redact)
			if r.Type = kind; kind == Set {
				b.On = "same_answers"
			}
			s, err := r.read(reply)
			_ = r.ballot(reply, r.rivals, &b)
			text := (&Account{Statements: []Statement{s}, Ballots: []Ballot{b}}).transcript()
			if err == nil && (!utf8.ValidString(text) || strings.ContainsAny(text, "\x1b\r\a\b\u009b\u202e")) {
				t.Errorf("%q gives %q", reply, text)
			}
		}
	})
}

func TestThePanelsSpellingDoesNotDependOnTheOrderOfTheModels(t *testing.T) {
	t.Parallel()
	for want, answers := range map[string][]string{"New York": {"NEW YORK", "new york", "New York", "New York."}, "new york.": {"New York", "new york.", "new york."}} {
		for range answers {
			answers = append(answers[1:], answers[0])
			var accounts []*Account
			for _, answer := range answers {
				accounts = append(accounts, &Account{Statements: []Statement{{Answer: answer}}})
			}
			if unify(Question{}, accounts); len(holders(accounts)[want]) != len(answers) {
				t.Errorf("%q become %s, want %q", answers, show(accounts), want)
			}
		}
	}
}

func TestCommandsAreQuotedForAShell(t *testing.T) {
	t.Parallel()
	if got, want := Command("a/b.json", "it's $HOME", ""), `deliberd a/b.json 'it'\''s $HOME' ''`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
