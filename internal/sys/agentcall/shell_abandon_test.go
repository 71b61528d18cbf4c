package agentcall

import (
	"os/exec"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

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

func TestTheStatesOfAnAbandonedLineAreThoseOfTheShellItself(t *testing.T) {
	expectParts(t, map[string]string{
		"x=1; y=$((1/0)); a <<E; x=2\nE\nb $x": "a; ?b '$x'",
		"x=1; y=$((1/0)); a <<E\nE\nx=2\nb $x": "a; b 2",
		"x=1; x=2 y=$((1/0)) a; x=2\nb $x":     "?x=2 y=$((1/0)) a; ?x=2 b '$x'",
		"x=1; y=$((x=2)) a; b $x":              "?y=$((x=2)) a; ?y=$((x=2)) b '$x'",
		"x=1; y=$((1/0)); x=2; # c \\\nb $x":   "?b '$x'",
		"eval a; cd sub || exit\nb":            "+eval a; >a; cd sub; exit; b @W/sub",
		"x=1; eval 'shift 1 2'; x=2\nb $x":     "+eval 'shift 1 2'; >shift 1 2; ?b '$x'",
		"eval 'a; x=1\nb $x'":                  "+eval 'a; x=1\nb $x'; >a; >b 1",
		"{ cd sub; y=$((1/0)); } &\nb":         "cd sub; b",
		"{ cd sub; y=$((1/0)); } | a\nb":       "cd sub; |a; b",
	})
}

// halfAssigning are lines at which bash stops between a command's assignments and its start.
var halfAssigning = []string{
	"x=b y=$((1/0)) ok t0_", "STEER=b y=$((1/0)) ok t0_", "x=b z=c y=${x:08} ok t0_", "x=b y=${!none} ok t0_",
	"f() { STEER=b y=$((1/0)) ok t0_; }; f", "x=b y=$((08)) cd sub", "x=b : <<<$((1/0))", "STEER=b : <$((1/0))",
	"f() { :; }; STEER=b f <${x:08}", "x=b 2<$((1/0)); x=a", ": $((x=2)) <$((1/0)); x=a",
	": $((n=2)) <${x:08}; n=1; x=a",
}

func TestAssignmentsOfACommandThatBashAbandonsAreNotForgotten(t *testing.T) {
	testmode.E2E(t)
	s := newScratch(t)
	s.install(t)
	for _, first := range halfAssigning {
		text := "x=a; " + first + "\nok t2_ $x &"
		commands, _ := s.run(t, []string{"bash"}, text)
		if len(commands) == 0 {
			t.Errorf("bash does not continue after %q", first)
		}
		if parts := shellParts(text, s.work); !parts[len(parts)-1].Opaque {
			t.Errorf("%q runs %q, and its parts are %s", text, commands, summary(parts, s.work))
		}
	}
}

// A loop assigns to the temporary environment that bash has kept, and so exports its variable.
func TestAKeptTemporaryEnvironmentChangesLaterAssignments(t *testing.T) {
	expectParts(t, map[string]string{
		"CI=1 y=$((1/0)) a\nfor CI in 2; do b; done": "?y=$((1/0)) a; ?b",
	})
}

func TestAnErrorBeforeAnyAssignmentLeavesTheNextLineFollowed(t *testing.T) {
	expectParts(t, map[string]string{
		"x=1; y=$((1/0)) z=2 a\nb $x":       "?y=$((1/0)) z=2 a; b 1",
		"x=1; x=2 y=$((4/2)) a\nb $x":       "?x=2 y=$((4/2)) a; b 1",
		"x=1; x=2 a $((1/0))\nb $x":         "?x=2 a '$((1/0))'; b 1",
		"x=1; a <<<$((1/0))\nb $x":          "|a <<$((1/0))\n; b 1",
		"x=1; { y=2; } <<<$((1/0))\nb $x":   "b 1",
		"x=1; y=$((1/0)); x=2 z=3 a\nb $x":  "x=2 z=3 a; b 1",
		"x=1; y=$((1/0)); x=2 a 2>&1\nb $x": "x=2 a; b 1",
		"x=1; x=2 y=$((1/0)) a &\nb $x":     "?x=2 y=$((1/0)) a; b 1",
		"x=1; x=2 y=$(: $((1/0))) a\nb $x":  "?x=2 : '$((1/0))'; ?x=2 y=$(: $((1/0))) a; b 1",
		"x=1; x=2 y=$((1/0)) a; b $x":       "?x=2 y=$((1/0)) a; b 1",
	})
}

func TestEveryBuiltinAtWhichBashAbandonsALineIsKnown(t *testing.T) {
	testmode.E2E(t)
	builtins, err := exec.Command("bash", "-c", "compgen -b").Output()
	if err != nil {
		t.Skipf("there is no bash: %v", err)
	}
	abandoning := 0
	for name := range strings.FieldsSeq(string(builtins)) {
		if name == "kill" || name == "suspend" { // they would send signals
			continue
		}
		cmd := exec.CommandContext(t.Context(), "bash")
		cmd.Dir, cmd.Env = t.TempDir(), []string{"PATH="}
		cmd.Stdin = strings.NewReader("f() { for i in 1; do " + name + " 1 2 </dev/null; done; }; f; echo SAME\necho NEXT\n")
		out, _ := cmd.Output() // most of them fail
		if !strings.Contains(string(out), "SAME") && strings.Contains(string(out), "NEXT") {
			if abandoning++; !tooManyArguments(name, exactly("1", "2")) {
				t.Errorf("bash abandons the line at %s 1 2", name)
			}
		}
	}
	if abandoning == 0 {
		t.Error("bash has abandoned no line")
	}
}

func TestEveryVariableOfZshThatCanRefuseAnAssignmentIsKnown(t *testing.T) {
	testmode.E2E(t)
	const script = `for name in ${(k)parameters}; do print -r -- $name $parameters[$name]; done`
	all, err := exec.Command("zsh", "-fc", script).Output()
	if err != nil {
		t.Skipf("there is no zsh: %v", err)
	}
	for one := range strings.Lines(string(all)) {
		name, kind, _ := strings.Cut(one, " ")
		refuses := strings.HasPrefix(kind, "integer") || strings.Contains(kind, "readonly")
		if refuses && syntax.ValidName(name) && !isSpecial(name) && !listed(resultNames, name) {
			t.Errorf("%s is %s", name, kind)
		}
	}
}

func TestOnlyAnExpansionThatCanFailAbandonsALine(t *testing.T) {
	for expansion, fails := range map[string]bool{
		`$((5*60))`: false, `$((SECONDS+60))`: false, `$(($SECONDS-n))`: false, `$((n/60))`: false, `$((n%two))`: false,
		`$((-(n)+$two))`: false, `$((2**3))`: false, `$((07))`: false, `$((n/=2))`: false, `$((octal=1))`: false,
		`${PIPESTATUS[0]}`: false, `${a[@]}`: false, `${a[*]}`: false, `${a:0:7}`: false, `${a:1}`: false,
		`$((1/n))`: true, `$((1%0))`: true, `$((n/=0))`: true, `$((n%=zero))`: true, `$((1/(1-1)))`: true, `$((2**n))`: true,
		`$((1/18446744073709551616))`: true, `$((-(08)))`: true, `$((octal+1))`: true, `$((n=1/0))`: true,
		`$((two=0, 1/two))`: true, `$((1^^2))`: true, `${a:0:18446744073709551611}`: true, `${?^}`: true,
		`$((n-$n))`: true, `$((1+$!))`: true, `${a:1:08}`: true, `${a:@}`: true,
		`$((7200/(60*60)))`: false, `$((2**(two-2)))`: false, `$((n%(two+1)))`: false, `$(($n+$n))`: false,
		`$(($n-$n))`: false, `$((n - $n))`: false, `$(((n)-$n))`: false, `$((n-$two))`: false, `$((job+1))`: false,
		`$((2**(two-3)))`: true, `$((1/(4294967296*4294967296)))`: true, `$((1/(010-8)))`: true, `$((1/(1/2)))`: true,
		`$((1+n-$n*2))`: true, `$((-n-$n))`: true, `$((1+$job))`: true, `$((1+$element))`: true, `$((longer+1))`: true,
		`$((1+$maybe))`: true, `$((1/(4294967296*4294967297)))`: true, "$((n-\\\n$n))": true,
	} {
		text := "n=$?; zero=0; two=2; octal=08; job=$!; element=${n[1]}; longer=$?; longer+=8; " +
			"maybe=$!; ((n && (maybe=1))); x=1; y=" + expansion + "; x=2\nb $x"
		if parts := shellParts(text, t.TempDir()); len(parts) != 1 || parts[0].Opaque != fails {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestOrdinaryScriptsWithNumbersAreFollowed(t *testing.T) {
	for _, text := range []string{
		"a | b\nrc=${PIPESTATUS[0]}\nif [ $rc -ne 0 ]; then c; fi",
		"end=$((SECONDS+60))\nwhile [ $SECONDS -lt $end ]; do a && break; sleep 1; done",
		"start=$SECONDS\na\nelapsed=$((SECONDS-start))\necho \"$((elapsed/60)) min\"",
		"n=$((1+1)); log() { echo \"$1\"; }\nlog a",
		"for ((i=0; i<3; i++)); do a && break; done; [ $i -eq 3 ]",
		"c=a; eval \"$c\"; rc=$?\nif [ $rc -ne 0 ]; then b; fi\nexit $rc",
		"a || exit $?; x=1\nb $x",
		"((n=0)); ((n++)); a",
		"s=$((7200/(60*60)))\n[ $s -gt 1 ]",
		"t=$SECONDS; a; took=$(($SECONDS-$t)); unit=s\nb $unit",
		"a; r1=$?; b; r2=$?; sum=$(($r1 + $r2)); x=1\nb $x",
		`eval 'D=sub; F="a b"'; b $D`,
		"n=$?; n+=1; sleep $n",
		`n=$?; sleep $n$n"0"; sleep $(($n*2))`,
		"for m in 07 08 09; do a || break; done; [ $m -eq 9 ]",
	} {
		if parts := shellParts(text, t.TempDir()); opaque(parts) {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestEvalMayFailBeforeAnyOfItsStatements(t *testing.T) {
	expectParts(t, map[string]string{
		`x=1; eval 'x=2; : *.none; x=1'; b $x`: "+eval 'x=2; : *.none; x=1'; >: '*.none'; ?b '$x'",
		`x=1; eval 'x=2; y=a &'; b $x`:         "eval 'x=2; y=a &'; ?b '$x'",
		`x=1; eval 'y=~a; x=2'; b $x`:          "eval 'y=~a; x=2'; ?b '$x'",
		`x=1; eval 'y="a"=b; x=2'; b $x`:       "eval 'y=\"a\"=b; x=2'; ?b '$x'",
		`x=1; eval 'y="${z?}"; x=2'; b $x`:     "eval 'y=\"${z?}\"; x=2'; ?b '$x'",
		`x=1; eval 'x=2; y=a'; b $x`:           "eval 'x=2; y=a'; b 2",
		`x=1; eval 'x=2; a' && b $x`:           "+eval 'x=2; a'; >a; b 2",
		`x=1; eval 'x=2 y=~a x=1'; b $x`:       "eval 'x=2 y=~a x=1'; ?b '$x'",
		`x=1; eval 'ZLE_RPROMPT_INDENT=a'; b`:  "+eval ZLE_RPROMPT_INDENT=a; ?>ZLE_RPROMPT_INDENT=a; ?b",
		`x=1; eval 'y=a <&9; x=2'; b $x`:       "eval 'y=a <&9; x=2'; ?b '$x'",
		`x=1; eval 'status=1; x=2'; b $x`:      "eval 'status=1; x=2'; ?b '$x'",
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
		`x=a; n=08; a && n=1; ((x=n)); sleep $x`:       "a; ?sleep '$x'",
		`x=a; n=1; a && n=08; ((x=n)); sleep $x`:       "a; ?sleep '$x'",
		`x=a; n=1; a && n=07; ((x=n)); sleep $x`:       "a; sleep '$x'",
		`x=a; ((x=1/1&2)); sleep $x`:                   "?sleep '$x'",
		`x=a; ((x=1+2**1<<63)); sleep $x`:              "?sleep '$x'",
		`x=a; ((x=(4/2)&1)); sleep $x`:                 "sleep '$x'",
		`x=a; n=5; ((x=$#-n)); sleep $x`:               "?sleep '$x'",
		`x=a; n=$((0-1)); ((x=5-$n)); sleep $x`:        "?sleep '$x'",
		`x=1; ((x=x+1)); sleep $x`:                     "sleep '$x'",
	})
}

func TestANumberWithMoreTextIsNoNumber(t *testing.T) {
	for _, text := range []string{
		`n=$?; n+='+a[$(b)]'; echo $((n))`, `n='a[$(b)]+'; n+=$?; echo $((n))`,
		`HOME=$?; n=~/a; echo $((n))`,
		`x='a[$(b)]'; n=$!x; echo $((n))`, `x='a[$(b)]'; z=$!; n=$z"x"; echo $((n))`, `x=a; z=$!; n=$z$x; echo $((n))`,
		"x=1; z=$?; n=$z$z; echo $(($n)); x=2\nb $x", "x=1; z=$?; n=${z}8; echo $((n)); x=2\nb $x",
	} {
		if parts := shellParts(text, t.TempDir()); !opaque(parts) {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}

func TestAListThatTheParserTakesForAFunctionIsNotFollowed(t *testing.T) {
	parts := shellParts("a && f() { :; } && cd sub && a & b", newScratch(t).work)
	for _, p := range parts {
		if !p.Opaque {
			t.Errorf("%q is followed", p.Words)
		}
	}
}
