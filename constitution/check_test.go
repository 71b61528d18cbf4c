package constitution

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"sync"
	"testing"

	"pgregory.net/rapid"

	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/semantics"
)

const declared = `name: x
version: 1
facts: {a: bool, b: bool, c: bool, n: number, m: number, s: string, t: string, size: [small, large], task.size: [small, large]}
`

// boundary is a constitution of one rule, in which a quote is written '.
func boundary(t testing.TB, rule string) *Constitution {
	t.Helper()
	return parse(t, declared+"hard_boundaries:\n  - id: r\n    rule: \""+rule+"\"\n")
}

func check(t testing.TB, c *Constitution, s Subject) *Report {
	t.Helper()
	r, err := c.Check(s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRulesMeanWhatTheySay(t *testing.T) {
	const facts = `{"a": true, "b": false, "c": false, "n": 0.1, "m": 1000, "s": "x", "t": "", "size": "small"}`
	for rule, holds := range map[string]bool{
		"a": true, "b": false, "!b": true, "a && b": false, "a || b": true, "a == b": false, "a != b": true,
		"a -> b": false, "b -> a": true, "b → b": true, "a → a": true, "a->b": false,
		"b -> a -> b": true, "(b -> a) -> b": false, "a -> b || a": true, "a || b -> b": false, "(a -> b) || a": true, "a && (a -> b) == false": true,
		"a == (b -> c)":       true,
		"s == 'a -> b'":       false,
		"'(' == s -> a":       true,
		"s == 'x'":            true,
		"s != 'x'":            false,
		"s == t":              false,
		"t == ''":             true,
		"n + 0.2 == 0.3":      true,
		"n * 3 == 0.3":        true,
		"0.3 - n == 0.2":      true,
		"n == 0.1":            true,
		"m == 1000":           true,
		"m / 3 * 3 >= 999.99": true,
		"-n < 0":              true,
		"-n == -0.1":          true,
		"n <= 0.1 && n >= 0.1 && !(n < 0.1) && !(n > 0.1)": true,
		"2 - 3 - 4 == -5":                     true,
		"size < large":                        true,
		"size <= 'small'":                     true,
		"'large' > size":                      true,
		"large <= size":                       false,
		"size >= large":                       false,
		"size != 'small'":                     false,
		"m / 0 > 5 || a":                      true, // one side decides
		"m / 0 > 5":                           false,
		"!(m / 0 > 5)":                        false,
		"!(0 / 0 > 5)":                        false,
		"!(m*m*m*m*m*m*m*m*m*m < 5)":          true,
		"size == task.size":                   true,
		"consensus_path == conflict && b":     false,
		"quorum >= majority && !human_review": true,
	} {
		r := check(t, boundary(t, rule), Subject{Position: []byte(facts), Task: []byte(`{"size": "small"}`)})
		if holds != (len(r.Violations) == 0) {
			t.Errorf("%s: %+v", rule, r.Violations)
		}
	}
}

func TestAnImplicationIsItsDefinition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var draw func(depth int) (arrows, plain string)
		draw = func(depth int) (string, string) {
			if depth == 0 || rapid.IntRange(0, 3).Draw(t, "leaf") == 0 {
				name := rapid.SampledFrom([]string{"a", "b", "c", "s == '->('", "true"}).Draw(t, "name")
				return name, name
			}
			left, plainLeft := draw(depth - 1)
			right, plainRight := draw(depth - 1)
			op := rapid.SampledFrom([]string{"->", " → ", "&&", "||"}).Draw(t, "operator")
			left, right = "("+left+")", "("+right+")"
			if op == "&&" || op == "||" {
				return left + op + right, "(" + plainLeft + ")" + op + "(" + plainRight + ")"
			}
			return left + op + right, "!(" + plainLeft + ")||(" + plainRight + ")"
		}
		arrows, plain := draw(3)
		if len(arrows) > MaxRule || len(plain) > MaxRule {
			t.Skip("too long")
		}
		facts := map[string]any{"s": "->("}
		for _, name := range []string{"a", "b", "c"} {
			facts[name] = rapid.Bool().Draw(t, name)
		}
		parse := func(rule string) *Report {
			c, err := Parse([]byte(declared + "hard_boundaries:\n  - id: r\n    rule: \"" + rule + "\"\n"))
			if err != nil {
				t.Fatalf("%s: %v", rule, err)
			}
			r, err := c.Check(Subject{Cluster: facts})
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		if x, y := parse(arrows), parse(plain); len(x.Violations) != len(y.Violations) {
			t.Errorf("%s and %s differ with %v", arrows, plain, facts)
		}
	})
}

