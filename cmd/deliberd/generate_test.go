package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/generate"
)

//go:generate go test -vet=off -count=1 -run ^TestGeneratedFilesAreCurrent$ . -update

const repository = "../.."

func TestGeneratedFilesAreCurrent(t *testing.T) {
	t.Parallel()
	a := &app{&cli.App{}}
	root := a.root()
	files, err := generate.Files(os.DirFS(repository), generate.Program{Root: root, Commands: a.Commands})
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		t.Run(file.Path, func(t *testing.T) { checkGenerated(t, file) })
	}

	const errorsPage = "docs/reference/errors.md"
	for _, code := range generate.Unexplained(readGenerated(t, errorsPage)) {
		t.Errorf("the error code %s has no meaning; write it into its row in %s", code, errorsPage)
	}
}

// checkGenerated fails if a file is stale, or with -update rewrites it.
func checkGenerated(t *testing.T, file generate.File) {
	old := readGenerated(t, file.Path)
	want, err := file.Render(old)
	switch {
	case err != nil:
		t.Fatal(err)
	case old == want:
	case *update:
		if err := os.WriteFile(filepath.Join(repository, file.Path), []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is stale; run `%s` in the repository's root\nit would remove:\n%.2000s\nit would add:\n%.2000s",
			file.Path, generate.Command, linesOnlyIn(old, want), linesOnlyIn(want, old))
	}
}

// readGenerated reads a missing file as empty, and ignores the line ends of a checkout on Windows.
func readGenerated(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, path))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// linesOnlyIn returns the lines of a that b does not have.
func linesOnlyIn(a, b string) string {
	others := map[string]bool{}
	for line := range strings.Lines(b) {
		others[line] = true
	}
	var only strings.Builder
	for line := range strings.Lines(a) {
		if !others[line] {
			only.WriteString(line)
		}
	}
	return only.String()
}
