package agentcall

import (
	"slices"
	"strings"
	"testing"
)

func TestAPatternMatchesWhatItsGapsMayBecome(t *testing.T) {
	files := []string{"/w/a.md", "/w/1.md", "/w/1/a.md", "/w/x1.md", "/w/a-md", "/w/a.md.old"}
	for name, want := range map[string]string{
		"$(a).md": "/w/a.md /w/1.md /w/1/a.md /w/x1.md", "$(date).md": "/w/1.md", "x$$.md": "/w/x1.md",
		"$((n))/a.md": "/w/1/a.md", "./a$(b)d": "/w/a.md /w/a-md /w/a.md.old", "/$(a)/x${#b}.md": "/w/x1.md",
	} {
		patterns := Patterns(Part{Opaque: true}, name)
		if len(patterns) != 1 || strings.Join(patterns[0].In("/w").Matching(files), " ") != want {
			t.Errorf("%s has the patterns %q, which do not match %s", name, patterns, want)
		}
	}
}

func FuzzFewerPatternsMatchAllThatTheOthersDid(f *testing.F) {
	f.Add("a$(b)a", "a")
	f.Add("${A:-{}}`b`.go", "aa")
	f.Add("${HOME//o/}${HOME%e}", "/x")
	f.Fuzz(func(t *testing.T, name, piece string) {
		all := Patterns(Part{Opaque: true}, name)
		for i := range maxPatterns + 1 {
			all = append(all, Pattern(strings.Repeat(piece, i+1)))
		}
		few := fewPatterns(all)
		for _, p := range all {
			text := strings.NewReplacer(gap, "x/y", numberGap, "1x").Replace(string(p))
			if !slices.ContainsFunc(few, func(p Pattern) bool { return len(p.Matching([]string{text})) > 0 }) {
				t.Errorf("%q do not match %q", few, text)
			}
		}
	})
}

// A quoted glob stands for itself, and the text of a value does not say whether it was quoted.
func FuzzAGlobHasAPatternThatMatchesItsText(f *testing.F) {
	for _, text := range []string{"app/[id]/{a,b*}.ts?", "[[:lower:]]**/{}", "{,}{a,{b,c}}[]"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > maxPattern || strings.ContainsAny(text, gaps) {
			t.Skip()
		}
		patterns := ofLiteral(text)
		matches := func(p Pattern) bool { return len(p.Matching([]string{text})) == 1 }
		if len(patterns) > maxPatterns || !slices.ContainsFunc(patterns, matches) {
			t.Errorf("%q has the patterns %q", text, patterns)
		}
	})
}
