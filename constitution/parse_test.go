package constitution

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/vectors"
	"github.com/deliberd/deliberd/machine"
)

// parse is Parse for what must be accepted.
func parse(t testing.TB, text string) *Constitution {
	t.Helper()
	c, err := Parse([]byte(text))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return c
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func example(t testing.TB, name string) string {
	t.Helper()
	return read(t, filepath.Join("../examples/constitution", name))
}

// printed is the constitution that the protocol's text prints, where that text is at hand.
func printed(t testing.TB) string {
	t.Helper()
	dir := vectors.Reference(t, "seeds")
	_, text, found := strings.Cut(read(t, filepath.Join(dir, "deliberatic-v0.1.md")), "# constitution.deliberatic.yaml\n")
	text, _, ends := strings.Cut(text, "\n4.2 ")
	if !found || !ends {
		t.Fatal("the protocol's text has no constitution")
	}
	return text
}

func TestTheProtocolsExampleIsAsPrinted(t *testing.T) {
	_, text, _ := strings.Cut(example(t, "protocol.yaml"), "\n")
	if want := printed(t); strings.TrimSpace(text) != strings.TrimSpace(want) {
		t.Errorf("examples/constitution/protocol.yaml has\n%s\nand the protocol\n%s", text, want)
	}
}

func TestTheProtocolsConstitutionIsAccepted(t *testing.T) {
	c := parse(t, example(t, "protocol.yaml"))
	if c.Version != 2 || len(c.Boundaries) != 4 || len(c.Preferences) != 3 || c.Amendment.CooldownMS != 7*24*3600_000 || c.Preferences[1].Delta != 150_000_000 {
		t.Errorf("%+v", c)
	}
	r, err := c.Check(Subject{
		Task:     []byte(`{"allocated_tokens": 1000, "stakes": "high"}`),
		Position: []byte(`{"token_budget": 1001, "pii_access": true, "consent": {"explicit": false}, "irreversible_action": true, "human_impact": true, "accuracy": 0.5}`),
	})
	if err != nil || len(r.Violations) != 2 || r.Delta != 75_000_000 || r.Needs.String() != "conflict_path, supermajority, human_review" {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestWhatIsWrongIsRefusedWithItsPlace(t *testing.T) {
	const head = "name: x\nversion: 1\n"
	rule := func(text string) string { return head + "hard_boundaries:\n  - id: a\n    rule: " + text + "\n" }
	prefer := func(text string) string {
		return head + "soft_preferences:\n  - id: a\n    delta: 0.1\n    rule: " + text + "\n"
	}
	long := func(n int) string { return strings.Repeat("x", n) }
	var many strings.Builder
	for i := range MaxFacts + 1 {
		fmt.Fprintf(&many, "  f%d: bool\n", i)
	}
	wide := "f0"
	for i := range MaxNamed {
		wide += fmt.Sprintf("||f%d", i+1)
	}
	for text, want := range map[string]string{
		"":                          "malformed the file is empty",
		"[]":                        "malformed line 1, column 1: here must be an object",
		"a: b: c":                   "malformed the file is no YAML: mapping values",
		"name: x\n---\nname: y":     "malformed line 2, column 1: a second document",
		"name: x":                   "malformed line 1, column 1: version is missing",
		"name: x\nname: x":          `malformed line 2, column 1: "name" is there twice`,
		"name: x\nnmae: x":          `malformed line 2, column 1: there is no member "nmae"`,
		"name: 42":                  "malformed line 1, column 7: here must be a text",
		"name: ''":                  "malformed line 1, column 7: here must be a text of one line",
		`name: "a\u0007"`:           "malformed line 1, column 7: here must be a text of one line",
		"name: " + long(257):        "too_large line 1, column 7: the text has 257 bytes",
		long(MaxText + 1):           "too_large the file has 32769 bytes",
		"? [a]\n: b":                "malformed line 1, column 3: a member's name",
		"name: &a x\nversion: *a":   "malformed line 2, column 10: an alias",
		"name: &a x\nauthors: [*a]": "malformed line 2, column 11: an alias",
		"<<: {name: x}":             "malformed line 1, column 1: a member's name",
		"version: 0":                "malformed line 1, column 10: the version",
		"version: one":              "malformed line 1, column 10: the version",
		"version: 2147483648":       "malformed line 1, column 10: the version",
		"ratified: yesterday":       `malformed line 1, column 11: "yesterday" is no time`,
		"authors: x":                "malformed line 1, column 10: here must be a list",
		"authors: [" + strings.Repeat("a,", 65) + "]": "too_large line 1, column 10: the list has 65 items",

		head + "facts: {Cost: number}":                                                     `malformed line 3, column 9: "Cost" cannot name a fact`,
		head + "facts: {cost: money}":                                                      "malformed line 3, column 15: this is no type",
		head + "facts: {cost: [one]}":                                                      "malformed line 3, column 15: this is no type",
		head + "facts: {cost: [one, one]}":                                                 `malformed line 3, column 21: "one" is there twice`,
		head + "facts: {accuracy: number}":                                                 "already_exists line 3, column 9: there is a fact accuracy",
		head + "facts: {consent: bool}":                                                    "already_exists line 3, column 9: there is a fact consent.explicit",
		head + "facts: {accuracy.of: bool}":                                                "already_exists line 3, column 9: there is a fact accuracy",
		head + "facts:\n" + many.String():                                                  "too_large line 68, column 3: more than 64",
		head + "hard_boundaries: [{id: a}]":                                                "malformed line 3, column 19: rule is missing",
		head + "hard_boundaries: [{rule: pii_access}]":                                     "malformed line 3, column 19: id is missing",
		head + "soft_preferences: [{id: a, delta: 0.1}]":                                   "malformed line 3, column 20: rule is missing",
		head + "soft_preferences: [{id: a, rule: prefer(pii_access)}]":                     "malformed line 3, column 20: delta is missing",
		head + "hard_boundaries: [{id: a, rule: pii_access}]\nsoft_preferences: [{id: a}]": `already_exists line 4, column 25: the id "a"`,
		head + "soft_preferences: [{delta: 0}]":                                            "out_of_range line 3, column 28: the delta",
		head + "soft_preferences: [{delta: 0.0000000001}]":                                 "out_of_range line 3, column 28: the delta",
		head + "soft_preferences: [{delta: 1.1}]":                                          "out_of_range line 3, column 28: the delta",
		head + "soft_preferences: [{delta: -0.1}]":                                         "out_of_range line 3, column 28: the delta",
		head + "soft_preferences: [{delta: much}]":                                         "out_of_range line 3, column 28: the delta",
		head + "soft_preferences: [{condition: human_review}]":                             "unknown_fact line 3, column 32: human_review is not known",
		head + "amendment: {process: coup}":                                                "malformed line 3, column 22: there is no such process",
		head + "amendment: {cooldown: soon}":                                               `malformed line 3, column 23: "soon" is no duration`,
		head + "amendment: {cooldown: -1h}":                                                `malformed line 3, column 23: "-1h" is no duration`,
		head + "amendment: {deadline: 0s}":                                                 "out_of_range line 3, column 23: it must be at least 1s",
		head + "calibration: {error: 0}":                                                   "out_of_range line 3, column 22: here must be a number from 0.01 to 10",
		head + "calibration: {error: one}":                                                 "out_of_range line 3, column 22: ",
		head + "calibration: {overconfidence: -1}":                                         "out_of_range line 3, column 31: ",
		head + "calibration: {overconfidence: .nan}":                                       "out_of_range line 3, column 31: ",
		head + "calibration: {overconfidence: 10.1}":                                       "out_of_range line 3, column 31: ",
		head + "calibration: {samples: 0}":                                                 "out_of_range line 3, column 24: here must be a number from 1 to 1000",
		head + "calibration: {samples: 2.5}":                                               "malformed line 3, column 14: samples must be a whole number",
		head + "calibration: {ece: 1}":                                                     `malformed line 3, column 15: there is no member "ece" here`,
		head + "calibration: 1":                                                            "malformed line 3, column 14: ",
		head + "amendment: {trigger: pii_access}":                                          "unknown_fact line 3, column 22: pii_access is not known",
		head + "amendment: {trigger: vindicated_dissents > 1, process: majority_vote}":     "malformed line 3, column 12: cooldown is missing",

		rule("token_bugdet < 5"):                                               "unknown_fact line 5, column 11: token_bugdet is no fact",
		rule("pii_access -> consent.implicit"):                                 "unknown_fact line 5, column 25: consent.implicit is no fact",
		rule(`"(pii_access → human_impact) && x"`):                             "unknown_fact line 5, column 43: x is no fact",
		rule("'pii_access -> (human_impact -> (x))'"):                          "unknown_fact line 5, column 44: x is no fact",
		rule("|\n      x"):                                                     "unknown_fact line 5, column 11: x is no fact",
		rule("vindicated_dissents < 3"):                                        "unknown_fact line 5, column 11: vindicated_dissents is not known",
		rule("task.stakes < 'hihg'"):                                           "bad_rule line 5, column 25: this is no value of task.stakes",
		rule("task.stakes < 2"):                                                "bad_rule line 5, column 25: this is no value of task.stakes",
		rule("supermajority <= quorum && quorum == task.stakes"):               "bad_rule line 5, column 48: this is no value of quorum",
		rule("token_budget <= 'many'"):                                         "bad_rule line 5, column 24: <= does not take a number and a text",
		rule("pii_access < true"):                                              "bad_rule line 5, column 22: < does not take true or false and true or false",
		rule("task.domain < 'ops'"):                                            "bad_rule line 5, column 23: < does not take a text and a text",
		rule("task.domain + 'x' == 'x'"):                                       "bad_rule line 5, column 23: + does not take a text and a text",
		rule("task.stakes && pii_access"):                                      "bad_rule",
		rule("token_budget"):                                                   "bad_rule line 5, column 11: it gives a number, not true or false",
		rule("token_budget <"):                                                 "bad_rule line 5, column",
		rule("(pii_access"):                                                    "bad_rule line 5, column 22: a parenthesis is not closed",
		rule("pii_access)"):                                                    "bad_rule line 5, column 21: nothing has opened",
		rule("pii_access -> human_impact) || (pii_access"):                     "bad_rule line 5, column 37: nothing has opened",
		rule("'pii_access ? true : false'"):                                    `bad_rule line 5, column 23: rules have no "?"`,
		rule(`pii_access // || human_impact`):                                  `bad_rule line 5, column 22: rules have no "/"`,
		rule(`task.domain == 'a\b'`):                                           `bad_rule line 5, column 28: rules have no "\\"`,
		rule(`task.domain == r'a'`):                                            `bad_rule line 5, column 27: rules have no "'"`,
		rule(`task.domain == '''a'''`):                                         "bad_rule line 5, column 27: rules have no texts in several quotes",
		rule("size(task.domain) > 3.0"):                                        "bad_rule",
		rule("task.domain.matches('x')"):                                       "bad_rule",
		rule("has(consent.explicit)"):                                          "bad_rule",
		rule("'[1].exists(x, x == 1)'"):                                        "bad_rule",
		rule("'[pii_access] == [true]'"):                                       "bad_rule",
		rule("{'a': 1}.a == 1"):                                                "malformed",
		rule("token_budget in [1]"):                                            "bad_rule",
		rule("token_budget % 2 == 0"):                                          "bad_rule",
		rule("token_budget == null"):                                           "bad_rule",
		rule("token_budget == 3u"):                                             "bad_rule",
		rule("token_budget == 9007199254740993"):                               "bad_rule line 5, column 27: rules have no such expression",
		rule("minimize(token_budget) < 3"):                                     "bad_rule",
		rule(strings.Repeat("(", 40) + "pii_access" + strings.Repeat(")", 40)): "bad_rule",
		rule("'" + long(MaxRule+1) + "'"):                                      "too_large line 5, column 11: the text has 513 bytes",
		head + "facts:\n" + strings.Join(strings.SplitAfter(many.String(), "\n")[:20], "") + "hard_boundaries: [{id: a, rule: " + wide + "}]": "too_large line 24, column 103: it names more than 16 facts",

		prefer("pii_access"):                       "bad_rule line 6, column 11: it is no preference",
		prefer("prefer(pii_access, pii_access)"):   "bad_rule line 6, column 17: it is no preference",
		prefer("prefer(accuracy)"):                 "bad_rule line 6, column 11: it gives a number, not true or false",
		prefer("minimize(pii_access)"):             "bad_rule line 6, column 11: it gives true or false, not a number",
		prefer("maximize(human_review)"):           "unknown_fact line 6, column 20: human_review is not known",
		prefer("prefer(pii_access) || pii_access"): "bad_rule",
	} {
		c, err := Parse([]byte(text))
		r, ok := machine.IsRefusal(err)
		if !ok || c != nil || !strings.HasPrefix(r.Code+" "+r.Message, want) || r.Fix == "" {
			t.Errorf("%.200s\n got %v\nwant %s", text, err, want)
		}
	}
}

func TestRulesThatCostTooMuchAreRefused(t *testing.T) {
	costly := func(n int) string {
		text := "name: x\nversion: 1\nfacts: {s: string}\nhard_boundaries:\n"
		for i := range n {
			text += fmt.Sprintf("  - {id: r%d, rule: \"%s\"}\n", i, strings.TrimSuffix(strings.Repeat("s==task.domain||", 30), "||"))
		}
		return text
	}
	if c := parse(t, costly(5)); c.Work() < 500 || c.Work() > 2000 {
		t.Errorf("five costly rules are estimated at %d µs", c.Work())
	}
	_, err := Parse([]byte(costly(6)))
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeTooCostly || r.Data["line"] != 10 {
		t.Errorf("%v", err)
	}
}

func TestTheCostIsBoundedAtRunTimeToo(t *testing.T) {
	long := strings.Repeat("x", 1<<20) // no fact can be so long
	rule := boundary(t, "s == t").Boundaries[0].rule
	if _, _, err := rule.program.Eval(map[string]any{"s": long, "t": long}); err == nil || !strings.Contains(err.Error(), "cost limit") {
		t.Errorf("%v", err)
	}
}
