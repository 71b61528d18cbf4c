package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestAChangeSelectsThePackagesWhoseTestsItCanAffect(t *testing.T) {
	module := fstest.MapFS{}
	for name, text := range map[string]string{
		"go.mod":                              "module m\ngo 1.26",
		"base/base.go":                        `package base; import _ "embed"` + "\n//go:embed tables/a.txt\nvar Table string",
		"base/tables/a.txt":                   "",
		"base/inner/inner_test.go":            "package inner",
		"base/base_test.go":                   "package base",
		"basement/basement_test.go":           "package basement",
		"untested/untested.go":                `package untested; import _ "m/base"`,
		"top/top.go":                          `package top; import _ "m/untested"`,
		"top/top_test.go":                     "package top",
		"outside/outside_test.go":             `package outside_test; import _ "m/untested"`,
		"read/read_test.go":                   `package read; var a, b = "../pages/a.md", "../pages/guide/" // "../pages/b.md"`,
		"known/known_test.go":                 `package known; import _ "m/internal/testkit/vectors"`,
		"internal/testkit/vectors/vectors.go": "package vectors",
	} {
		module[name] = &fstest.MapFile{Data: []byte(text)}
	}
	root := t.TempDir()
	if err := os.CopyFS(root, module); err != nil {
		t.Fatal(err)
	}
	const importers = "changed ./base, imports ./outside, imports ./top"
	for files, want := range map[string]string{
		"":                                  "",
		"base/base.go":                      importers,
		"base/deleted.go":                   importers,
		"base/tables/a.txt":                 importers,
		"base/base_test.go":                 "changed ./base",
		"base/schedules/a.yaml":             "changed ./base",
		"base/inner/a.yaml":                 "changed ./base/inner",
		"base/testdata/a b/c.go":            "changed ./base",
		"top/top.go\x00pages/a.md":          "reads ./read, changed ./top",
		"pages/guide/new.md":                "reads ./read",
		"pages/b.md\x00pages/guidelines.md": "",
		"testdata/vectors/acp.json":         "imports ./known",
		"basement/basement_test.go\x00x.ts": "changed ./basement",
		"go.sum": "imports ./base, imports ./base/inner, imports ./basement, imports ./known, imports ./outside, " +
			"imports ./read, imports ./top",
	} {
		var out strings.Builder
		if err := run(root, strings.NewReader(files+"\x00"), &out); err != nil {
			t.Fatal(err)
		}
		if got := strings.ReplaceAll(strings.TrimSpace(out.String()), "\n", ", "); got != want {
			t.Errorf("a change of %q selects %q, want %q", files, got, want)
		}
	}
}
