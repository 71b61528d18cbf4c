package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/manual"
)

func TestHelpPrintsPagesSectionsAndErrorCodes(t *testing.T) {
	s := newShell(t)
	for line, want := range map[string]string{
		"help recovery":        "\n## Signing again\n",
		"help reference/agora": "# Agora",
		"help docs/reference/recovery.md#signing-again": "## Signing again\n",
		"help late_key":                         "installed this key",
		"help late_key --field kind":            "code\n",
		"help topics":                           "\nguide/agents ",
		"help topics --field topics.0.topic":    "manual\n",
		"help agents":                           "deliberd help reference/agents\n",
		"help vote":                             "If you mean a command: deliberd help agora vote",
		"help policy --field hits.0.command":    "deliberd help gate-policy\n",
		"help gate policy --field hits.0.topic": "gate-policy\n",
		"help agora":                            "In the manual:\n  deliberd help reference/agora ",
		"help agora --json":                     "\nUsage:\n",
		"__complete help recov":                 "recovery\t",
		"__complete help late_":                 "late_key\t",
		"__complete help recovery#sign":         "recovery#signing-again\t",
	} {
		if got := s.ok(strings.Fields(line)...); !strings.Contains(got, want) {
			t.Errorf("%s: want %q in\n%.1000s", line, want, got)
		}
	}
	var entry manual.Entry
	if s.json(&entry, "help", "recovery#signing-again"); entry.Text != s.ok("help", entry.Topic) || entry.Kind != "section" {
		t.Errorf("the JSON differs from the text: %+v", entry)
	}
}

func TestHelpOnNothingIsAUsageError(t *testing.T) {
	s := newShell(t)
	for topic, want := range map[string]string{"xyzzy": "deliberd help topics", "recovery#xyzzy": "`deliberd help recovery`", "": "help all"} {
		if text := s.fails(cli.ExitUsage, "usage", "help", topic); !strings.Contains(text, want) {
			t.Errorf("help %q: %s", topic, text)
		}
	}
	s.says(cli.ExitUsage, "did you mean `deliberd help late_key`?", "help late_kye")
}

// namedTopic matches a help command with one argument, up to its closing quote or the end of the line.
var namedTopic = regexp.MustCompile("deliberd help ([a-z][a-z0-9_/#.-]*)[`\"\\\\)\n]")

func TestEveryTopicThatAMessageOrAPageNamesExists(t *testing.T) {
	t.Parallel()
	root := (&app{&cli.App{}}).root()
	root.InitDefaultHelpCmd()
	m, files := openManual(root), os.DirFS(repository)
	exists := map[string]bool{}
	for _, list := range lists {
		exists[list.Topic] = true
	}
	for _, cmd := range root.Commands() {
		exists[cmd.Name()] = true
	}
	found := 0
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "testdata", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case !slices.Contains([]string{".go", ".md"}, path.Ext(name)) || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(files, name)
		for _, named := range namedTopic.FindAllSubmatch(text, -1) {
			found++
			topic := string(named[1])
			if !exists[topic] {
				_, exists[topic] = m.Find(topic, 80)
			}
			if !exists[topic] {
				t.Errorf("%s names `deliberd help %s`, which is no command, page, section or error code", name, topic)
			}
		}
		return err
	})
	if err != nil || found == 0 {
		t.Errorf("found %d topics: %v", found, err)
	}
}
