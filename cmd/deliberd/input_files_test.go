package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/toolcmd"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/internal/sys/input/inputtest"
	"github.com/deliberd/deliberd/merkle"
)

// reading is what comes of a file.
type reading func(path string) string

// command reads a file by a command line in which FILE stands for it.
func (s *shell) command(line ...string) reading {
	return func(path string) string {
		args := append([]string{}, line...)
		for i := range args {
			args[i] = strings.ReplaceAll(args[i], "FILE", path)
		}
		code, out, errs := s.run(args...)
		return fmt.Sprintf("exit %d\n%s%s", code, out, errs)
	}
}

func readBy[T any](read func(path string) (T, error)) reading {
	return func(path string) string {
		v, err := read(path)
		if err != nil {
			return "exit 1\n" + err.Error()
		}
		text, err := json.Marshal(v)
		return fmt.Sprintf("exit 0\n%s %v", text, err)
	}
}

// sameInEveryForm checks that a file gives one result however it is saved, also in further forms.
func sameInEveryForm(t *testing.T, name, text string, read reading, further ...string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	result := func(raw []byte) string {
		if err := os.WriteFile(path, raw, 0o600); err != nil {
			t.Fatal(err)
		}
		return read(path)
	}
	want := result([]byte(text))
	if !strings.HasPrefix(want, "exit 0") {
		t.Fatalf("%s: %s", name, want)
	}
	variants := inputtest.Variants(text)
	for i, form := range further {
		variants[fmt.Sprint("form ", i+1)] = []byte(form)
	}
	for how, raw := range variants {
		if got := result(raw); got != want {
			t.Errorf("%s, %s:\n%s\nwant\n%s", name, how, got, want)
		}
	}
	if got := result([]byte("\xe9" + text)); strings.HasPrefix(got, "exit 0") || !strings.Contains(got, name+": line 1, column 1: the byte 0xE9") {
		t.Errorf("%s with a byte that is not UTF-8: %s", name, got)
	}
}

// relaid is JSON as jq and as mail leave it.
func relaid(t *testing.T, text string) []string {
	var pretty bytes.Buffer
	if err := json.Indent(&pretty, []byte(text), "", "\t"); err != nil {
		t.Fatal(err)
	}
	return []string{pretty.String(), inputtest.Fold(text)}
}

const (
	someLaw    = "name: größe\nversion: 1\nhard_boundaries:\n  - {id: people, rule: human_impact -> human_review}\n"
	somePolicy = "server: notes\ntimeout: 48h\nrules:\n  - {tools: [\"write_*\"], agora: {voters: [ada, ben], approvals: 2}}\notherwise: deny\n"
	someVault  = `{"can": ["cook"], "costs": {"cook": {"minutes": 5, "money": 0, "effort": "low"}}, "free": [{"start": "2027-01-08T17:00:00Z", "end": "2027-01-08T20:00:00Z"}]}`
)

var (
	readsPolicy = readBy(func(path string) (any, error) { return (&toolcmd.GateOptions{Policy: path}).ReadPolicy() })
	readsVault  = readBy(member.ReadVault)
)

func TestEachKindOfFileGivesOneResultHoweverItIsSaved(t *testing.T) {
	t.Parallel()
	s, dir := &shell{t: t}, t.TempDir()
	recorded := filepath.Join(home, "..", "..", "proof", "evidence", "testdata")
	export, genesis := filepath.Join(recorded, "clear.json"), filepath.Join(recorded, "genesis.json")
	exported, founded := string(readFile(t, export)), string(readFile(t, genesis))
	law, key := s.write(filepath.Join(dir, "law.yaml"), someLaw), filepath.Join(dir, "ada.json")
	s.ok("agent", "new", "ada", "--out", key)
	loose := strings.NewReplacer("48h", "2 Days", "deny", "DENY", "approvals: 2", "approvals: 02", `"low"`, `"Low"`, "T17:00:00Z", " 18:00 +01:00")

	sameInEveryForm(t, "config.yaml", "log_level: debug\nnode:\n  - http://a.example\n", s.command("config", "check", "FILE"), "log_level: DEBUG\nnode: [ http://a.example ]")
	sameInEveryForm(t, "law.yaml", someLaw, s.command("constitution", "check", "FILE"))
	sameInEveryForm(t, "cases.yaml", "cases:\n  - name: quiet\n    facts: {human_impact: false}\n", s.command("constitution", "test", law, "--case", "FILE"))
	sameInEveryForm(t, "graph.json", `{"arguments": [{"id": "ä", "weight": 0.9}, {"id": "b", "weight": 0.5}]}`, s.command("semantics", "FILE"))
	sameInEveryForm(t, "genesis.json", founded, s.command("genesis", "check", "FILE"), relaid(t, founded)...)
	sameInEveryForm(t, "trusted.json", founded, s.command("evidence", "verify", export, "--trust", "FILE"))
	sameInEveryForm(t, "export.json", exported, s.command("evidence", "verify", "FILE", "--trust", genesis, "--json"), relaid(t, exported)...)
	sameInEveryForm(t, "plan.md", "# Plan\n\nKeep backups.\n\n```\n[CLARIFY] code\n```\n", s.command("bounce", "check", "FILE"))
	sameInEveryForm(t, "gate.yaml", somePolicy, readsPolicy, loose.Replace(somePolicy))
	sameInEveryForm(t, "vault.json", someVault, readsVault, loose.Replace(someVault))
	sameInEveryForm(t, "ada.json", string(readFile(t, key)), readBy(func(path string) (any, error) {
		me, err := client.ReadIdentity(path)
		if err != nil {
			return nil, err
		}
		return me.PublicJWK(), nil
	}))

	changed := s.write(filepath.Join(dir, "changed.json"), strings.Replace(relaid(t, exported)[0], `"winner": "`, `"winner": "X`, 1))
	s.fails(cli.ExitRefused, merkle.CodeLeafHash, "evidence", "verify", changed, "--trust", genesis)
}