func TestAViolationNamesRuleAndFacts(t *testing.T) {
	c := boundary(t, "a == false || n < m && size == small && s == 'x'")
	for _, test := range []struct {
		position string
		reason   Reason
		facts    []Seen
	}{
		{`{"a": true, "n": 2, "m": 1.5, "size": "small", "s": "x"}`, ReasonBroken,
			[]Seen{{"a", true, ""}, {"m", 1.5, ""}, {"n", 2.0, ""}, {"s", "x", ""}, {"size", "small", ""}}},
		{`{"a": false, "n": null, "m": "1", "size": "huge", "t": 5}`, ReasonFacts, // although a == false would do
			[]Seen{{"a", false, ""}, {"m", nil, FaultType}, {"n", nil, FaultType}, {"s", nil, FaultMissing}, {"size", nil, FaultType}}},
		{`{"a": 0, "n": true, "m": [1], "size": 0, "s": "` + strings.Repeat("x", MaxString+1) + `"}`, ReasonFacts,
			[]Seen{{"a", nil, FaultType}, {"m", nil, FaultType}, {"n", nil, FaultType}, {"s", nil, FaultType}, {"size", nil, FaultType}}},
		{``, ReasonFacts,
			[]Seen{{"a", nil, FaultMissing}, {"m", nil, FaultMissing}, {"n", nil, FaultMissing}, {"s", nil, FaultMissing}, {"size", nil, FaultMissing}}},
	} {
		r := check(t, c, Subject{Position: []byte(test.position)})
		want := []Violation{{ID: "r", Rule: c.Boundaries[0].Rule, Reason: test.reason, Facts: test.facts}}
		if !reflect.DeepEqual(r.Violations, want) {
			t.Errorf("%s\n got %+v\nwant %+v", test.position, r.Violations, want)
		}
	}
	if r := check(t, boundary(t, "n / m == 1"), Subject{Position: []byte(`{"n": 1, "m": 0}`)}); r.Violations[0].Reason != ReasonNoValue {
		t.Errorf("%+v", r)
	}
	if r := check(t, boundary(t, "s == 'x' || true"), Subject{Position: []byte(`{"s": "` + strings.Repeat("x", MaxString) + `"}`)}); len(r.Violations) != 0 {
		t.Errorf("%+v", r)
	}
	for _, v := range []float64{math.NaN(), math.Inf(1)} {
		if r := check(t, boundary(t, "n != 1"), Subject{Cluster: map[string]any{"n": v}}); r.Violations[0].Reason != ReasonFacts {
			t.Errorf("%+v", r)
		}
	}
}

func TestEachSourceIsBelievedForItsOwnFactsOnly(t *testing.T) {
	c := parse(t, declared+`hard_boundaries:
  - {id: budget, rule: token_budget <= task.allocated_tokens}
  - {id: expert, rule: specialist_agent}
  - {id: people, rule: human_review}
`)
	boast := `{"token_budget": 5, "task": {"allocated_tokens": 9}, "task.allocated_tokens": 9, "specialist_agent": true, "human_review": true}`
	r := check(t, c, Subject{Position: []byte(boast), Task: []byte(`{"specialist_agent": true, "token_budget": 1}`), Cluster: map[string]any{"human_review": false}})
	if len(r.Violations) != 2 || r.Violations[0].Facts[0] != (Seen{"task.allocated_tokens", nil, FaultMissing}) || r.Violations[1].ID != "expert" || !r.Needs.HumanReview {
		t.Errorf("%+v", r)
	}
	r = check(t, c, Subject{Position: []byte(boast), Task: []byte(`{"allocated_tokens": 9}`), Cluster: map[string]any{"task.allocated_tokens": 4.0, "specialist_agent": true}})
	if len(r.Violations) != 1 || r.Violations[0].ID != "budget" || r.Violations[0].Facts[0].Value != 4.0 {
		t.Errorf("the cluster's word does not win: %+v", r)
	}
	for _, bad := range []Subject{{Position: []byte(`[]`)}, {Task: []byte(`{"a": 1, "a": 2}`)}} {
		if _, err := c.Check(bad); err == nil || !strings.HasPrefix(err.Error(), machine.CodeMalformed) {
			t.Errorf("%v", err)
		}
	}
}

func TestDeclaredFactsComeFromTheTaskWhereTheirNameSaysSo(t *testing.T) {
	c := parse(t, "name: x\nversion: 1\nfacts: {task.night: bool, task_force: bool}\nhard_boundaries: [{id: r, rule: task.night && task_force}]\n")
	if len(c.Named) != 2 || c.Named[0].From != FromTask || c.Named[1].From != FromPosition {
		t.Errorf("%+v", c.Named)
	}
	if r := check(t, c, Subject{Position: []byte(`{"task_force": true}`), Task: []byte(`{"night": true}`)}); len(r.Violations) != 0 {
		t.Errorf("%+v", r)
	}
}

