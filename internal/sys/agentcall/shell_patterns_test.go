package agentcall

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzAPatternMatchesAsARegularExpressionDoes(f *testing.F) {
	f.Add("a$(b)a", "a")
	f.Add("$(a)ab$(b)ba", "aba")
	f.Add("/$(a)/x/$(b).md", "/src/x/y.md")
	f.Add("$(a)x$(b)y", "y")
	f.Add("${A:-{}}`b`.go", "a.go")
	f.Add("${A:-a}", "ab")
	f.Fuzz(func(t *testing.T, name, text string) {
		if !utf8.ValidString(name + " " + text) {
			t.Skip()
		}
		for _, pattern := range Patterns(Part{Opaque: true}, name) {
			expression, err := regexp.Compile(`(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(string(pattern)), gap, ".*") + "$")
			if err == nil && pattern.Matches(text) != expression.MatchString(text) {
				t.Errorf("%q matches %q: %t", pattern, text, pattern.Matches(text))
			}
		}
	})
}
