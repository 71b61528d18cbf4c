package agentcall

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
)

func opaque(parts []Part) bool {
	return slices.ContainsFunc(parts, func(p Part) bool { return p.Opaque })
}

// summary writes parts on one line. ? marks an opaque part, + a wrapper, > a wrapped part, | one that is
// piped to, and @ its directories unless they are only the first one.
func summary(parts []Part, dir string) string {
	var all []string
	for _, p := range parts {
		text := ""
		for i, set := range []bool{p.Opaque, p.about.Wrapper, p.about.Wrapped, p.about.Piped} {
			if set {
				text += "?+>|"[i : i+1]
			}
		}
		words := slices.Concat(p.about.Environment, []string{Quote(p.Words...)})
		if p.about.Kind != "" {
			words = append([]string{p.about.Kind}, p.Paths...)
		} else if p.about.Dirs != nil && !slices.Equal(p.about.Dirs, []string{dir}) {
			words = append(words, "@"+strings.Join(p.about.Dirs, ","))
		}
		if p.about.Input != "" {
			words = append(words, "<<"+p.about.Input)
		}
		all = append(all, text+strings.Join(words, " "))
	}
	return strings.ReplaceAll(strings.Join(all, "; "), dir, "W")
}

func FuzzShell(f *testing.F) {
	for _, text := range []string{"git status; curl x", "cd a && ls *.go | head -n1 2>&1", "x=$(a) b <<EOF\n$c\nEOF", "a \"$(cat <<'EOF'\nb\nEOF\n)\""} {
		f.Add(text)
	}
	g := generator{Rand: rand.New(rand.NewPCG(1, 1))}
	for range 50 {
		f.Add(strings.NewReplacer("/", "", "~", "").Replace(g.line()))
	}
	f.Add("sudo -u a env -C b xargs -I{} bash -o c + -c 'find -exec ssh h docker run i npx a {} +'; git -c alias.a=!b a")
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "/") || strings.Contains(text, "~") { // a glob stays in the empty directory
			return
		}
		c := Call{Tool: Shell, Parts: shellParts(text, dir), Project: dir}
		if does, like := Scopes(c, c.Parts); len(c.Parts) == 0 || does != nil && !toolcall.Covered(does, like) {
			t.Fatalf("the parts %+v are not within %+v", does, like)
		}
		for _, p := range c.Parts {
			if p.Opaque || len(p.Words) == 0 || syntax.IsKeyword(p.Words[0]) || listed("export local", p.Words[0]) {
				continue
			}
			if again := shellParts(Quote(p.Words...), dir); !opaque(again) && !slices.Equal(again[0].Words, p.Words) {
				t.Fatalf("%q is read back as %+v", p.Words, again)
			}
		}
	})
}

func expectParts(t *testing.T, cases map[string]string) {
	t.Helper()
	dir := newScratch(t).work
	for text, want := range cases {
		if got := summary(shellParts(text, dir), dir); got != want {
			t.Errorf("%q has the parts\n%s, want\n%s", text, got, want)
		}
	}
}

func TestOrdinaryLinesAreFollowed(t *testing.T) {
	expectParts(t, map[string]string{
		"a # b":                                   "a",
		`a; echo "exit: $?"`:                      "a; echo 'exit: $?'",
		`x=$(a); echo "$x" | b`:                   "a; echo '$x'; |b",
		`d=sub; cat "$d/c.go" $HOME/a $PWD`:       "cat sub/c.go W/a W",
		`CI=1 GOFLAGS=-x a; b`:                    "GOFLAGS=-x a; b",
		`export A=1; a`:                           "A=1 a",
		`PATH=x; a`:                               "PATH=x a",
		`GOCACHE=~/sub a`:                         "edit W/sub; a",
		`a <b >c 2>/dev/null`:                     "read W/b; edit W/c; a",
		"a <<'E'\n$b\nE":                          "a <<$b\n",
		"git \"$(cat <<'E'\nfix(a): it's\nE\n)\"": `git 'fix(a): it'\''s'`,
		`cd sub && a *.go`:                        "cd sub; a c.go @W/sub",
		`cd sub; a`:                               "cd sub; a @W,W/sub",
		`cd sub; a *.go`:                          "cd sub; a c.go @W/sub; a b.go",
		`cd sub || exit; a`:                       "cd sub; exit; a @W/sub",
		`(cd sub); a`:                             "cd sub; a",
		`for f in *.go x; do a ${f%.go}; done`:    "a b; a x",
		`f() { a "$@"; }; f 1 '2 3'`:              "a 1 '2 3'",
		`set -euo pipefail; [[ -f a ]] && b &`:    "set -euo pipefail; '[[' -f a ']]'; b",
		`a HEAD^ @{u} --b=*.go x{1,2} h://a?b`:    "a 'HEAD^' '@{u}' '--b=*.go' x1 x2 'h://a?b'",
		`i=0; while a; do i=$((i+1)); done; b`:    "a; b",
	})
}

