package constitution

import (
	"encoding/json"
	"errors"
	"reflect"
	"testing"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
)

// A file is refused or can be applied, and does the same each time.
func FuzzParse(f *testing.F) {
	for _, name := range []string{"v1.yaml", "v2.yaml", "quorum.yaml"} {
		f.Add([]byte(example(f, name)), []byte(`{"token_budget": 1, "pii_access": true}`))
	}
	f.Add([]byte(declared+"soft_preferences: [{id: a, rule: minimize(n), delta: 1}]"), []byte(`{"n": 0.5}`))
	f.Fuzz(func(t *testing.T, file, position []byte) {
		c, err := Parse(file)
		if err != nil {
			if r, ok := machine.IsRefusal(err); !ok || r.Fix == "" || c != nil {
				t.Fatalf("%v", err)
			}
			return
		}
		again := parse(t, string(file))
		if len(Diff(c, again)) != 0 {
			t.Fatal("a constitution differs from itself")
		}
		c.AmendmentDue(3)
		subject := Subject{Position: position, Task: position, Participants: len(position) % 4}
		one, err := c.Check(subject)
		two, sameErr := again.Check(subject)
		if (err == nil) != (sameErr == nil) || !reflect.DeepEqual(one, two) {
			t.Fatalf("%+v, %v, then %+v, %v", one, err, two, sameErr)
		}
		if err == nil {
			if _, err := canon.Marshal(one); err != nil {
				t.Fatalf("%+v: %v", one, err)
			}
		}
	})
}

// A rule that compiles has a value, or fails for the one reason there is.
func FuzzRule(f *testing.F) {
	base := parse(f, declared)
	compiler, err := newCompiler(base.facts)
	if err != nil {
		f.Fatal(err)
	}
	for _, rule := range []string{"a -> b || !c", "n / m * 2 <= 1e3", "size < 'large' → s == t", "quorum >= supermajority", "prefer(a)", "minimize(n + 1)"} {
		f.Add(rule, true, 0.5, "x")
	}
	f.Fuzz(func(t *testing.T, rule string, a bool, n float64, s string) {
		if len(rule) > MaxRule {
			return
		}
		k := &knowledge{map[string]Seen{}, map[string]any{}}
		for _, fact := range base.facts {
			k.add(fact, map[Type]any{Bool: a, Number: n, String: s, Ordered: append(fact.Values, "")[0]}[fact.Type], true)
		}
		for _, preference := range []bool{false, true} {
			compiler.cost = 0
			e, bad := compiler.compile(rule, preference, FromPosition, FromTask, FromCluster, FromRound)
			if bad != nil {
				if bad.at < 0 || bad.at > len(rule) || bad.refusal.Fix == "" {
					t.Fatalf("%+v", bad)
				}
				continue
			}
			value, why := e.eval(k)
			if why == ReasonNoValue {
				if _, _, err := e.program.Eval(k.values); !errors.Is(err, errNotFinite) {
					t.Fatal(err)
				}
			}
			_, isBool := value.(bool)
			_, isNumber := value.(float64)
			if why == "" && isBool != (e.root == "" || e.root == "prefer") || isBool && isNumber {
				t.Fatalf("%s gives %v", rule, value)
			}
		}
	})
}

// Cases are refused or run.
func FuzzCases(f *testing.F) {
	c := parse(f, example(f, "v1.yaml"))
	f.Add([]byte(example(f, "cases.yaml")))
	f.Fuzz(func(t *testing.T, file []byte) {
		out, err := c.Test(file)
		if _, ok := machine.IsRefusal(err); err != nil && !ok {
			t.Fatal(err)
		}
		if _, err := json.Marshal(out); err != nil {
			t.Fatal(err)
		}
	})
}
