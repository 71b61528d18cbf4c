package agentcall

import "testing"

func TestTheNextLineAlsoStartsWhereBashMayAbandonOne(t *testing.T) {
	expectParts(t, map[string]string{
		"x=1; y=$((1/0)); x=2\nb $x":                       "?b '$x'",
		"x=1; y=$((1/0)); x=2; b $x":                       "b 2",
		"x=1; y=$((1/0)); \\\nx=2\nb $x":                   "?b '$x'",
		"x=1; y=$((1/0));\nx=2\nb $x":                      "b 2",
		"x=1; y=$((1/0))\nx=2\nb $x":                       "b 2",
		"x=1; y=$((x=2, 1/0)); x=1\nb $x":                  "?b '$x'",
		"x=a; y=$((x=1/0))\nsleep $x":                      "?sleep '$x'",
		"x=1; y=${x:08}; x=2\nb $x":                        "?b '$x'",
		"x=1; y=${x[08]}; x=2\nb $x":                       "?b '$x'",
		"x=1; y=${x%a}; x=2\nb $x":                         "b 2",
		"x=1; shift 1 2; x=2\nb $x":                        "shift 1 2; ?b '$x'",
		"x=1; shift $(a); x=2\nb $x":                       "a; ?shift '$(a)'; ?b '$x'",
		"x=1; shift 1; x=2\nb $x":                          "shift 1; b 2",
		"x=1; x=2 history 1 2; x=2\nb $x":                  "x=2 history 1 2; ?b '$x'",
		"y=$((08)); cd sub || exit\nb":                     "cd sub; exit; b @W,W/sub",
		"cd sub && { y=$((08)); exit; }\nb":                "cd sub; exit @W/sub; b @W,W/sub",
		"x=1; f() { local x=2; y=$((08)); }; f; x=2\nb $x": "?b '$x'",
		"x=1; f() { y=$((08)); }; x=2 f; x=2\nb $x":        "?x=2 b '$x'",
		"x=1; (y=$((08))); x=2\nb $x":                      "b 2",
		"x=1; y=$(y=$((08))); x=2\nb $x":                   "b 2",
		"x=1; bash -c 'y=$((08))'; x=2\nb $x":              "bash -c 'y=$((08))'; b 2",
		"trap 'y=$((08))' EXIT\nb":                         "trap 'y=$((08))' EXIT; b",
	})
}

func TestEvalMayFailBeforeAnyOfItsStatements(t *testing.T) {
	expectParts(t, map[string]string{
		`x=1; eval 'x=2; : *.none; x=1'; b $x`: "+eval 'x=2; : *.none; x=1'; >: '*.none'; ?b '$x'",
		`x=1; eval 'x=2; y=a &'; b $x`:         "eval 'x=2; y=a &'; ?b '$x'",
		`x=1; eval 'y=~a; x=2'; b $x`:          "eval 'y=~a; x=2'; ?b '$x'",
		`x=1; eval 'x=2; y=a'; b $x`:           "eval 'x=2; y=a'; b 2",
		`x=1; eval 'x=2; a' && b $x`:           "+eval 'x=2; a'; >a; b 2",
		`x=1; eval 'x=2' && b $x`:              "eval x=2; b 2",
		`eval 'cd sub || exit'; b`:             "+eval 'cd sub || exit'; >cd sub; >exit; b @W,W/sub",
		"eval \"bash -c 'x=1\nb \\$x'\"":       "+eval 'bash -c '\\''x=1\nb $x'\\'''; +>bash -c 'x=1\nb $x'; >b 1",
	})
}

// A variable that keeps its text can run commands when a later expression evaluates it.
func TestArithmeticThatFailsAssignsNothing(t *testing.T) {
	expectParts(t, map[string]string{
		`x=a; ((x=1/0)); sleep $x`:                     "?sleep '$x'",
		`x=a; for ((x=1/0; ; )); do b; done; sleep $x`: "b; ?sleep '$x'",
		`x=1; ((x=x+1)); sleep $x`:                     "sleep '$x'",
	})
}

func TestAListThatTheParserTakesForAFunctionIsNotFollowed(t *testing.T) {
	parts := shellParts("a && f() { :; } && cd sub && a & b", newScratch(t).work)
	for _, p := range parts {
		if !p.Opaque {
			t.Errorf("%q is followed", p.Words)
		}
	}
}
