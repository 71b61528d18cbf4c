package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

const examplePackDir = "../../examples/packs/on-call-handover"

func TestCheckTreeAppliesTheHostsRules(t *testing.T) {
	t.Parallel()
	const (
		bound = `{"components": [{"id": "root", "component": "Text", "text": {"path": "/a"}}], "data": `
		list  = `{"components": [{"id": "root", "component": "List", "template": {"path": "/a"}}], "data": `
		pager = `[{"id": "root", "component": "PagerStatus", "holder": "Kim"}]`
	)
	for _, c := range []struct {
		tree, flags string
		exit        int
		want        string
	}{
		{bound + `{"a": "Hello"}}`, "", cli.ExitDone, "the tree is valid\n\nHello"},
		{bound + `{"a": "Hello"}}`, "--json", cli.ExitDone, `"placeholders":[]`},
		{bound + `{}}`, "", cli.ExitRefused, `missing_prop at "/components/0/text"`},
		{bound + `{"a": 3}}`, "--json", cli.ExitRefused, `"path":"/data/a","rule":"unbound_number"`},
		{list + `{"a": "TaskCard"}}`, "--json", cli.ExitDone, `"placeholders":["TaskCard"]`},
		{`[{"id": "root", "component": "VideoCall"}]`, "", cli.ExitDone, "warning: VideoCall is a placeholder"},
		{pager, "", cli.ExitRefused, "unknown_component"},
		{pager, "--pack " + examplePackDir, cli.ExitDone, "Holder: Kim"},
		{"[\n{,}]", "", cli.ExitRefused, "line 2"},
		{`{}`, "", cli.ExitRefused, "a tree is a list"},
	} {
		file := filepath.Join(t.TempDir(), "tree.json")
		if err := os.WriteFile(file, []byte(c.tree), 0o600); err != nil {
			t.Fatal(err)
		}
		args := append([]string{"pack", "check-tree", file}, strings.Fields(c.flags)...)
		if exit, out, errs := (&shell{t: t}).run(args...); exit != c.exit || !strings.Contains(out+errs, c.want) {
			t.Errorf("%s %s: exit %d, want %d and %q:\n%s%s", c.tree, c.flags, exit, c.exit, c.want, out, errs)
		}
	}
}

func TestAPackWithAPlaceholderIsValidWithAWarning(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(examplePackDir)); err != nil {
		t.Fatal(err)
	}
	views := "order: {incoming: {wide: [Card, VideoCall], compact: [VideoCall]}}"
	if err := os.WriteFile(filepath.Join(dir, "views.yaml"), []byte(views), 0o600); err != nil {
		t.Fatal(err)
	}
	exit, _, errs := (&shell{t: t}).run("pack", "validate", dir)
	if exit != cli.ExitDone || strings.Count(errs, "is a placeholder") != 1 || !strings.Contains(errs, "VideoCall") {
		t.Errorf("exit %d: %s", exit, errs)
	}
}
