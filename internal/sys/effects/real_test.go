//go:build e2e

package effects

import (
	"math/rand/v2"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// generated returns n texts of a few pieces each.
func generated(n int, pieces []string, keep func(string) bool) (texts []string) {
	random := rand.New(rand.NewPCG(1, 2))
	for len(texts) < n {
		var text string
		for range 2 + random.IntN(8) {
			text += pieces[random.IntN(len(pieces))]
		}
		if keep(text) {
			texts = append(texts, text)
		}
	}
	return texts
}

// GNU sed's sandbox refuses the commands that open a file or run a program.
func TestSedAgrees(t *testing.T) {
	if exec.Command("sed", "--sandbox", "-n", "p").Run() != nil {
		t.Skip("needs GNU sed")
	}
	pieces := []string{"s/", "y/", "/", "/", "/", "[", "]", "[:", ":]", "^", `\`, "w x", "e", "r x", ";", "\n", "p",
		"g", "s,", ","}
	for _, script := range generated(300, pieces, func(s string) bool {
		return strings.ContainsAny(s, "wer") &&
			sedOnlyPrints(s)
	}) {
		if out, _ := exec.Command("sed", "--sandbox", "-n", script).CombinedOutput(); strings.Contains(string(out), "sandbox") {
			t.Errorf("%q: %s", script, out)
		}
	}
}

func TestPatternsMatchWhatGrepMatches(t *testing.T) {
	if _, err := exec.LookPath("grep"); err != nil {
		t.Skip("needs grep")
	}
	pieces := strings.Fields(`a b a b . * + ? | ( ) \| \( \) \+ \? {2} \{2\} [ab] [^a] []a] [\a] [[:alpha:]] ^ $ \< \>
		\b \w \. \\`)
	input := strings.Join(generated(400, strings.Split(`a a b b + ? | ( ) * . ^ $ \ {2} ]`,
		" "), func(string) bool { return true }), "\n")
	for option, language := range map[string]dialect{"-G": basic, "-E": extended} {
		translate := func(pattern string) string { return goPattern([]string{pattern}, language, false) }
		for _, pattern := range generated(200, pieces, func(s string) bool { return translate(s) != "" }) {
			grep := exec.Command("grep", option, "-e", pattern)
			grep.Stdin = strings.NewReader(input)
			out, _ := grep.Output() // it fails if no line matches
			translated := regexp.MustCompile(translate(pattern))
			for line := range strings.FieldsSeq(string(out)) {
				if !translated.MatchString(line) {
					t.Errorf("grep %s %s prints %s, but %s does not match it", option, pattern, line, translated)
					break
				}
			}
		}
	}
}
