package toolcall

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// scopesOf reads scopes such as "git add…@/p /q;ls".
func scopesOf(text string) (scopes []Scope) {
	for one := range strings.SplitSeq(text, ";") {
		words, paths, _ := strings.Cut(one, "@")
		words, prefix := strings.CutSuffix(words, "…")
		scope := Scope{Prefix: prefix, Paths: strings.Fields(paths)}
		for word := range strings.FieldsSeq(words) {
			scope.Words = append(scope.Words, strings.ReplaceAll(word, "_", " "))
		}
		scopes = append(scopes, scope)
	}
	return scopes
}

func TestANarrowerScopeHasMoreWordsOrDeeperPaths(t *testing.T) {
	offered := scopesOf("git push…@/p;rm x@/p /q")
	for inner, want := range map[string]bool{
		"git push…@/p": true, "git push origin…@/p": true, "git push@/p/a": true, "rm x@/q/y;git push a@/p": true,
		"git…@/p": false, "git push…@/": false, "git push…": false, "git push…@/p/../q": false, "git push…@/p /q": false,
		"rm x…@/p": false, "rm x y@/p": false, "rm x@/p;ls@/p": false, "(destroy) git push -f@/p": false,
	} {
		if Within(scopesOf(inner), offered) != want {
			t.Errorf("%s: want %t", inner, want)
		}
	}
	if (Scope{Words: []string{"a"}}).Contains(Scope{Words: []string{"a"}, Named: true}) {
		t.Error("a command contains a call with free arguments")
	}
}

func TestAnIntersectionCoversExactlyWhatBothCover(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	paths := []string{"/a", "/a/b", "/a/b/c", "/a/d", "/ab", "/a/../e"}
	random := func() Scope {
		s := Scope{Prefix: rng.IntN(2) == 0, Named: rng.IntN(10) == 0}
		for range rng.IntN(3) {
			s.Words = append(s.Words, []string{"x", "y"}[rng.IntN(2)])
		}
		for range rng.IntN(3) {
			s.Paths = append(s.Paths, paths[rng.IntN(len(paths))])
		}
		return s
	}
	covered := 0
	for range 2000 {
		a, b := []Scope{random(), random(), random()}, []Scope{random(), random()}
		both := Intersect(a, b)
		for range 20 {
			part := []Scope{random()}
			part[0].Prefix = false
			inA, inB := Covered(part, a), Covered(part, b)
			if Covered(part, both) != (inA && inB) || Within(a, b) && inA && !inB {
				t.Fatalf("%+v and %+v give %+v, which is wrong for %+v", a, b, both, part)
			}
			if inA && inB {
				covered++
			}
		}
	}
	if covered < 500 {
		t.Errorf("only %d parts were in both", covered)
	}
}

func TestNarrowingsLieBetweenTheCallAndItsOffer(t *testing.T) {
	for _, tc := range []struct{ parts, offered, want string }{
		{"git push -u origin feature@/p/a", "git push…@/p", "similar: git push -u origin feature … in /p; exact: git push -u origin feature in /p/a"},
		{"git commit -m a_b@/p", "git commit…@/p", `exact: git commit -m "a b" in /p`},
		{"git add@/p", "git add…@/p;git commit…@/p", "similar: git add … in /p; exact: git add in /p"},
		{"@/d/f", "@/d", "exact: in /d/f"},
		{"rm x@/p", "rm x@/p", ""},
		{"rm x@/p", "ls…@/p", ""},
	} {
		var got []string
		for _, n := range Narrowings(scopesOf(tc.parts), scopesOf(tc.offered)) {
			if got = append(got, n.Scopes[0].Describe(n.Kind)); len(n.Scopes) != 1 || !Within(n.Scopes, scopesOf(tc.offered)) {
				t.Errorf("%s: %+v", tc.parts, n)
			}
		}
		if strings.Join(got, "; ") != tc.want {
			t.Errorf("%s: %q", tc.parts, got)
		}
	}
}

func TestAMarkIsDescribedInWords(t *testing.T) {
	got := scopesOf("(unsandboxed) (destroy) git clean (merge)@/p")[0].Describe("shell")
	if got != "shell, runs outside the sandbox, can destroy work: git clean (merge) in /p" {
		t.Error(got)
	}
}
