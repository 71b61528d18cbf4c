package spreadsheet

import "testing"

func TestOnlyACellThatNeedsQuotesGetsThem(t *testing.T) {
	for cell, want := range map[string]string{
		"": "", "git push": "git push", "a,b": `"a,b"`, "a;b": `"a;b"`, "a\tb": "\"a\tb\"", "a\rb": "\"a\rb\"",
		"a\nb": "\"a\nb\"", `a"b`: `"a""b"`, " a": `" a"`,
	} {
		if got := Row([]string{"x", cell}); got != "x,"+want+"\r\n" {
			t.Errorf("%q is written as %q", cell, got)
		}
	}
}