func TestOnlyWhatDependsOnTheUnknownIsOpaque(t *testing.T) {
	expectParts(t, map[string]string{
		`a $(b); c`:                        "b; ?a '$(b)'; c",
		`echo $TOKEN; a`:                   "?echo '$TOKEN'; a",
		`a && x=1; b $x; c`:                "a; ?b '$x'; c",
		`x=1; a | x=2; b $x`:               "a; ?b '$x'",
		`x=1; while a; do b $x; x=2; done`: "a; ?b '$x'",
		`x=1; read x; a $x`:                "read x; ?a '$x'",
		`x=1; printf -v x 2; a $x`:         "?printf -v x 2; ?a '$x'",
		`x='git push'; $x`:                 "?git push",
		`x=a/b; c $x:h`:                    "?c '$x:h'",
		"x=a/b; c $x:\\\nh":                "?c '$x:h'",
		`cd "$(a)" && b`:                   "a; ?cd '$(a)'; ?b",
		`a ..\`:                            "?a ..",
		`a ^b; a b#; a =ls; a b=~/c; a .*`: "?a '^b'; ?a 'b#'; ?a '=ls'; ?a 'b=~/c'; ?a '.*'",
		`IFS=/; a`:                         "?IFS=/; ?a",
		`a >$x`:                            "?edit W/$x; a",
		`f() { a; }; b`:                    "b; ?a",
		"a\n)":                             "?a; ?a ')'",
		`x=$(a); [[ $x -eq 1 ]]`:           "a; ?'[[' '$x' -eq 1 ']]'",
		"{ read x; sh; } <<'E'\na\nE":      "read x <<a\n; +sh <<a\n; ?>a; ?>a",
	})
}

// bash runs all of a list that ends with & in a subshell, and zsh only its last pipeline.
func TestALineContinuesFromWhereTheLastPipelineOfABackgroundListStarts(t *testing.T) {
	expectParts(t, map[string]string{
		`cd sub && a & b`:                    "cd sub; a @W/sub; b @W,W/sub",
		`cd sub && exit & b`:                 "cd sub; exit @W/sub; b @W,W/sub",
		`cd sub && a && exit & b`:            "cd sub; a @W/sub; exit @W/sub; b @W,W/sub",
		`cd sub && a | exit & b`:             "cd sub; a @W/sub; |exit @W/sub; b @W,W/sub",
		`{ cd sub || exit; a; } || exit & b`: "cd sub; exit; a @W/sub; exit @W/sub; b @W,W/sub",
		`cd sub && { cd .. || exit; } & b`:   "cd sub; cd .. @W/sub; exit @W/sub; b @W,W/sub",
		`x=1; { x=2; a; } && x=1 & b $x`:     "a; ?b '$x'",
		`a || exit & b`:                      "a; exit; b",
		`exit && a & b`:                      "exit; a; b",
		`a && cd sub & b`:                    "a; cd sub; b",
		`{ cd sub || exit; } | a & b`:        "cd sub; exit; |a; b",
		`a | cd sub & b`:                     "a; |cd sub; b",
		`{ cd sub && a; } & b`:               "cd sub; a @W/sub; b",
	})
}

// bash 3.2 pairs the quotes and parentheses of a here-document within a substitution.
func TestAMessageIsTextUnlessAnOldBashRunsSomeOfIt(t *testing.T) {
	for body, safe := range map[string]bool{
		"fix(api): x": true, "it's": true, "use `a` (see #1)": true, "1) a\n2) b": true, `a \ "b" $(c)`: true,
		"1) `a`": false, ") $(a)": false, ")\"; a; \"": false, "E)\na": false, "# (\n) $(a)": false,
	} {
		if parts := shellParts("git commit -m \"$(cat <<'E'\n"+body+"\nE\n)\"", t.TempDir()); opaque(parts) == safe {
			t.Errorf("%q has the parts %s", body, summary(parts, "/nowhere"))
		}
	}
}

