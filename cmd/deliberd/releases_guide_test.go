package main

import (
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// releasedGuide has the blocks of commands of each page in the guide of the last release, 0.6.0. They must work
// unchanged with today's program. A later change may edit them only by an upgrade step that the changelog gives.
// A new release replaces them with its own.
//
// The test that follows a page runs them. While the page has the same commands, one run covers both; see [followIn].
const releasedGuide = "cmd/deliberd/testdata/released-guide"

// asReleased returns the document with the last release's commands for a page of the guide. Any other document, and
// a page that is newer than that release, stands for itself.
func asReleased(doc string) string {
	dir, name := path.Split(doc)
	frozen := path.Join(releasedGuide, name)
	if _, err := os.Stat(filepath.Join(repository, frozen)); err != nil || dir != "docs/guide/" {
		return doc
	}
	return frozen
}

// A page that is renamed or deleted must not take the run of its released commands with it.
func TestTheCommandsOfTheReleasedGuideAreAllRun(t *testing.T) {
	t.Parallel()
	var tests strings.Builder
	for _, file := range must(filepath.Glob("*_test.go")) {
		tests.Write(must(os.ReadFile(file)))
	}
	named := func(doc string) bool { return strings.Contains(tests.String(), strconv.Quote(doc)) }
	for _, file := range must(os.ReadDir(filepath.Join(repository, releasedGuide))) {
		page, frozen := "docs/guide/"+file.Name(), path.Join(releasedGuide, file.Name())
		switch {
		case named(page), named(frozen):
		case file.Name() == "programs.md" && commandsOf(t, page) == commandsOf(t, frozen): // sdk/manual follows the page
		default:
			t.Errorf("no test runs the commands in %s: pass that file to follow", frozen)
		}
	}
}
