package gitserver

import (
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/deliberd/deliberd/internal/sys/input"
)

func FuzzTheTextOfARefNamesOnlyThatRef(f *testing.F) {
	for _, ref := range []string{"refs/tags/@shop/ui@1.2.0", "refs/tags/\xfc\"", `refs/tags/\xfc`, "a b"} {
		f.Add(strings.Repeat("0", 40) + " " + strings.Repeat("a", 40) + " " + ref)
	}
	f.Fuzz(func(t *testing.T, line string) {
		u, err := nextUpdate(input.NewLines(strings.NewReader(line), maxLine))
		if err != nil {
			return
		}
		text := asText(u.Ref)
		back := text
		if strings.Contains(text, `\`) {
			back, _ = strconv.Unquote(`"` + text + `"`)
		}
		if back != u.Ref || !utf8.ValidString(text) {
			t.Errorf("%q is written as %q", u.Ref, text)
		}
	})
}

func TestAFileSystemThatFoldsCaseHasNoOtherNameForAProtectedRef(t *testing.T) {
	const withLongS = "refs/heads/ma\u017fter"
	for _, folds := range []bool{true, false} {
		p := protection{foldsCase: folds}
		if err := p.add("refs/heads/master"); err != nil {
			t.Fatal(err)
		}
		if alias, topic := p.has(withLongS), p.has("refs/heads/topic"); alias != folds || topic {
			t.Errorf("folding %t: the alias is protected: %t; another branch: %t", folds, alias, topic)
		}
	}
}

func TestPatternsAreThoseOfAShell(t *testing.T) {
	var p protection
	if err := p.add("refs/tags/V[!a-z].?*"); err != nil {
		t.Fatal(err)
	}
	for ref, want := range map[string]bool{
		"refs/tags/v1.2/\xfc": true, "refs/TAGS/V1.2": true, "refs/tags/vx.2": false, "refs/heads/refs/tags/v1.2": false,
	} {
		if p.has(ref) != want {
			t.Errorf("%q: want %v", ref, want)
		}
	}
}
