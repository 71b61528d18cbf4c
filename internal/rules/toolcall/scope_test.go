package toolcall

import (
	"strings"
	"testing"
)

func TestAScopeComparesWholeWordsAndCleanPaths(t *testing.T) {
	of := func(text string) Scope {
		words, paths, _ := strings.Cut(text, "@")
		return Scope{Words: strings.Fields(strings.TrimSuffix(words, "…")), Prefix: strings.HasSuffix(words, "…"), Paths: strings.Fields(paths)}
	}
	for _, tc := range []struct {
		scope, part string
		covers      bool
	}{
		{"git add…@/p", "git add x@/p/src /p", true}, {"git add…@/p", "git add@/p", true}, {"rm x@/p /q", "rm x@/q/y", true}, {"", "", true},
		{"git add…@/p", "git addx@/p", false}, {"git add…@/p", "git@/p", false}, {"rm x@/p", "rm x y@/p", false}, {"git…@/p", "git…@/p", false},
		{"@/p", "@/p2", false}, {"@/p", "@/p/../q", false}, {"@/p", "@/p/x /q", false}, {"@/p", "", false}, {"", "@/p", false}, {"@/", "@/etc", false},
	} {
		if of(tc.scope).Covers(of(tc.part)) != tc.covers {
			t.Errorf("%+v", tc)
		}
	}
	if (Scope{Words: []string{"ls"}}).Covers(Scope{Words: []string{"ls"}, Named: true}) {
		t.Error("a command covers an argument's name")
	}
	if Covered(nil, []Scope{{}}) {
		t.Error("a call without parts is covered")
	}
	if got := (Scope{Words: []string{"a b", "…", "in", "\u202e"}, Prefix: true, Paths: []string{"/p"}}).Describe("shell"); got != `shell: "a b" "…" "in" "\u202e" … in /p` {
		t.Error(got)
	}
}

func TestOnlyTheRequestersOwnWordsAreMarks(t *testing.T) {
	paths := []string{"/d"}
	for want, scope := range map[string]Scope{
		`shell: "(read)" path in /d, with any other arguments`: {Words: []string{"(read)", "path"}, Named: true, Paths: paths},
		"shell, classed as only reading: any command in /d":    {Words: []string{"(read)"}, Prefix: true, Paths: paths},
	} {
		if got := scope.Describe("shell"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