func TestAMistakeInAFileIsShownWithFileLineColumnAndCause(t *testing.T) {
	t.Parallel()
	s, path := &shell{t: t}, filepath.Join(t.TempDir(), "mine")
	const comma, star = "{\n  \"can\": [],\n}", "server: a\nrules:\n  - tools: [*_note]\n"
	const atComma, atStar = "line 2, column 12: not valid JSON: a comma before }", "line 3, column 13: not valid YAML: a name that begins with * needs quotes"
	for i, c := range []struct {
		read       reading
		text, want string
	}{
		{readsVault, comma, atComma}, {s.command("semantics", "FILE"), comma, atComma}, {s.command("genesis", "check", "FILE"), comma, atComma},
		{s.command("proof", "verify", "FILE", "--trust", "FILE"), comma, atComma}, {s.command("round", "position", r1, "--answer", "A", "--facts", "@FILE"), comma, atComma},
		{s.command("evidence", "verify", "FILE"), comma, atComma},
		{readsPolicy, star, atStar}, {s.command("config", "check", "FILE"), star, atStar}, {s.command("constitution", "check", "FILE"), star, atStar},
	} {
		if got := c.read(s.write(path, c.text)); strings.HasPrefix(got, "exit 0") || !strings.Contains(got, path) || !strings.Contains(got, c.want) || strings.Contains(got, "backup") {
			t.Errorf("reader %d: %s", i, got)
		}
	}
}

func TestTheCommandsOfTheConfigurationGuideWork(t *testing.T) {
	t.Parallel()
	out := follow(t, "docs/reference/configuration.md")
	for _, want := range []string{"127.0.0.1:8800", "environment DELIBERD_LOG_LEVEL", "standard input: line 1, column 17: not valid JSON: a comma before }"} {
		if !strings.Contains(out, want) {
			t.Errorf("the commands do not print %q:\n%s", want, out)
		}
	}
}

func TestFilesThatPassedThroughWindowsAreRead(t *testing.T) {
	if ranAlone(t) {
		return
	}
	s := newShell(t)
	oneNode(t)
	const crlf, bom, utf16 = "CRLF", "byte order mark", "UTF-16LE and CRLF"
	saved := func(name, how, text string) string { return s.write(name, string(inputtest.Variants(text)[how])) }
	recorded := func(name string) string {
		return string(readFile(t, filepath.Join(home, "..", "..", "proof", "evidence", "testdata", name)))
	}

	s.ok("evidence", "verify", saved("export.json", crlf, recorded("clear.json")),
		"--trust", saved("recorded.json", bom, recorded("genesis.json")))

	note := saved("head.note", crlf, s.ok("proof", "note", "--as", "lab/keys/operator.json"))
	genesis := saved("genesis.json", bom, string(readFile(t, "lab/node1/genesis.json")))
	s.ok("proof", "get", "0", "--out", "first.proof", "--under", note, "--as", "lab/keys/operator.json")
	s.ok("proof", "verify", "first.proof", "--trust", note)
	s.ok("proof", "verify", "first.proof", "--trust", genesis)

	s.ok("semantics", saved("graph.json", utf16, `{"arguments": [{"id": "größe", "weight": 0.7}]}`))
	for path, read := range map[string]reading{
		saved("vault.json", bom, someVault):                                   readsVault,
		saved("gate.yaml", crlf, strings.Replace(somePolicy, "48h", "3d", 1)): readsPolicy,
	} {
		if got := read(path); !strings.HasPrefix(got, "exit 0") {
			t.Errorf("%s: %s", path, got)
		}
	}
}
