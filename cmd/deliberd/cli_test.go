package main

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// shell runs the program in a folder of its own.
type shell struct {
	t   *testing.T
	dir string
	in  string
	// reaches says that the node is up. A command whose short --timeout passes before
	// the node has answered, on a busy machine, then runs again with twice the time.
	reaches bool
}

// unanswered matches the error's code, as text or JSON, when time ran out while connecting or during a request.
var unanswered = regexp.MustCompile(`[("](` + api.CodeUnreachable + "|" + api.CodeTimeout + `)[)"]`)

func newShell(t *testing.T) *shell {
	t.Helper()
	s := &shell{t: t, dir: t.TempDir()}
	t.Chdir(s.dir)
	return s
}

// run returns the exit code and both outputs.
func (s *shell) run(args ...string) (int, string, string) {
	var out, errs bytes.Buffer
	code := run(s.t.Context(), args, strings.NewReader(s.in), &out, &errs)
	if i := slices.Index(args, "--timeout"); s.reaches && i >= 0 && unanswered.Match(errs.Bytes()) {
		if d, err := time.ParseDuration(args[i+1]); err == nil && d < time.Minute {
			return s.run(slices.Replace(slices.Clone(args), i+1, i+2, (2 * d).String())...)
		}
	}
	return code, out.String(), errs.String()
}

// ok runs what must succeed and returns its output.
func (s *shell) ok(args ...string) string {
	s.t.Helper()
	code, out, errs := s.run(args...)
	if code != cli.ExitDone {
		s.t.Fatalf("deliberd %s: exit %d\n%s%s", strings.Join(args, " "), code, out, errs)
	}
	return out
}

// json runs what must succeed and decodes its output.
func (s *shell) json(into any, args ...string) {
	s.t.Helper()
	out := s.ok(append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), into); err != nil {
		s.t.Fatalf("deliberd %s: %v in %s", strings.Join(args, " "), err, out)
	}
}

// fails runs what must end with an exit code and an error code, and checks
// the error in both of its forms. It returns the text form.
func (s *shell) fails(exit int, code string, args ...string) string {
	s.t.Helper()
	got, out, text := s.run(args...)
	for strings.HasPrefix(text, "warning: --") { // a case has overridden a flag that all cases share
		_, text, _ = strings.Cut(text, "\n")
	}
	if strings.HasPrefix(text, "note: this result is the node's word") { // a staged node signs nothing
		_, text, _ = strings.Cut(text, "\n")
	}
	if got != exit || !strings.HasPrefix(text, "error: ") || !strings.Contains(text, "("+code+")\ntry: ") || out != "" {
		s.t.Errorf("deliberd %s: exit %d, want %d with %s\n%s%s", strings.Join(args, " "), got, exit, code, out, text)
	}
	got, out, errs := s.run(append(args, "--json")...)
	var e struct {
		Error struct{ Code, Message, Fix string }
	}
	if err := json.Unmarshal([]byte(errs), &e); err != nil || got != exit || e.Error.Code != code || e.Error.Message == "" || e.Error.Fix == "" || out != "" {
		s.t.Errorf("deliberd %s --json: exit %d, want %d with %s\n%s%s", strings.Join(args, " "), got, exit, code, out, errs)
	}
	return text
}

func (s *shell) write(name, text string) string {
	s.t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return name
}

// what differs from run to run, and what stands for it in golden files.
var unstable = []struct {
	what *regexp.Regexp
	as   string
}{
	{regexp.MustCompile(`"signature": "[\w-]+\.\.[\w-]{86}"`), `"signature": "<jws>"`},
	{regexp.MustCompile(`12D3KooW[1-9A-HJ-NP-Za-km-z]{44}`), "<node>"},
	{regexp.MustCompile(`\b[0-9a-f]{64}\b`), "<hash>"},
	{regexp.MustCompile(`\b[0-7][0-9A-HJKMNP-TV-Z]{25}\b`), "<ulid>"},
	{regexp.MustCompile(`[A-Za-z0-9_-]{43}\b`), "<key>"},
	{regexp.MustCompile(`&check=[0-9a-f]{8}`), "&check=<check>"},
	{regexp.MustCompile(`20\d\d-\d\d-\d\d[T ][0-9:.]+Z`), "<time>"},
	{regexp.MustCompile(`\w{3} \d+ \w{3} 20\d\d, \d\d:\d\d.* UTC`), "<when>"},
}

// golden compares an output with testdata/NAME.golden. Where it is checked
// against a terminal's columns, trailing blanks do not count.
func golden(t *testing.T, name, got string) {
	t.Helper()
	for _, u := range unstable {
		got = u.what.ReplaceAllString(got, u.as)
	}
	path := filepath.Join(home, "testdata", name+".golden")
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s differs:\n%s\nwant:\n%s", name, got, want)
	}
}

// home is the package's folder; tests run elsewhere.
var home = func() string {
	dir, err := os.Getwd()
	if err != nil {
		panic(err)
	}
	return dir
}()

func TestEveryCommandSaysWhatItDoesAndGivesAnExample(t *testing.T) {
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		if c.Name() == "help" || c.Name() == "completion" {
			return
		}
		if c.Short == "" || !strings.Contains(c.Example, "deliberd") {
			t.Errorf("%s: short %q, example %q", c.CommandPath(), c.Short, c.Example)
		}
		if c.Runnable() && c.InheritedFlags().Lookup("json") == nil && c.PersistentFlags().Lookup("json") == nil && c.Name() != "deliberd" {
			t.Errorf("%s takes no --json", c.CommandPath())
		}
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	walk((&app{&cli.App{}}).root())
}

