package quotation

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/deliberd/deliberd/deliberatic"
)

func TestOnlyWhiteSpaceAndTheSignsOfADiffMayDiffer(t *testing.T) {
	for _, c := range []struct {
		document, text string
		found          bool
	}{
		{"+\tretries = 0\r\n", "retries=0", true},
		{"a long\n   sentence", "long\u00a0sentence", true},
		{"\xff\xfea\x00 \x00b\x00", "a b", true},
		{"caf\xe9\nretries = 0", "retries = 0", true},
		{"@@\n+if a {\n+\tb()\n", "if a { b()", true},
		{"@@\n f {\n-1\n+2\n }", "f { 2 }", true},
		{"@@\n f {\n-1\n+2\n }", "f { 1 }", true},
		{"@@\n f {\n-1\n+2\n }", "f { 1 2 }", false},
		{"a\n- not\nb", "a b", false},
		{"retries = 0", "Retries = 0", false},
		{"retries = 0", "retries = 3", false},
		{"retries = 0", " \n", false},
	} {
		if NewDocument("d", []byte(c.document)).Has(c.text) != c.found {
			t.Errorf("%q in %q: want %v", c.text, c.document, c.found)
		}
	}
}

func TestADocumentIsKnownByItsHash(t *testing.T) {
	q := deliberatic.Quotation{Document: NewDocument("d", []byte("a b")).Document, Text: "a"}
	if _, ok := Check(q, []Document{NewDocument("d", []byte("a c"))}); ok {
		t.Error("another file passes under the same name")
	}
	if finding, _ := Check(q, []Document{NewDocument("copy", []byte("a b"))}); finding != q.Finding(true) {
		t.Errorf("a renamed file gives %+v", finding)
	}
}

func FuzzEveryLineOfADocumentIsFound(f *testing.F) {
	f.Add("-retries = 3\r\n+retries = 0\n")
	f.Fuzz(func(t *testing.T, text string) {
		d := NewDocument("d", []byte("text\n"+text))
		for line := range strings.Lines(text) {
			if utf8.ValidString(line) && d.Has(line) == (strings.TrimSpace(line) == "") {
				t.Errorf("%q in %q", line, text)
			}
		}
	})
}
