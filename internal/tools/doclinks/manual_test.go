package doclinks

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const releasesPage = "docs/guide/upgrading.md"

// markdownPages returns the text of the repository's Markdown files by their paths.
func markdownPages(t *testing.T) map[string]string {
	t.Helper()
	pages := map[string]string{}
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules", "dist"}, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		pages[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

// releaseRow matches a row of the table of releases: the version, and the short form of its commit.
var releaseRow = regexp.MustCompile("(?m)^\\| (\\S+) \\| `([0-9a-f]{7})[0-9a-f]{33}` \\|")

func TestOnlyTheTableOfReleasesNamesTheirCommits(t *testing.T) {
	t.Parallel()
	pages := markdownPages(t)
	releases := releaseRow.FindAllStringSubmatch(pages[releasesPage], -1)
	if len(releases) < 4 {
		t.Fatalf("%s lists the releases %q, want at least four", releasesPage, releases)
	}
	pages[releasesPage] = releaseRow.ReplaceAllString(pages[releasesPage], "")
	for name, text := range pages {
		for _, release := range releases {
			if version, commit := release[1], release[2]; strings.Contains(text, commit) {
				t.Errorf("%s names the commit %s; write %s", name, commit, version)
			}
		}
	}
}

// detours are what a reader should not have to type, each with what to write instead.
var detours = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`(^|[|;&(]|\bdo\b) *(sed|awk) `), "--field"},
	{regexp.MustCompile(`\bgrep( +-\w+)* +(-\w*o|--only-matching)`), "--field"},
	{regexp.MustCompile(`\b(until|while)\b.*\bdeliberd\b.* (status|peers|operator list)\b`), "status --wait or dev --detach"},
	{regexp.MustCompile(`(^|[\s(])\./deliberd(\s|$)|\bgo build .*cmd/deliberd\b`), "the installed program"},
}

// commandBlock matches a fenced block and its language.
var commandBlock = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```")

// detoursIn lists the command lines of a page that take a detour.
func detoursIn(page string) (found []string) {
	for _, block := range commandBlock.FindAllStringSubmatch(page, -1) {
		if !slices.Contains([]string{"", "sh", "bash", "console"}, block[1]) {
			continue
		}
		for line := range strings.Lines(block[2]) {
			line = strings.TrimPrefix(strings.TrimSpace(line), "$ ")
			for _, detour := range detours {
				if detour.pattern.MatchString(line) {
					found = append(found, line+" (use "+detour.instead+")")
				}
			}
		}
	}
	return found
}

func TestTheCommandsOfTheGuideAndTheReferenceTakeNoDetour(t *testing.T) {
	t.Parallel()
	for name, text := range markdownPages(t) {
		if dir := path.Dir(name); dir != "docs/guide" && dir != "docs/reference" {
			continue
		}
		for _, line := range detoursIn(text) {
			t.Errorf("%s: %s", name, line)
		}
	}
}

func TestDetoursAreFound(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]int{
		`ID=$(deliberd round open Q | sed -n 1p)`:              1,
		`URL=$(awk '/^http/ {print $2}' lab.log)`:              1,
		`grep -E -o 'http://.*' deliberd.yaml`:                 1,
		`until deliberd status > /dev/null; do sleep 1; done`:  1,
		`until ./deliberd peers --as ops; do sleep 1; done`:    2,
		`go build -o deliberd ./cmd/deliberd`:                  1,
		`deliberd status --wait 1m --field node_id | grep 12D`: 0,
		`deliberd hook check shell 'sed -i s/a/b/ notes.txt'`:  0,
		`pip install ./deliberd/sdk/python`:                    0,
		`go install ./cmd/deliberd`:                            0,
	} {
		if got := detoursIn("```sh\n" + line + "\n```\n\n```yaml\n" + line + "\n```\n\n" + line); len(got) != want {
			t.Errorf("%s: got %q, want %d detours", line, got, want)
		}
	}
}
