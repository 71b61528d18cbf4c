package pattern_test

import (
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/deliberd/deliberd/internal/rules/pack/pattern"
	_ "github.com/deliberd/deliberd/internal/testkit/testmode" // seeds rapid
)

func matches(t interface{ Fatalf(string, ...any) }, expr string, flags pattern.Flags, text string) bool {
	p, err := pattern.Compile(expr, flags)
	if err != nil {
		t.Fatalf("%s: %v", expr, err)
	}
	budget := 1 << 30
	return p.Match(pattern.NewText(text), &budget)
}

func TestExpressionsMatchAsInPython(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ expr, yes, no string }{
		{`\bcafé\b`, "Im CAFÉ heute", "cafés"},
		{`\büber`, "Über", "drüber"},
		{`(?a)\büber`, "drüber", "x über"},
		{`^\d{3}$`, "١٢٣\n", "1234"},
		{`(?<![\d.])\d{4}(?!\d)`, "pin 1234.", "12345 or 1.2345"},
		{`key(?=.*\bsecret\b)`, "key is secret", "secret key"},
		{`(?<=(?<!no )pass)word`, "my password", "no password"},
		{`(?-i:EUR) \d`, "EUR 5", "eur 5"},
		{`[^a-c]`, "d", "B"},
		{`[]\-x-]{2}`, "]-", "]y"},
		{`[\W\d]`, "a1", "ab"},
		{`\Aa{,2}b\Z`, "aab", "aab\n"},
		{`a{x}|b{}`, "a{x}", "ab"},
		{"(?x) a b # comment\n c+ ", "abcc", "a b c"},
		{`(?m)^b$`, "a\nb\nc", "ab"},
		{`(?s)a.b`, "a\nb", "ab"},
		{`(?P<n>\x41\u00e4)(?#note)\.`, "aÄ.", "aäx"},
		{`a\Bb*?c`, "abc", "a c"},
	} {
		if !matches(t, c.expr, pattern.IgnoreCase, c.yes) || matches(t, c.expr, pattern.IgnoreCase, c.no) {
			t.Errorf("%s should match %q and not %q", c.expr, c.yes, c.no)
		}
	}
	if matches(t, `^a$`, pattern.StrictEnd, "a\n") {
		t.Error("a strict end matches before a line break")
	}
}

func TestWhatCannotBeMatchedInLinearTimeIsRefused(t *testing.T) {
	t.Parallel()
	for _, expr := range []string{`(a)\1`, `(?P=a)`, `(?>a)`, `a++`, `(?(1)a)`, `\p{L}`, `(`, `a)`, `[a`, `[z-a]`, `*a`, `a**`, `a{3,2}`, `\`, `\xg1`,
		`((){999}){999}`, `a{99999999999999999999}`, strings.Repeat("(", 60) + strings.Repeat(")", 60), strings.Repeat("a", 2001)} {
		if _, err := pattern.Compile(expr, 0); err == nil {
			t.Errorf("%.40s compiles", expr)
		}
	}
}

func TestStepsAreLinearAndBounded(t *testing.T) {
	t.Parallel()
	p, err := pattern.Compile(`(a+)+(?=b)`, 0)
	if err != nil {
		t.Fatal(err)
	}
	text, budget := pattern.NewText(strings.Repeat("a", 10_000)), 200_000
	if p.Match(text, &budget) || budget < 0 {
		t.Errorf("%d steps are left", budget)
	}
	if budget = 100; p.Match(text, &budget) || budget >= 0 || budget < -1000 {
		t.Errorf("%d steps are left of 100", budget)
	}
}

func expression(t *rapid.T, depth int) string {
	if depth == 0 {
		return rapid.SampledFrom([]string{"a", "B", ".", `\d`, `\W`, "[^a ]", `\b`, `\B`, "^", "$", ""}).Draw(t, "atom")
	}
	form := rapid.SampledFrom([]string{"XY", "XY", "(X|Y)", "(X)*Y", "(X)+", "X(Y)?", "(X){2}", "(X){1,3}Y", "(X){2,}"}).Draw(t, "form")
	return strings.NewReplacer("X", expression(t, depth-1), "Y", expression(t, depth-1)).Replace(form)
}

func TestASCIIExpressionsMatchAsInPackageRegexp(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		expr := expression(t, 3)
		want := regexp.MustCompile("(?i)" + expr)
		for _, text := range rapid.SliceOfN(rapid.StringMatching(`[abAB1 \n]{0,8}`), 8, 8).Draw(t, "texts") {
			if got := matches(t, expr, pattern.IgnoreCase|pattern.StrictEnd, text); got != want.MatchString(text) {
				t.Fatalf("%s on %q: %v", expr, text, got)
			}
		}
	})
}

func FuzzCompile(f *testing.F) {
	f.Add(`(?<!\d)[a-z\s]{2,4}(?i:x|\b)$`, "12 ab x")
	f.Fuzz(func(t *testing.T, expr, text string) {
		if p, err := pattern.Compile(expr, pattern.IgnoreCase); err == nil {
			budget := 100_000
			p.Match(pattern.NewText(text), &budget)
		}
	})
}