func TestWrappedCommandsAreParts(t *testing.T) {
	expectParts(t, map[string]string{
		`timeout -k 1 5 nice -n5 a`:        "+timeout -k 1 5 nice -n5 a; +>nice -n5 a; >a",
		`./timeout 5 a`:                    "./timeout 5 a; >a",
		`timeout --new 5 a`:                "timeout --new 5 a; ?>a",
		`env -C sub A=1 a`:                 "+env -C sub A=1 a; >A=1 a @W/sub",
		`command -v a`:                     "command -v a",
		`bash -lc 'cd sub && a'; b`:        "+bash -lc 'cd sub && a'; >cd sub; >a @W/sub; b",
		`x=1; sh -c 'a $x'`:                "+sh -c 'a $x'; ?>a '$x'",
		`eval 'x=1'; a $x`:                 "eval x=1; a 1",
		`echo a | sh`:                      "echo a; +|sh; >a",
		`a | sh`:                           "a; |sh; ?>",
		"bash <<'E'\na\nE":                 "+bash <<a\n; >a",
		`sudo -u x a`:                      "sudo -u x a; >a",
		`a | xargs -n1 b`:                  "a; |xargs -n1 b; ?>|b '{}'",
		`find . -exec a {} + -exec b \;`:   "find . -exec a '{}' + -exec b ';'; ?>a '{}'; >b",
		`ssh -p 1 h 'a && b'`:              "ssh -p 1 h 'a && b'; >a; >b",
		`docker compose exec -T db a`:      "docker compose exec -T db a; >a",
		`kubectl exec p -- a`:              "kubectl exec p -- a; >a",
		`npx -y a@1 b`:                     "npx -y a@1 b; >a b",
		`uv run --with x a`:                "uv run --with x a; >a",
		`git -c alias.p='push -f' p o`:     "git -c 'alias.p=push -f' p o; >git push -f o",
		`git rebase main -x a`:             "git rebase main -x a; ?>a",
		`git submodule foreach 'git push'`: "git submodule foreach 'git push'; ?>git push",
		`python3 -u x.py 1; python3 -c x`:  "python3 -u x.py 1; >./x.py 1; python3 -c x",
	})
}

func TestEveryPathToAScriptHasTheSameProgram(t *testing.T) {
	dir := newScratch(t).work
	script := dir + "/sub/deep/d.go"
	for _, text := range []string{
		"sub/deep/d.go", "link/d.go", "cd link && ./d.go", "bash ~/link/d.go", "cd link && . d.go", "sh <link/d.go",
	} {
		if parts := shellParts(text, dir); parts[len(parts)-1].about.Program != script {
			t.Errorf("%q has the parts %+v", text, parts)
		}
	}
	c := OfCommand("/bin/timeout", []string{"timeout", "5", "link/d.go"}, dir)
	if len(c.Parts) != 2 || c.Parts[0].about.Program != "/bin/timeout" || c.Parts[1].about.Program != script {
		t.Errorf("deliberd exec has the parts %+v", c.Parts)
	}
}

func TestOnlyLinesOfLiteralWordsAreNotExtended(t *testing.T) {
	dir := newScratch(t).work
	for text, extended := range map[string]bool{
		`a *.go ~/b 2>&1 | c && echo "---"`: false, "timeout 5 a": false, "cd . && a *": false,
		"git commit -m \"$(cat <<'E'\nf(a)\nE\n)\"": false, "git commit -F - <<'E'\na\nE": false,
		"python3 <<'E'\na\nE": true, "a >b": true, "CI=1 a": true, "a $HOME": true, "a ?": true, "a # b": true,
		"(a)": true, "cd sub && a *": true, "cd && a": true, "a &": true, "! a": true, "a {b,c}": true, "time a": true,
	} {
		if got := shellParts(text, dir)[0].about.Extended; got != extended {
			t.Errorf("%q: Extended is %v", text, got)
		}
	}
	if p := shellParts("cd sub && a ../b", dir)[1]; !slices.Contains(p.Paths, filepath.Dir(dir)+"/b") {
		t.Errorf("the paths of a plain line are not resolved in each of its directories: %q", p.Paths)
	}
}

func TestALineThatIsTooMuchWorkIsOpaque(t *testing.T) {
	for _, text := range []string{
		"f() { f; f; }; f",
		"x=aa; " + strings.Repeat("x=$x$x; ", 100) + "a $x",
		strings.Repeat("for i in 1 2 3 4; do ", 20) + "x=1" + strings.Repeat("; done", 20) + "; a",
		strings.Repeat("eval ", 5000) + "a",
		strings.Repeat("nice ", 500) + "a",
		"a " + strings.Repeat("{a,b}", 40),
		"a " + strings.Repeat("$(", 5000) + "b" + strings.Repeat(")", 5000),
		strings.Repeat("a;", maxLine),
	} {
		if parts := shellParts(text, t.TempDir()); !opaque(parts) || len(parts) > 2*maxParts {
			t.Errorf("%.40q has %d parts, and opaque is %v", text, len(parts), opaque(parts))
		}
	}
}

func TestBracesInADeclarationMakeItsValueUnknown(t *testing.T) {
	for line, opaque := range map[string]bool{`export F={a,b}; cat "$F"`: true, `export F='{a,b}'; cat "$F"`: false} {
		if parts := shellParts(line, t.TempDir()); parts[len(parts)-1].Opaque != opaque {
			t.Errorf("%q: opaque is not %t", line, opaque)
		}
	}
}
