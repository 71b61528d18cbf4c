package doclinks

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// runInAClone matches the directories whose code runs only where the manual's files exist.
var runInAClone = regexp.MustCompile(`^(internal/(tools|testkit)|cmd/deliberd/internal/generate|\w+/mutants)$`)

// pagesInStrings returns the pages that the string literals of a Go file name. Comments may name pages.
func pagesInStrings(source []byte) (pages []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		if kind == token.STRING {
			pages = append(pages, namedPage.FindAllString(text, -1)...)
		}
	}
	return pages
}

// An installed program has no docs directory. A test of cmd/deliberd checks the topics that messages name instead.
func TestNoMessageNamesAFileOfTheManual(t *testing.T) {
	t.Parallel()
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules"}, entry.Name()),
			runInAClone.MatchString(name):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(repository, name)
		if !strings.Contains(string(source), "docs/") {
			return err
		}
		for _, page := range pagesInStrings(source) {
			t.Errorf("%s names %s in a string; write `deliberd help TOPIC`", name, page)
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestPagesInStringsAreFound(t *testing.T) {
	t.Parallel()
	got := pagesInStrings([]byte("f(\"see docs/guide/a.md#b\", `docs/guide/c.md`) // docs/guide/d.md"))
	if want := []string{"docs/guide/a.md#b", "docs/guide/c.md"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
