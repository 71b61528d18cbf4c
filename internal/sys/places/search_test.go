//go:build unix

package places

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/gittree"
)

// printed lists the files below a directory of which a search would print lines.
func printed(s *Search, dir string) (names []string) {
	for _, e := range s.files {
		if s.Prints(func(file string) bool { return file == e.path }) {
			name, _ := filepath.Rel(dir, e.path)
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func TestASearchPrintsOnlyTheFilesThatItReadsAndThatMatch(t *testing.T) {
	h := gittree.New(t)
	for _, name := range []string{"a.go", ".env", "conf/prod.env", "local/b.go", "node_modules/c.go", "../outside/d.go"} {
		h.Write("app/"+name, "# first\nPW=1\n")
	}
	h.Write("app/.gitignore", "*.env\n/local/\n")
	h.Repository("app")
	h.Git("app", "add -f conf/prod.env")
	h.Link("app/out", "outside")
	h.Link("app/loop", "app")
	for _, c := range []struct {
		query Query
		want  string
	}{
		{Query{Pattern: "^PW"}, "a.go"},
		{Query{Pattern: "PW", Hidden: true}, "a.go"},
		{Query{Pattern: "PW", Ignored: true}, "a.go conf/prod.env local/b.go"},
		{Query{Pattern: "PW", Hidden: true, Ignored: true}, ".env a.go conf/prod.env local/b.go"},
		{Query{Pattern: "pw", Hidden: true, Ignored: true}, ""},
		{Query{Pattern: "(?<=x)("}, "a.go"},
		{Query{Pattern: "PW", Hidden: true, Tracked: true}, "a.go conf/prod.env"},
		{Query{Include: []string{"**/*.{env,txt}"}}, ".env conf/prod.env"},
		{Query{Include: []string{"*.go"}, Ignored: true}, "a.go local/b.go"},
		{Query{Follow: true}, "../outside/d.go a.go"},
		{Query{Roots: []string{h.Path("app/local")}}, "local/b.go"},
	} {
		if c.query.Roots == nil {
			c.query.Roots = []string{h.Path("app")}
		}
		s := Of(h.Path("app")).Search(c.query)
		if got := strings.Join(printed(s, h.Path("app")), " "); got != c.want {
			t.Errorf("%+v: %s", c.query, got)
		}
		if slices.Equal(s.Links(), []string{h.Path("outside")}) != c.query.Follow {
			t.Errorf("%+v: links %s", c.query, s.Links())
		}
	}
}

func TestNoFileCountsAsIgnoredThatGitDoesNotIgnore(t *testing.T) {
	h := gittree.New(t)
	h.Git("app", "init -q")
	for _, name := range []string{".env", ".env.local", "a/.env", "a/b/.env", "a/b/prod.env", "b/a/x.key", "env/x"} {
		h.Write("app/"+name, "x")
	}
	for _, c := range []struct {
		rules, nested string
		exact         bool
	}{
		{".env", "", true}, {"/.env\r\n", "", true}, {".env*\n!.env.local", "", true}, {".env/", "", true}, {"#.env", "", true},
		{"a/", "!.env", true}, {"/a/*\n!/a/b", "", true}, {"*.env", "!b/*", true}, {"**/b/**", "", true}, {"a/**/.env", "", true},
		{"*\n!*/\n!*.key", "", true}, {"", "/.env\nprod.*", true}, {".en[v]", "", false}, {".env*\n!.env.[l]ocal", "", false},
	} {
		h.Write("app/.gitignore", c.rules)
		h.Write("app/a/.gitignore", c.nested)
		want := strings.Fields(h.Git("app", "ls-files --others --exclude-standard"))
		got := printed(Of(h.Path("app")).Search(Query{Roots: []string{h.Path("app")}, Hidden: true}), h.Path("app"))
		isRules := func(name string) bool { return strings.HasSuffix(name, ".gitignore") }
		want, got = slices.DeleteFunc(want, isRules), slices.DeleteFunc(got, isRules)
		missed := slices.ContainsFunc(want, func(name string) bool { return !slices.Contains(got, name) })
		if missed || c.exact && len(got) != len(want) {
			t.Errorf("%q and %q: %s, but git has %s", c.rules, c.nested, got, want)
		}
	}
	h.Write("app/.gitignore", ".env")
	h.Write("app/.ignore", "!.env")
	if p := Of(h.Path("app")); p.ignores(h.Path("app"), h.Path("app/.env"), false) {
		t.Error(".ignore does not take the file back")
	}
}

func TestAFileThatIsTooLargeCountsAsAMatch(t *testing.T) {
	h := gittree.New(t)
	h.Write("app/terraform.tfstate", strings.Repeat("x", maxContent)+"PW")
	if p := Of(h.Path("app")); !p.Search(Query{Roots: []string{h.Path("app")}, Pattern: "PW"}).Prints(p.Secret) {
		t.Error("it does not")
	}
}

func FuzzAKeptFileIsNeverIgnored(f *testing.F) {
	f.Add("a/**/b\n!*.[ch]\n/x/\n", "a/b", "*.{go,ts}")
	f.Fuzz(func(t *testing.T, text, path, glob string) {
		names := split(path)
		mayMatch(glob, path)
		rules := parseIgnore(text + "\n!*")
		if last := rules[len(rules)-1]; len(names) > 0 && !(last.keeps && matchesPath(last.pattern, names)) {
			t.Errorf("the last rule of %q does not keep %q", text, path)
		}
		for _, r := range rules {
			matchesPath(r.pattern, names[:min(len(names), 64)])
		}
	})
}

// BenchmarkSearch looks for secrets as before `grep -r`. The larger tree is beyond the bounds.
func BenchmarkSearch(b *testing.B) {
	for _, files := range []int{2000, 100_000} {
		b.Run(fmt.Sprint(files), func(b *testing.B) {
			h := gittree.New(b)
			h.Write("app/.env", "PW=1")
			for i := range files {
				h.Write(fmt.Sprintf("app/%d/%d/%d.go", i/500, i/10, i), "")
			}
			for b.Loop() {
				p := Of(h.Path("app"))
				if p.Search(Query{Roots: []string{h.Path("app")}, Pattern: "TODO", Hidden: true, Ignored: true}).Prints(p.Secret) {
					b.Fatal("the pattern is not in the secret")
				}
			}
		})
	}
}
