package buildinfo

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func readFromRoot(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheSDKsPackagesAndPagesStateTheProgramsVersion(t *testing.T) {
	t.Parallel()
	python := strings.Replace(untagged, "-dev", ".dev0", 1) // as PEP 440 spells it
	for _, c := range []struct{ file, pattern, want string }{
		{"sdk/python/pyproject.toml", `(?m)^version = "(.*)"`, python},
		{"sdk/python/src/deliberd/_transport.py", `"deliberd/(\S+) \(python\)"`, python},
		{"sdk/typescript/package.json", `"version": "(.*)"`, untagged},
		{"sdk/typescript/package-lock.json", `"version": "(.*)"`, untagged},
		{".goreleaser.yaml", `version_template: '(.*)\+git`, untagged},
		{"CHANGELOG.md", `(?m)^## (\S+)`, untagged},
		{"docs/guide/upgrading.md", `(?m)^\| (\d\S+) \|`, untagged},
		{"docs/guide/install.md", `calls itself (\S+),`, untagged},
	} {
		found := regexp.MustCompile(c.pattern).FindStringSubmatch(readFromRoot(t, c.file))
		if found == nil || found[1] != c.want {
			t.Errorf("%s: got %q, want the version %s", c.file, found, c.want)
		}
	}
}

func TestTheChangelogOpensEachReleaseWithItsHighlightsAndUpgrade(t *testing.T) {
	t.Parallel()
	rows := regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+\S*) \|`).FindAllStringSubmatch(readFromRoot(t, "docs/guide/upgrading.md"), -1)
	sections := strings.Split(readFromRoot(t, "CHANGELOG.md"), "\n## ")[1:]
	if len(sections) != len(rows) {
		t.Fatalf("the changelog has %d sections, and the table of releases %d rows", len(sections), len(rows))
	}
	for i, section := range sections {
		if version := strings.Fields(section)[0]; version != rows[i][1] {
			t.Errorf("got the section %s, want %s", version, rows[i][1])
		}
		parts := strings.Split(section, "\n### ")
		if len(parts) < 3 || !strings.HasPrefix(parts[1], "Highlights\n") || !strings.HasPrefix(parts[2], "Upgrading\n") {
			t.Errorf("the section %s does not open with Highlights and Upgrading", rows[i][1])
		}
	}
}
