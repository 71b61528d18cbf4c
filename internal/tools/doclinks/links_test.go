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

func TestTheIndexListsEveryPage(t *testing.T) {
	t.Parallel()
	index, err := fs.ReadFile(repository, "docs/README.md")
	if err != nil {
		t.Fatal(err)
	}
	if loose, _ := fs.Glob(repository, "docs/*.md"); len(loose) != 1 {
		t.Errorf("docs has the pages %q; all but the index belong in a directory", loose)
	}
	pages, err := fs.Glob(repository, "docs/*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("got the pages %q, %v; want some", pages, err)
	}
	for _, page := range pages {
		if !strings.Contains(string(index), "]("+strings.TrimPrefix(page, "docs/")+")") {
			t.Errorf("docs/README.md has no link to %s", page)
		}
	}
}

var namedPage = regexp.MustCompile(`\bdocs/[a-z0-9/-]+\.md(#[a-z0-9-]+)?`)

// Comments and packaging files name pages by their path from the root.
func TestEveryPageThatAFileNamesExists(t *testing.T) {
	t.Parallel()
	found := 0
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules", "doclinks", "dist", "generated"}, entry.Name()):
			return fs.SkipDir
		case name == "cmd/deliberd/internal/manual": // its tests make up pages
			return fs.SkipDir
		case !entry.Type().IsRegular() || !slices.Contains([]string{".go", ".md", ".ts", ".tsx", ".yaml", ".yml", ".json", ".service"}, path.Ext(name)):
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		for _, page := range namedPage.FindAllString(string(text), -1) {
			found++
			if !resolves(repository, "README.md", page) {
				t.Errorf("%s names %s, which does not exist", name, page)
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Errorf("found %d names of pages: %v", found, err)
	}
}
