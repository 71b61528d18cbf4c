package doclinks

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var repository = os.DirFS("../../..")

var (
	fencedCode  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode  = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^):\s]+)\)`) // a colon marks an absolute URL
	heading     = regexp.MustCompile(`(?m)^#+ +(.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
)

// anchors returns the fragments that GitHub derives from the headings of a page.
func anchors(page string) (out []string) {
	seen := map[string]int{}
	for _, h := range heading.FindAllStringSubmatch(fencedCode.ReplaceAllString(page, ""), -1) {
		name := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(strings.TrimSpace(h[1])), ""), " ", "-")
		if seen[name]++; seen[name] > 1 {
			name = fmt.Sprintf("%s-%d", name, seen[name]-1)
		}
		out = append(out, name)
	}
	return out
}

// brokenLinks lists the relative links in Markdown files that lead to no file or no heading.
func brokenLinks(files fs.FS) (broken []string, err error) {
	err = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		page, err := fs.ReadFile(files, name)
		prose := inlineCode.ReplaceAllString(fencedCode.ReplaceAllString(string(page), ""), "")
		for _, l := range link.FindAllStringSubmatch(prose, -1) {
			if !resolves(files, name, l[1]) {
				broken = append(broken, name+": "+l[1])
			}
		}
		return err
	})
	return broken, err
}

func resolves(files fs.FS, from, target string) bool {
	file, fragment, _ := strings.Cut(target, "#")
	name := from
	if file != "" {
		name = path.Join(path.Dir(from), file)
	}
	if fragment == "" {
		_, err := fs.Stat(files, name)
		return err == nil
	}
	page, err := fs.ReadFile(files, name)
	return err == nil && slices.Contains(anchors(string(page)), fragment)
}

func TestEveryRelativeLinkResolves(t *testing.T) {
	t.Parallel()
	broken, err := brokenLinks(repository)
	if err != nil || len(broken) > 0 {
		t.Errorf("got error %v and these links to no file or heading, want none:\n%s", err, strings.Join(broken, "\n"))
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	t.Parallel()
	got, err := brokenLinks(fstest.MapFS{
		"a.md": {Data: []byte("# Top\n[ok](#top) [ok](docs) [ok](docs/b.md#σ-and-run-1) [ok](https://example.com/c.md) `[code](c.md)`\n" +
			"[no file](c.md) [no heading](docs/b.md#comment)\n")},
		"docs/b.md": {Data: []byte("## σ, and `run`\n## σ, and `run`\n```\n# comment\n[code](c.md)\n```\n[ok](../a.md) [wrong directory](a.md)\n")},
	})
	if want := []string{"a.md: c.md", "a.md: docs/b.md#comment", "docs/b.md: a.md"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestTheReadmeListsEveryPage(t *testing.T) {
	t.Parallel()
	readme, err := fs.ReadFile(repository, "README.md")
	if err != nil {
		t.Fatal(err)
	}
	pages, err := fs.Glob(repository, "docs/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("got the pages %q, %v; want some", pages, err)
	}
	_, table, _ := strings.Cut(string(readme), "\n## Documentation\n")
	for _, page := range pages {
		if !strings.Contains(table, "]("+page+")") {
			t.Errorf("the table under \"Documentation\" in README.md has no link to %s", page)
		}
	}
}