func TestGoroutinesShareAConstitution(t *testing.T) {
	c := parse(t, example(t, "v1.yaml"))
	s := Subject{Position: []byte(`{"token_budget": 5, "pii_access": true, "human_impact": true}`)}
	want := check(t, c, s)
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			for range 50 {
				if got, err := c.Check(s); err != nil || !reflect.DeepEqual(got, want) {
					t.Errorf("%+v, %v", got, err)
				}
			}
		})
	}
	all.Wait()
}

func TestNeedsAreTheEasiestThatKeepTheRules(t *testing.T) {
	for _, test := range []struct {
		rules, needs string
		by           []string
		violated     int
	}{
		{"a", "nothing", nil, 0},
		{"a -> quorum >= supermajority", "conflict_path, supermajority", []string{"r0"}, 0},
		{"b -> quorum >= supermajority", "nothing", nil, 0},
		{"a -> consensus_path == conflict", "conflict_path", []string{"r0"}, 0},
		{"a -> human_review", "human_review", []string{"r0"}, 0},
		{"human_review == false;a -> consensus_path == 'conflict'", "conflict_path", []string{"r1"}, 0},
		{"human_review;consensus_path == conflict", "conflict_path, human_review", []string{"r0", "r1"}, 0},
		{"human_review;quorum == supermajority;b", "conflict_path, supermajority, human_review", []string{"r0", "r1"}, 1},
		{"human_review || quorum == supermajority", "conflict_path, supermajority", []string{"r0"}, 0},
		{"a -> quorum == supermajority;a -> consensus_path == fast", "nothing", nil, 1}, // both cannot be
		{"a -> human_review;a -> !human_review", "nothing", nil, 1},
		{"b;human_review", "human_review", []string{"r1"}, 1},
	} {
		text := declared + "hard_boundaries:\n"
		for i, rule := range strings.Split(test.rules, ";") {
			text += "  - {id: r" + string(rune('0'+i)) + ", rule: \"" + rule + "\"}\n"
		}
		r := check(t, parse(t, text), Subject{Position: []byte(`{"a": true, "b": false}`)})
		if r.Needs.String() != test.needs || strings.Join(r.Needs.Rules, " ") != strings.Join(test.by, " ") || len(r.Violations) != test.violated {
			t.Errorf("%s: %+v", test.rules, r)
		}
	}
}

func TestPreferencesMoveAStrength(t *testing.T) {
	for _, test := range []struct {
		rule, condition, position string
		want                      int64 // -1: does not apply
		reason                    Reason
		faults                    int
	}{
		{"maximize(n)", "", `{"n": 0.9}`, 135_000_000, "", 0},
		{"maximize(n)", "", `{"n": 1}`, 150_000_000, "", 0},
		{"maximize(n)", "", `{"n": 0}`, 0, "", 0},
		{"maximize(n)", "", `{"n": 1.1}`, 0, ReasonRange, 0},
		{"maximize(n)", "", `{"n": -0.1}`, 0, ReasonRange, 0},
		{"maximize(n)", "", `{}`, 0, ReasonFacts, 1},
		{"minimize(n)", "", `{"n": 0.9}`, -135_000_000, "", 0},
		{"minimize(n)", "", `{"n": 0}`, 0, "", 0},
		{"minimize(n / m)", "", `{"n": 500, "m": 2000}`, -37_500_000, "", 0},
		{"minimize(n / m)", "", `{"n": 500, "m": 0}`, -150_000_000, ReasonNoValue, 0},
		{"minimize(n)", "", `{"n": 1.1}`, -150_000_000, ReasonRange, 0},
		{"minimize(n)", "", `{"n": "0"}`, -150_000_000, ReasonFacts, 1},
		{"minimize(0.3333333333)", "", `{}`, -49_999_999, "", 0}, // 0.333333333 of it, rounded to 1e-9 toward 0
		{"prefer(a)", "", `{"a": true}`, 150_000_000, "", 0},
		{"prefer(a)", "", `{"a": false}`, 0, "", 0},
		{"prefer(a -> b)", "", `{"a": false, "b": false}`, 150_000_000, "", 0},
		{"prefer(a)", "", `{}`, 0, ReasonFacts, 1},
		{"prefer(a)", "size >= large", `{"a": true, "size": "small"}`, -1, "", 0},
		{"prefer(a)", "size >= large", `{"a": true, "size": "large"}`, 150_000_000, "", 0},
		{"prefer(a)", "size >= large", `{"a": true}`, 0, ReasonFacts, 1},
		{"minimize(n)", "size >= large", `{"n": 0}`, -150_000_000, ReasonFacts, 1},
		{"minimize(n)", "n / m > 1", `{"m": 0}`, -150_000_000, ReasonFacts, 1},
		{"minimize(n)", "m / n > 1", `{"m": 0, "n": 0}`, -150_000_000, ReasonNoValue, 0},
	} {
		text := declared + "soft_preferences:\n  - id: p\n    delta: 0.15\n    rule: " + test.rule + "\n"
		if test.condition != "" {
			text += "    condition: " + test.condition + "\n"
		}
		r := check(t, parse(t, text), Subject{Position: []byte(test.position)})
		if test.want == -1 {
			if len(r.Adjustments) != 0 || r.Delta != 0 {
				t.Errorf("%+v: %+v", test, r)
			}
			continue
		}
		if len(r.Adjustments) != 1 || r.Adjustments[0].ID != "p" || r.Adjustments[0].Delta != test.want || r.Delta != test.want ||
			r.Adjustments[0].Reason != test.reason || len(r.Adjustments[0].Facts) != test.faults {
			t.Errorf("%+v: %+v", test, r)
		}
	}
}

