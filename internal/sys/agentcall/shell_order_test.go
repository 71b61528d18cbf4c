package agentcall

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// reordering are commands whose result depends on whether the words or the redirections are expanded first.
var reordering = []string{
	"n=1; n=0 <<<$((1/n))", "n=1; n=0 2>$((1/n))", "n=1; : $((n=0)) <<<$((1/n))", "n=1; : $((--n)) <$((1/n))",
	"n=1; e=; n=0 $e <<<$((1/n))", "x=b <<<$(ok t0_ $x)", "x=b <<E\n$(ok t0_ $x)\nE\n:", "x=b {,} <<<$(ok t0_ $x)",
	"n=1; : $((n++)) <<<$(ok t0_ $n)", ": $((x=2)) <<<$(ok t0_ $x)", "n=; : ${n:=b} <<<$(ok t0_ $n)",
	": $(ok t0_ $x) <<<$((x=2))", "ok t0_ $x <<<$((x=2))", "f() { ok t0_ $x; }; x=b <<<$(f)",
	"export STEER=a; STEER=b <<<$(ok t0_)", "export y=$((x=2)) <<<$(ok t0_ $x)",
	"f() { local y=$((x=2)) <<<$((1/0)); x=a; }; f",
	"{ y=$(reads t0_) <<<b; } <<<a", "{ : $(reads t0_) <a; } <<<a",
	"f() { :; } <<<$(ok t0_ $x); x=b f", "f() { :; } <<<$(ok t0_ $1); f b", "f() { reads t0_; } <<E\n$x\nE\nx=b f",
	"x=b ok t0_ <<<$((1/0))", "STEER=b ok t0_ $((x=2)) <$((1/0))", "c=ok; x=b $c t0_ <<<$(ok t0_ $x)",
	"e=; x=b $e : <<<$((1/0))", "n=1; x=b $((n=0)) <$((1/n))", "x=b $(:) <<<$(ok t0_ $x)", "x=b $(echo :) ok <$((1/0))",
	"n=1; : <<<$((n=2)); ok t0_ $n", `f() { :; } <<<$(eval 'ok t0_ $'1); f b`, "f() { :; } <<<$(ok t0_); STEER=b f",
}

func TestPartsHoldInEitherOrderOfWordsAndRedirections(t *testing.T) {
	testmode.E2E(t)
	inEachShell(t, func(t *testing.T, shell []string, s scratch, _ *generator) {
		for _, command := range reordering {
			s.wantExplained(t, shell, "x=a; "+command+"; x=c; cd sub || exit\nok t1_ $x")
		}
	})
}

func TestNoBuiltinOfBashCountsAsAProgram(t *testing.T) {
	testmode.E2E(t)
	builtins, err := exec.Command("bash", "-c", "compgen -b").Output()
	if err != nil {
		t.Skipf("there is no bash: %v", err)
	}
	for name := range strings.FieldsSeq(string(builtins) + " %1") {
		if startIn("/").isProgram(value{text: name}) {
			t.Errorf("%s counts as a program", name)
		}
	}
}

