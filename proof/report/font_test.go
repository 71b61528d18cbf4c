package report

import (
	"strings"
	"testing"
	"unicode"

	"github.com/go-fonts/dejavu/dejavusansmono"
)

func TestEveryScriptIsDrawnRightOrNumbered(t *testing.T) {
	f, err := newFont(nil)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"Zoë, Łukasz, Ελένη, Олег": "Zoë, Łukasz, Ελένη, Олег",
		"e\u0301":                  "é",
		"tab\tand\r\nbreak":        "tab and\nbreak",
		"水 😀 नम":                   "[U+6C34] [U+1F600] [U+0928][U+092E]",
		"ߒߞ":                       "[U+07D2][U+07DE]", // DejaVu has N'Ko, but its letters join
		"a\u202eb\u0000\u200b":     "a[U+202E]b[U+0000][U+200B]",
		"سلام":                     "\ufeb3\ufefc\ufee1", // s, l and a as one, m
		"بَب":                      "\ufe91\u064e\ufe90", // joined across a mark
		"دار":                      "\ufea9\ufe8d\ufead", // letters that do not reach out
		"گپ":                       "\ufb94\ufb57",
	} {
		if got := f.clean(text); got != want {
			t.Errorf("%q becomes %+q, not %+q", text, got, want)
		}
	}
	if !f.numbered {
		t.Error("it does not know that characters are numbered")
	}
	for _, c := range []struct{ text, want string }{
		{"plain", "plain"}, {"", ""},
		{"says אבג 12 x", "says 12 גבא x"},
		{"says אב (גד), x", "says (דג) בא, x"},
		{"(אב) x", "x (בא)"},
		{"אב 12 abc", "abc 12 בא"},
		{"בָּא", "אבָּ"},
	} {
		if got := visual(c.text, fromRight(c.text)); got != c.want {
			t.Errorf("%+q is drawn as %+q, not %+q", c.text, got, c.want)
		}
	}
	if f, err = newFont(dejavusansmono.TTF); err != nil || f.clean("水a") != "[U+6C34]a" {
		t.Errorf("a font of one's own: %v", err)
	}
}

// No text breaks the drawing, and nothing is drawn that the font lacks.
func FuzzText(f *testing.F) {
	for _, s := range []string{"", "abc", "水泵", "سلام (12) abc", "משאבה 3 (חדשה)\nx", "\xff\u2029)(", "a\u202eb"} {
		f.Add(s)
	}
	font, err := newFont(nil)
	if err != nil {
		f.Fatal(err)
	}
	p := newPaper(font)
	p.pdf.AddPage()
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 1000 {
			return
		}
		var letters int
		for _, l := range p.wrap(body, text, 40) {
			for _, r := range l.text {
				if !font.has(r) {
					t.Fatalf("%q is drawn with %U", text, r)
				}
				if !unicode.IsSpace(r) {
					letters++
				}
			}
		}
		if want := len([]rune(strings.Join(strings.Fields(font.clean(text)), ""))); letters != want {
			t.Fatalf("%q has %d letters, %d are drawn", text, want, letters)
		}
	})
}