func TestHelpListsTheCommands(t *testing.T) {
	s := newShell(t)
	golden(t, "help", s.ok("help"))
	golden(t, "help_all", s.ok("help", "all"))
	golden(t, "help_round_position", s.ok("round", "position", "--help"))
	if got, want := s.ok("round"), s.ok("round", "--help"); got != want {
		t.Errorf("a group without a command prints\n%s\nand with --help\n%s", got, want)
	}
}

func TestWrongUsageExitsWithTwo(t *testing.T) {
	s := newShell(t)
	for _, args := range [][]string{
		{"nonsense"},
		{"acp", "nonsense"},
		{"status", "extra"},
		{"status", "--nonsense"},
		{"round", "position"},
		{"acp", "respond", "01JD0000000000000000000000"},
		{"status", "--config", "missing.yaml"},
		{"status", "--node", "127.0.0.1:7700"},
		{"status", "--timeout", "soon"},
		{"evidence", "verify", "missing.json"},
		{"genesis", "new"},
		{"agent", "new", "white space"},
	} {
		s.fails(cli.ExitUsage, "usage", args...)
	}
}

func TestWrongUsageNamesTheFlagAndWhatItWants(t *testing.T) {
	s := newShell(t)
	for line, want := range map[string][2]string{
		"agent grant ada risk --authority 1 --trust 2":                {`--trust is "2"`, "from 0 to 1"},
		"round open x --tau 11":                                       {`--tau is "11"`, "0 to 10"},
		"invite --expires 300h":                                       {"--expires is 300h", "7 days"},
		"acp submit --domain x --payload {} --quorum two":             {`--quorum is "two"`, "a whole number"},
		"acp submit --domain x --payload {} --expires-in soon":        {`--expires-in is "soon"`, "a duration"},
		"acp submit --domain x --payload @nofile --quorum 1":          {"cannot read nofile: no such file", "name a file"},
		"genesis check nofile":                                        {"cannot read nofile: no such file", "name a file"},
		"genesis new --name x nofile":                                 {"cannot read nofile: no such file", "name a file"},
		"status --config nofile":                                      {"no configuration file nofile", "--config"},
		"coalition respond 01JD0000000000000000000000 -4abc yes":      {"unknown shorthand flag", "after all flags and --"},
		"dev --nodes 0":                                               {"--nodes is 0", "1 to 100 nodes"},
		"agora propose --action nonsense --quorum 1 --voters ada,eve": {"--action: line 1, column 1: not valid JSON", "single quotes"},
	} {
		text := s.fails(cli.ExitUsage, "usage", strings.Fields(line)...)
		if !strings.Contains(text, want[0]) || !strings.Contains(text, want[1]) || strings.Contains(text, "strconv") {
			t.Errorf("%s: %s", line, text)
		}
	}
}

func TestTheMethodsAreListed(t *testing.T) {
	s := newShell(t)
	if out := s.ok("call"); !strings.Contains(out, "membership.uninvite") || !strings.Contains(out, "agora.get") {
		t.Error(out)
	}
}

func TestAnUnreachableNodeIsSaidSo(t *testing.T) {
	s := newShell(t)
	s.fails(cli.ExitRefused, "unreachable", "status", "--node", "http://127.0.0.1:1")
	s.fails(cli.ExitRefused, "no_identity", "peers", "--node", "http://127.0.0.1:1")
	s.fails(cli.ExitRefused, "no_identity", "peers", "--as", "nobody")
}

func TestVersion(t *testing.T) {
	s := newShell(t)
	if out := s.ok("version"); !strings.HasPrefix(out, "deliberd ") {
		t.Errorf("%s", out)
	}
	var v map[string]string
	if s.json(&v, "version"); v["version"] == "" || v["go"] == "" || v["platform"] == "" {
		t.Errorf("%v", v)
	}
}

// A method needs no command. docs/reference/methods.md records which have one, so a command that stops
// naming its method fails TestGeneratedFilesAreCurrent.
func TestAdviceNamesCommandsAndNotMethods(t *testing.T) {
	a := &app{&cli.App{}}
	a.root()
	named := a.Commands
	for name := range cli.Declared {
		want := "deliberd call " + name
		if command := named[name]; command != "" {
			want = command
		}
		if got := a.Typed("do " + name + ", then read on"); got != "do `"+want+"`, then read on" {
			t.Errorf("%s: %s", name, got)
		}
	}
	for _, method := range []string{"node.status", "node.peers", "node.guilt", "agent.inbox"} {
		if named[method] == "" {
			t.Errorf("no command calls %s", method)
		}
	}
	if got := a.Typed("write it like deliberatic.frozen or risk.credit"); got != "write it like deliberatic.frozen or risk.credit" {
		t.Errorf("%s", got)
	}
}

func TestInterruptingEndsACommand(t *testing.T) {
	newShell(t)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var out, errs bytes.Buffer
	if code := run(ctx, []string{"status", "--node", "http://127.0.0.1:1"}, strings.NewReader(""), &out, &errs); code != cli.ExitRefused || !strings.Contains(errs.String(), "(interrupted)\ntry: ") {
		t.Errorf("exit %d: %s", code, errs.String())
	}
	for err, want := range map[error]string{context.Canceled: "interrupted", os.ErrPermission: "failed"} {
		if got := cli.Describe(new(cli.App).Interrupted(ctx, err)); got.Code != want {
			t.Errorf("%v becomes %v", err, got)
		}
	}
}
