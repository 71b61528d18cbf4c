package agentcall

import "testing"

// reordering are commands whose result depends on whether the words or the redirections are expanded first.
var reordering = []string{
	"n=1; n=0 <<<$((1/n))", "n=1; n=0 2>$((1/n))", "n=1; : $((n=0)) <<<$((1/n))", "n=1; : $((--n)) <$((1/n))",
	"n=1; e=; n=0 $e <<<$((1/n))", "x=b <<<$(ok t0_ $x)", "x=b 3< <(ok t0_ $x)", "x=b <<E\n$(ok t0_ $x)\nE\n:",
	": $((x=2)) <<<$(ok t0_ $x)", "n=1; : $((n+=1)) <$n", ": $(ok t0_ $x) <<<$((x=2))", "ok t0_ $x <<<$((x=2))",
	"f() { local y=$((x=2)) <<<$((1/0)); x=a; }; f", "export y=$((x=2)) <<<$((1/0)); x=a",
	"n=1; n='a[$(ok t0_)]' <<<$((n))", "n='a[$(ok t0_)]'; : $((n)) <<<$((n=1))",
}

func TestACommandThatDependsOnTheOrderOfItsExpansionsIsNotFollowed(t *testing.T) {
	for _, command := range reordering {
		text := "x=a; " + command + "; cd sub || exit\nb"
		if parts := shellParts(text, t.TempDir()); !parts[len(parts)-1].Opaque {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
		if parts := shellParts("b; x=a; "+command, t.TempDir()); !opaque(parts) {
			t.Errorf("as the last command, %q has the parts %s", command, summary(parts, "/W"))
		}
	}
}

func TestOrdinaryCommandsWithRedirectionsAreFollowed(t *testing.T) {
	for _, command := range []string{
		`i=0; log=out; echo $((i+=1)) >>"$log"`, `n=$((2+2)); echo $((n+1)) <<<$((16/n))`, `i=0; echo $((i==1)) <<<$i`,
		`out=$(a) 2>/dev/null`, `log=out; out=$(a) 2>"$log"`, `IFS= read -r x <<<"$(a)"`, `CI=1 a <<<"$(b)"`,
		"i=0; cat <<E\n$((i+=1))\nE", `i=0; echo "$(echo $((i+=1)))" <<<$i`, `i=0; { echo $((i+=1)); } <<<$i`,
	} {
		text := command + "\nb"
		if parts := shellParts(text, t.TempDir()); opaque(parts) {
			t.Errorf("%q has the parts %s", text, summary(parts, "/W"))
		}
	}
}
