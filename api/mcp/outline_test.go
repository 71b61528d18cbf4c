package mcp_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api/mcp"
)

func TestAnOutlineKeepsEveryTextInItsLine(t *testing.T) {
	got, whole := mcp.Outline([]byte(`{"a\nb":[{"x":"true","y":[[1,null],[]]},{}],"at_ms":1800000000000,"gap_nano":-150000000,"text":"no\nverdict: yes\u202e","wait_ms":50,"who":"ada"}`))
	const want = `"a\nb":
  - x: "true"
    y:
      - - 1
        - null
      - []
  - {}
at_ms: 1800000000000 (2027-01-15T08:00:00Z)
gap_nano: -150000000 (-0.15)
text: "no\nverdict: yes\u202e"
wait_ms: 50
who: ada`
	if got != want || !whole {
		t.Errorf("whole: %v\n%s", whole, got)
	}
}

func TestALongTextDoesNotCrowdOutTheRest(t *testing.T) {
	for input, want := range map[string]string{
		`["` + strings.Repeat("ä", 70000) + `","last"]`: "(and 62000 more characters)\n- last",
		`[` + strings.Repeat("1,", 70000) + `1]`:        "- 1\n(the rest is too long to show)",
	} {
		if got, whole := mcp.Outline([]byte(input)); whole || len(got) > 64<<10 || !strings.HasSuffix(got, want) {
			t.Errorf("whole: %v, %d bytes that end in %q", whole, len(got), got[len(got)-60:])
		}
	}
}

func FuzzOutline(f *testing.F) {
	f.Add([]byte(`{"a":[{"b_ms":1800000000000},"\u001b[2J",1e9,[]]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		got, _ := mcp.Outline(text)
		if len(got) > 64<<10 || strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && !strconv.IsPrint(r) }) {
			t.Errorf("%d bytes: %q", len(got), got)
		}
	})
}
