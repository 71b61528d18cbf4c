package cli

import (
	"io"
	"strings"
	"testing"
)

func selecting(t *testing.T, path string) (*App, *strings.Builder) {
	t.Helper()
	out := &strings.Builder{}
	a := &App{Out: Screen(out)}
	if err := a.field.Set(path); err != nil {
		t.Fatal(err)
	}
	a.beginSelection()
	return a, out
}

func TestAFieldIsPrintedForEachLineOfAStreamThatHasIt(t *testing.T) {
	a, out := selecting(t, "data.text")
	err := a.ExportJSON(func(w io.Writer) error {
		_, err := io.WriteString(w, `{"data":{"text":"a <b>"}}`+"\n"+`{"data":1}`+"\n"+`{"data":{"text":[1,"2"]}}`+"\n")
		return err
	})
	if err != nil || a.EndSelection() != nil || out.String() != "a <b>\n[1,\"2\"]\n" {
		t.Errorf("printed %q with the errors %v and %v", out, err, a.EndSelection())
	}
}

func TestAFieldCannotSteerTheTerminal(t *testing.T) {
	a, out := selecting(t, "title")
	if err := a.Show(map[string]string{"title": "\x1b[2J\r\u202eok"}, nil); err != nil {
		t.Fatal(err)
	}
	if want := `\u001b[2J\u000d\u202eok` + "\n"; out.String() != want {
		t.Errorf("printed %q, want %q", out, want)
	}
}