func TestATextIsNoNumberBecauseItsCommandOrARedirectionAssignsOne(t *testing.T) {
	for _, text := range []string{`a; n=1; n='a[$(b)]' <<<$((n))`, `n='a[$(b)]'; echo $((n)) <<<$((n=1))`} {
		if parts := shellParts(text, t.TempDir()); !opaque(parts) {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestOnlyWhatACommandAssignsBecomesUnknown(t *testing.T) {
	expectParts(t, map[string]string{
		"x=1; y=1; y=2 : <<<$((1/0))\nb $x $y": "|y=2 : <<$((1/0))\n; ?y=2 b 1 '$y'",
		"x=1; CI=1 y=$((1/0)) a\nb $x":         "?y=$((1/0)) a; ?b 1",
		"x=1; x=2 {,} <<<$(b $x)":              "?b '$x'; ?|x=2 '{,}' <<$(b $x)\n",
		"y=1; y=2 pwd <$((08))\nb $y":          "?read W/$((08)); y=2 pwd; ?b '$y'",
		"y=1; y=2 a <$((08))\nb $y":            "?read W/$((08)); y=2 a; b 1",
		"IFS=a 2>&1":                           "?IFS=a",
	})
}

func TestAFunctionsRedirectionHasTheReadingOfBashAndAnUnknownOne(t *testing.T) {
	expectParts(t, map[string]string{
		`f() { a; } >$1; f b`:                  "edit W/b; ?edit W/$1; a",
		`f() { :; } >$x; x=b f`:                "edit W/b; ?edit W/$x; x=b :",
		`f() { a; } >b; f c`:                   "edit W/b; a",
		`f() { a; } 2> >(b $1); f c`:           "|b c; ?|b '$1'; a",
		`f() { a; } <<<$1; f b`:                "?|a <<b\n",
		`i=0; f() { a $1; } <<<$((i+=1)); f b`: "|a b <<$((i+=1))\n",
	})
}

func TestARedirectionIsNotSureOfWhatItsCommandAssigns(t *testing.T) {
	for _, text := range []string{`i=0; echo $((i+=1)) >out$i`, `x=; : ${x:=b} >out$x`, `x=a; : ${x[1]:=b} >out$x`, `i=0; export y=$((++i)) >out$i`,
		`i=1; : $((i--)) >out$i`} {
		for _, p := range shellParts(text, t.TempDir()) {
			if p.about.Kind == Edit && !p.Opaque {
				t.Errorf("%q is sure to write %q", text, p.Paths)
			}
		}
	}
}

func TestASubstitutionMayReadTheInputThatItsCommandRedirects(t *testing.T) {
	for text, unknown := range map[string]bool{
		"{ x=$(a) <inner; } <outer": true, "{ echo $(a) </dev/null; } <outer": true, "{ x=$(a) <inner; } <<<outer": true,
		"{ x=$(a) 2>&1; } <outer": false, "{ x=$(a) 2>&1; } <<<outer": false, "{ { x=$(a); } <inner; } <outer": false,
		"f() { x=$(a); }; { f <inner; } <outer": false,
	} {
		parts := shellParts(text, t.TempDir())
		i := slices.IndexFunc(parts, func(p Part) bool { return slices.Equal(p.Words, []string{"a"}) })
		if i < 0 || parts[i].about.Piped != unknown {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestAShellInASubstitutionMayRunEitherInput(t *testing.T) {
	for text, commands := range map[string]string{
		"{ x=$(sh) <<<a; } <<<b": "a b", "{ x=$(sh) <<<a; } </dev/null": "a", "{ x=$(sh) </dev/null; } <<<b": "b",
	} {
		parts := shellParts(text, t.TempDir())
		for name := range strings.FieldsSeq(commands) {
			if !slices.ContainsFunc(parts, func(p Part) bool { return p.Opaque && slices.Equal(p.Words, []string{name}) }) {
				t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
			}
		}
	}
}

func TestAProgramInASubstitutionMayReadEitherFile(t *testing.T) {
	dir := realDir(t.TempDir())
	parts := shellParts("{ x=$(a) <inner; } <outer", dir)
	if got := parts[len(parts)-1].about.Inputs; !slices.Equal(got, []string{dir + "/outer", dir + "/inner"}) {
		t.Errorf("it reads %q", got)
	}
}

func TestADefaultIsNotAssignedToAVariableThatHasAText(t *testing.T) {
	expectParts(t, map[string]string{`f=a; b ${f:=c} <$f`: "read W/a; ?'${f:=c}'; ?b '${f:=c}'"})
}

func TestOrdinaryCommandsWithRedirectionsAreFollowed(t *testing.T) {
	for _, command := range []string{
		`i=0; log=out; echo $((i+=1)) >>"$log"`, `n=$((2+2)); echo $((n+1)) <<<$((16/n))`, `i=0; echo $((i==1)) >out$i`,
		`out=$(a) 2>/dev/null`, `log=out; out=$(a) 2>"$log"`, `IFS= read -r x <<<"$(a)"`, `GIT_DIR=x a <<<"$(b)"`,
		"i=0; cat <<E\n$((i+=1))\nE", `i=0; echo "$(echo $((i+=1)))" >out$i`, `i=0; { echo $((i+=1)); } >out$i`,
		`A=1 "./run.sh" <<<"$(a)"`, `t=./run.sh; A=1 "$t" <<<"$(a)"`, `t=./run.sh; A=1 $t >"$(pwd)/log"`,
		`out=$(a) 2>"$(pwd)/log"`, `out=$(a) 2> >(tee log)`, `i=0; echo "step $((i+=1))" >>"$(pwd)/log"`,
		`log=out; f() { echo "$1"; } >>"$log"; f a`, `f() { a; } >log; A=1 f`,
		`log=out; f() { a "$1"; } >>"$log"; CI=1 f b`, `f() { a; } 2> >(awk '{print $1}'); f`, "f() { cat; } <<'E'\n$1\nE\nf",
		`t=./run.sh; GIT_DIR=x "$t" <<<"$(a)"`, `e=; CI=1 $e a <<<$(b)`, `n=$?; LC_ALL=C cat <<<$((8/n))`,
		`i=0; echo $((i++)) > >(tee log)`, `i=0; echo $((i+=1)) >log; sleep $i`,
	} {
		text := command + "\nb"
		if parts := shellParts(text, t.TempDir()); opaque(parts) {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestTheSearchForAssignmentsUsesUpTheWorkOfALine(t *testing.T) {
	text := "f() { : ${!x:-$((" + strings.Repeat("a+", 7000) + "1))} 2>&1; }; f"
	searched, plain := newLine(), newLine()
	searched.whole(text, startIn(t.TempDir()))
	plain.whole(strings.Replace(text, " 2>&1", "", 1), startIn(t.TempDir()))
	if plain.work-searched.work < 7000 {
		t.Errorf("the search has cost %d", plain.work-searched.work)
	}
}
