package agentcall

import (
	"path"
	"slices"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestShiftDropsKnownArguments(t *testing.T) {
	expectParts(t, map[string]string{
		`f() { shift; "$@"; }; f a b c`:           "shift; b c",
		`f() { shift 2; b "$@"; }; f a b c`:       "shift 2; b c",
		`f() { shift 2; b "$@"; }; f a b`:         "shift 2; b",
		`f() { shift 3; b "$@"; }; f a b`:         "shift 3; ?b '$@'",
		`f() { shift -1; b "$@"; }; f a b`:        "shift -1; ?b '$@'",
		`f() { shift 1 1; b "$@"; }; f a b`:       "shift 1 1; ?b '$@'",
		`f() { a && shift; b "$1"; }; f a b`:      "a; shift; ?b '$1'",
		`g() { shift; }; f() { g c; $1; }; f a b`: "shift; a",
		`shift; b "$1"`:                           "shift; ?b '$1'",
	})
}

func TestArgumentsThatAShellCountsDifferentlyAreNotKnown(t *testing.T) {
	testmode.E2E(t)
	inEachShell(t, func(t *testing.T, shell []string, s scratch, _ *generator) {
		for _, text := range []string{
			`f() { shift; "$@"; }; x='q ok t0_'; f "$=x" no`, `f() { "$2" "$3"; }; x='q ok t0_'; f "$^=x" no a`,
			`f() { shift; "$@"; }; : >m1 >ok; f [mo][1k] t0_`, `f() { shift; "$@"; }; g() { f "$@"; }; : >m2 >no; g [mn][2o] t0_`,
			`f() { shift; "$@"; }; g() { f "$~@" no; }; g q ok t0_`,
			`f() { for 2 in no; do :; done; shift; "$@"; }; f q ok t0_`, `f() { for 1 in no; do :; done; "$@"; }; f ok t0_`,
		} {
			s.wantExplained(t, shell, text)
		}
	})
}

func TestAVariableThatMayHaveBeenLocalHasBothHints(t *testing.T) {
	got := hinted(t, `x=outer; f() { a && local x; x=inner; }; f; : >"$x"`, t.TempDir())
	if !slices.Equal(got, []Pattern{"inner", "outer"}) {
		t.Errorf("the hints are %q", got)
	}
}

func TestShiftMovesTheHintsOfArguments(t *testing.T) {
	got := hinted(t, `f() { shift; : >"$1"; }; f "$(a).txt" "$(a).md"`, t.TempDir())
	if !slices.Equal(got, []Pattern{gap + ".md"}) {
		t.Errorf("the hints are %q", got)
	}
}

func TestAFunctionThatRunsAnUnknownCommandMayRunItsArguments(t *testing.T) {
	for body, may := range map[string]bool{
		`"${@:2}"`: true, `eval "$*"`: true, `shift $n; nice "$@"`: true, `echo "$@"`: false, `a "$UNKNOWN"`: false,
		`local -r m="$*"; echo "$m"`: false,
	} {
		parts := shellParts("f() { "+body+"; }; f step git clean", t.TempDir())
		isCall := func(p Part) bool { return p.Opaque && slices.Equal(p.Words, []string{"f", "step", "git", "clean"}) }
		if slices.ContainsFunc(parts, isCall) != may {
			t.Errorf("%q has the parts %s", body, summary(parts, "/W"))
		}
	}
}

func TestTheGuessAboutAFunctionLeavesWhatItPrints(t *testing.T) {
	parts := shellParts(`f() { $q; cat secret; }; f a | b`, t.TempDir())
	if last := parts[len(parts)-1]; !slices.ContainsFunc(last.about.Inputs, func(file string) bool { return path.Base(file) == "secret" }) {
		t.Errorf("%q reads %q", last.Words, last.about.Inputs)
	}
}
