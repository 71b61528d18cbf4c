package agentcall

import (
	"slices"
	"strings"
	"testing"
)

// At least one of bash, dash and zsh pushes in each of these scripts.
func TestADocumentWhoseBoundsTheParserMisplacesHidesNoCommand(t *testing.T) {
	const hidden = "\necho '\nEND\ngit push\n#'"
	dir := t.TempDir()
	for name, script := range map[string]string{
		"a delimiter after a variable":        "x=1; cat <<END\n${x}END" + hidden,
		"a delimiter after a substitution":    "cat <<END\n$(a)END" + hidden,
		"a delimiter after backquotes":        "cat <<END\n`a`END" + hidden,
		"a delimiter after a dollar and tab":  "cat <<-END\n$\tEND" + hidden,
		"a delimiter within a default":        "x=1; cat <<END\n${x:-\nEND\ngit push\n}\nEND",
		"a delimiter within a substitution":   "cat <<END\n$(echo '\nEND\ngit push\n')\nEND",
		"a delimiter within another document": "cat <<END\n$(cat <<'X'\nEND\ngit push\nX\n)\nEND",
		"a delimiter without the outer tabs":  "cat <<-END\n$(cat <<'X'\n\tX\ngit push\nX\n)\nEND",
		"a delimiter after a continuation":    "cat <<END\n\\\nEND\ngit push\nEND",
		"a continued delimiter":               "cat <<END\nEN\\\nD\ngit push\nEND",
		"a delimiter with an escape":          "cat <<$'E\\x4eD'\nEND\ngit push\nE\\x4eD",
		"a delimiter before a parenthesis":    "echo $(cat <<'END'\nEND); echo '\nEND\n); echo \"'; git push #\"",
		"a test after the operator":           "cat <<'END'; [[ a ]]" + hidden,
		"a subshell over several lines":       "cat <<'END'; (echo a\necho '\nEND\ngit push\n)\n#')\nEND",
		"a substitution that ends first":      "echo \"$(cat <<'END')\"\ngit push\nEND",
		"a second document in a substitution": "cat <<'A' && echo \"$(cat <<'B')\"\nB\nA\ngit push\nB",
		"a shift in an index":                 "declare a[1<<E]=1\n# $(git push )\nE]=1",
		"a shift for dash":                    "sh -c '((a<<E))\n# $(git push )\nE'",
		"a shift within arithmetic":           "echo $(( $(declare a[1<<E]=1\n# $(git push )\nE]=1\n) ))",
		"a shift in a pattern for zsh":        "( ( if((1<<E))\nthen :; fi ) ); echo '\nE\ngit push\n#'",
		"a document in a pattern":             "exec 3>&1; !(: <<E)\n# $(git push >&3)\nE",
		"a parenthesis in an operand":         "((${x:-)} + 1<<E))\n# $(git push )",
		"a quoted parenthesis":                "((a + ')' + 1<<E))\n# $(git push )",
		"an escaped quote for dash":           "sh <<'EOF'\necho $'\\'; git push #'\nEOF",
		"a script for eval":                   "eval 'cat <<END\n$(echo \"\nEND\ngit push\n\")\nEND'",
	} {
		parts := shellParts(script, dir)
		if !slices.ContainsFunc(parts, func(p Part) bool { return p.Opaque && slices.Contains(p.Words, "push") }) {
			t.Errorf("%s: no part has the push: %s", name, summary(parts, dir))
		}
	}
}

func TestDocumentsWithOrdinaryBoundsAreFollowed(t *testing.T) {
	expectParts(t, map[string]string{
		"x=1; a <<E\n$x\nE":                              "a <<1\n",
		"a <<-E\n\tb\n\t\tE\nc":                          "a <<b\n; c",
		"a <<-'E'\n\tb\n\t\tE\nc":                        "a <<b\n; c",
		"a <<E && b '1\nE\n' \"2\n\"\n3\nE\nc":           "a <<3\n; b '1\nE\n' '2\n'; c",
		"a <<E && git \"$(cat <<'E'\n1\nE\n)\"\n2\nE\nc": "a <<2\n; git 1; c",
		"a <<'E'\n1\n E":                                 "a <<1\n E",
		"a <<'E'":                                        "a",
		"echo $((1<<2))":                                 "echo '$((1<<2))'",
		"a <<E\nE\nc":                                    "a; c",
		"a <<-E\n\tE\nc":                                 "a; c",
		"a <<E\n\né\n\tE\nE)\nE\nc":                      "a <<\né\n\tE\nE)\n; c",
		"a <<'E' \\\n&& c\nb\\\nE":                       "a <<b\\\n; c",
		"a <<E && b <<E\n1\nE\n2\nE\nc":                  "a <<1\n; b <<2\n; c",
		"a <<E\n1\nE\nb <<E # c\n2\nE\nd":                "a <<1\n; b <<2\n; d",
	})
}

func TestAContinuedLineOfADocumentLeavesEarlierCommandsExact(t *testing.T) {
	for _, p := range shellParts("a; cat <<E\nb \\\n\tgit push\nE", t.TempDir()) {
		if slices.Contains(p.Words, "push") || p.Words[0] == "a" && p.Opaque {
			t.Errorf("the text of a document has made the part %+v", p)
		}
	}
}

func TestAScriptIsSureOnlyIfEveryShellFindsTheSameDocumentsAndQuotes(t *testing.T) {
	for _, c := range []struct {
		text          string
		inBash, inAny bool
	}{
		{"a <<'E'\n\\\nb\nE", true, true},
		{"a <<E \"$(b\n)\"\nE", true, false},
		{`a $'\''`, true, false},
		{"a <<-E\n$(b <<X\n\tX\nX\n)\nE", false, false},
		{"a <<$'E\\x4eD'\nb", false, false},
		{"a <<'E'; [[ b ]]\nc", false, false},
		{"a <<'E'; [[ b ]]\nc\nd\nE", false, false},
		{"a <<E\n${x:-\nE\n}", false, false},
		{"a $(b <<E)", false, false},
		{"a $[1<<E]", true, false},
		{"((a<<=E))", true, false},
		{"a; if ! ((1<<E)); then b; fi", true, false},
		{strings.Repeat("a\n", 100) + "for ((i=1; i<9; i<<=1)); do b; done", true, false},
		{"a ${b[1<<E]} $((c[1<<E]))", true, true},
		{"time -p \\\n((1<<E))", false, false},
		{`a $(( (${#b[@]} + "$c" + $(nproc) + $((1))) << ${d:-1} ))`, true, true},
		{"a $(( ${ip%%.*} << 24 )) $(( $(wc -l < f) << 1 )) $(( $(b | wc -l) << testcase ))", true, true},
		{"a $((${x%)} + 1<<E))", false, false},
		{"a $((${x:-)} + 1<<E))", false, false},
		{"a $[${x:-]} + 1<<E]", false, false},
		{"a ${b['}' + 1<<E]}", false, false},
		{"(($(case a in a) b;; esac) + 1<<E))", false, false},
		{"let a[1<<E]=1", false, false},
		{"(($(a; (b)) + 1<<E))", false, false},
		{"((" + strings.Repeat("1+", 200) + "1<<E))", false, false},
		{"function a ((1<<E))", false, false},
		{"(( $(a[1<<E]=1) ))", false, false},
	} {
		_, inBash := parseScript(frame{text: c.text})
		_, inAny := parseScript(frame{text: c.text, posix: true})
		if inBash != c.inBash || inAny != c.inAny {
			t.Errorf("%q is sure for bash and zsh: %t, and for dash too: %t", c.text, inBash, inAny)
		}
	}
}