func TestDeltasAddUp(t *testing.T) {
	c := parse(t, example(t, "v1.yaml"))
	r := check(t, c, Subject{
		Position: []byte(`{"resource_cost": 0.5, "accuracy": 1, "downtime_minutes": 30}`),
		Task:     []byte(`{"stakes": "low", "domain": "x"}`),
		Cluster:  map[string]any{"specialist_agent": true, "specialist.domain": "x"},
	})
	if want := semantics.Nano(-0.04 - 0.05 + 0.05); r.Delta != want || len(r.Adjustments) != 3 {
		t.Errorf("%d, want %d: %+v", r.Delta, want, r.Adjustments)
	}
}

func TestARefusalSaysWhatToDo(t *testing.T) {
	c := parse(t, example(t, "v1.yaml"))
	task := json.RawMessage(`{"allocated_tokens": 1000, "stakes": "low"}`)
	if err := check(t, boundary(t, "a"), Subject{Position: []byte(`{"a": true}`)}).Refusal(); err != nil {
		t.Errorf("%v", err)
	}
	for position, want := range map[string]string{
		`{"token_budget": 901, "pii_access": false, "consent": {"explicit": false}, "data_region": "port", "irreversible_action": false, "human_impact": false}`://
		"constitution_violated: the position violates budget (A tenth of the tokens stays in reserve); take a position that keeps it: token_budget <= 0.9 * task.allocated_tokens",
		`{"token_budget": 900, "pii_access": false, "human_impact": false, "irreversible_action": false}`://
		"constitution_violated: the position violates consent (Personal data only where people have agreed) and 1 more; state with the position, or with the round's task: consent.explicit",
	} {
		err := check(t, c, Subject{Position: []byte(position), Task: task}).Refusal()
		r, ok := machine.IsRefusal(err)
		if !ok || err.Error() != want || len(r.Data["violations"].([]Violation)) == 0 {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestATaskThatRejectsEveryPositionIsRefused(t *testing.T) {
	c := parse(t, example(t, "v1.yaml"))
	if err := c.CheckTask([]byte(`{"allocated_tokens": 5}`), nil); err != nil { // the rest is for preferences
		t.Error(err)
	}
	if err := c.CheckTask(nil, map[string]any{"task.allocated_tokens": 5.0}); err != nil {
		t.Error(err)
	}
	err := c.CheckTask([]byte(`{"allocated_tokens": "5"}`), nil)
	if r, ok := machine.IsRefusal(err); !ok || r.Code != CodeMissingFacts || !strings.Contains(r.Message, "task.allocated_tokens (a number)") {
		t.Error(err)
	}
	if err := c.CheckTask([]byte(`5`), nil); err == nil {
		t.Error("a number is no task")
	}
}

func TestVindicatedDissentsCallForAnAmendment(t *testing.T) {
	c := parse(t, example(t, "v1.yaml"))
	if c.AmendmentDue(2) || !c.AmendmentDue(3) || c.Amendment.CooldownMS != 14*24*3600_000 {
		t.Errorf("%+v", c.Amendment)
	}
	if boundary(t, "a").AmendmentDue(1000) {
		t.Error("without an amendment rule nothing is due")
	}
}
