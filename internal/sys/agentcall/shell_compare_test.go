package agentcall

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// scratch is a directory for real shells. Their PATH has stubs that record how they were run, and
// the few programs that pass a command or a text on.
type scratch struct{ bin, work string }

const stub = `#!/bin/sh
input=; [ "${0##*/}" != reads ] || input=$(cat; echo .)
record="$(pwd -P)$FIELD$STEER$FIELD${input%.}$FIELD${0##*/}"
for word; do record="$record$FIELD$word"; done
printf '%s\2' "$record" >>"$LOG"
[ "${0##*/}" != no ]
`

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newScratch(t testing.TB) scratch {
	root := realDir(t.TempDir())
	s := scratch{root + "/bin", root + "/work"}
	t.Setenv("HOME", s.work)
	must(t, os.MkdirAll(s.work+"/sub/deep", 0o700))
	must(t, os.Symlink("sub/deep", s.work+"/link"))
	for _, name := range []string{"a", "ab", "a b", "b", "b.go", "sub/c.go", "sub/B", "sub/deep/é", "sub/deep/d.go"} {
		must(t, os.WriteFile(filepath.Join(s.work, name), []byte("text\n"), 0o600))
	}
	return s
}

func (s scratch) install(t *testing.T) {
	must(t, os.Mkdir(s.bin, 0o700))
	for _, name := range []string{"ok", "no", "reads", "git"} {
		must(t, os.WriteFile(filepath.Join(s.bin, name), []byte(stub), 0o700))
	}
	for _, name := range []string{"cat", "env", "nice", "sh", "bash"} {
		program, err := exec.LookPath(name)
		if err != nil {
			t.Skipf("there is no %s", name)
		}
		must(t, os.Symlink(program, filepath.Join(s.bin, name)))
	}
}

// ran is one start of a stub.
type ran struct {
	dir, steer, input string
	words             []string
}

// output runs a script, and returns what the stubs have recorded.
func (s scratch) output(t *testing.T, shell []string, text string, args ...string) string {
	file, err := os.CreateTemp(filepath.Dir(s.bin), "log") // a command in <(…) may outlive its line
	must(t, err)
	must(t, file.Close())
	cmd := exec.CommandContext(t.Context(), shell[0], slices.Concat(shell[1:], []string{"-c", text}, args)...)
	cmd.Dir = s.work
	cmd.Env = []string{"HOME=" + s.work, "PATH=" + s.bin, "LOG=" + file.Name(), "FIELD=\x01", "LC_ALL=C"}
	_, _ = cmd.CombinedOutput() // many lines fail; this also waits for commands in the background
	log, err := os.ReadFile(file.Name())
	must(t, err)
	return string(log)
}

// run returns the commands that a shell has run for a line, and the files that it has created.
func (s scratch) run(t *testing.T, shell []string, text string) (commands []ran, files []string) {
	for record := range strings.SplitSeq(s.output(t, shell, text), "\x02") {
		if fields := strings.Split(record, "\x01"); len(fields) > 3 {
			commands = append(commands, ran{fields[0], fields[1], fields[2], fields[3:]})
		}
	}
	for _, dir := range []string{"..", ".", "sub", "sub/deep"} {
		if file := filepath.Join(s.work, dir, ".out"); os.Remove(file) == nil {
			files = append(files, file)
		}
	}
	return commands, files
}

// explains reports whether a part is exactly a command that ran, or is opaque and stands for it.
func explains(p Part, c ran) bool {
	if p.Opaque {
		tag, _, _ := strings.Cut(strings.Join(c.words[1:], " "), "_")
		return strings.Contains(strings.Join(p.Words, " "), tag) || len(p.Words) == 0 || slices.Contains(p.about.Unknown, 0)
	}
	if c.words[0] == "git" && len(c.words) == 3 && len(p.Words) == 3 && strings.ContainsAny(p.Words[2], `)\`) {
		c.words = []string{"git", c.words[1], p.Words[2]} // bash 3.2 may garble a message
	}
	return slices.Equal(p.Words, c.words) && slices.Contains(p.about.Dirs, c.dir) &&
		(c.input == "" || c.input == p.about.Input || p.about.Piped) &&
		(c.steer == "" || slices.Contains(p.about.Environment, "STEER="+c.steer))
}

// wantExplained checks that the parts of a line explain every command that a shell runs for it.
func (s scratch) wantExplained(t *testing.T, shell []string, text string) {
	t.Helper()
	parts := shellParts(text, s.work)
	commands, _ := s.run(t, shell, text)
	for _, c := range commands {
		if !slices.ContainsFunc(parts, func(p Part) bool { return explains(p, c) }) {
			t.Errorf("%q runs %q, and its parts are %s", text, c, summary(parts, s.work))
		}
	}
}

func TestPartsAreWhatRealShellsRun(t *testing.T) {
	testmode.E2E(t)
	lines := testmode.Scaled(80, 2000)
	compareLines(t, lines, (*generator).line)
}

func TestPartsFollowTheControlFlowOfRealShells(t *testing.T) {
	testmode.E2E(t)
	lines := testmode.Scaled(40, 1000)
	compareLines(t, lines, (*generator).flowLine)
}

// compareLines checks that the parts of generated lines explain all that each shell runs and writes for them.
func compareLines(t *testing.T, lines int, generate func(*generator) string) {
	inEachShell(t, func(t *testing.T, shell []string, s scratch, g *generator) {
		compared := 0
		for range lines {
			text := generate(g)
			parts := shellParts(text, s.work)
			commands, files := s.run(t, shell, text)
			for _, c := range commands {
				if i := slices.IndexFunc(parts, func(p Part) bool { return explains(p, c) }); i < 0 {
					t.Errorf("%q runs %q, and its parts are %s", text, c, summary(parts, s.work))
					break
				} else if !parts[i].Opaque {
					compared++
				}
			}
			for _, file := range files {
				writes := func(p Part) bool { return p.Opaque || p.about.Kind == Edit && slices.Contains(p.Paths, file) }
				if !slices.ContainsFunc(parts, writes) {
					t.Errorf("%q writes %s, and its parts are %s", text, file, summary(parts, s.work))
				}
			}
		}
		if t.Logf("%d commands of %d lines were followed exactly", compared, lines); compared < lines/3 {
			t.Error("too few commands are followed")
		}
	})
}

// Most differences between the shells are within words, so one shell runs many commands, with functions for stubs.
func TestWordsAreWhatRealShellsPass(t *testing.T) {
	testmode.E2E(t)
	batches := testmode.Scaled(1, 40)
	const stubs = `ok() { printf '%s\1' "$@" >>"$LOG"; }; git() { ok "$@"; }; x=a; y=b.go
		for line; do (eval "$line"; wait); printf '\2' >>"$LOG"; done`
	inEachShell(t, func(t *testing.T, shell []string, s scratch, g *generator) {
		for range batches {
			var lines, want []string
			for g.noisy = true; len(lines) < 250; {
				text := g.pick("ok "+g.word(), "ok "+g.word()+g.word(), "ok "+g.word()+" "+g.word(), g.message())
				if parts := shellParts("x=a; y=b.go; "+text, s.work); len(parts) == 1 && !parts[0].Opaque {
					lines, want = append(lines, text), append(want, strings.Join(parts[0].Words[1:], "\x01")+"\x01")
				}
			}
			records := strings.Split(s.output(t, shell, stubs, append([]string{"shell"}, lines...)...), "\x02")
			if len(records) != len(lines)+1 {
				t.Fatalf("the shell has run %d of %d lines", len(records)-1, len(lines))
			}
			for i, text := range lines { // a shell may refuse a line
				if got := records[i]; got != "" && got != want[i] && !garbled(text, got) {
					t.Errorf("%q passes %q, and its part has %q", text, got, want[i])
				}
			}
		}
	})
}

// garbled reports whether bash 3.2 has passed a message for git with other text than it has, but as one word.
func garbled(line, record string) bool {
	return strings.HasPrefix(line, "git ") && strings.Count(record, "\x01") == 2 &&
		(strings.Contains(record, "\nEND\n)") || strings.Contains(line, "\\\n"))
}

func inEachShell(t *testing.T, test func(t *testing.T, shell []string, s scratch, g *generator)) {
	for name, shell := range map[string][]string{
		"bash": {"bash"}, "zsh": {"zsh", "-f"}, "extendedglob": {"zsh", "-f", "-o", "extendedglob"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath(shell[0]); err != nil {
				t.Skipf("there is no %s", shell[0])
			}
			s := newScratch(t)
			s.install(t)
			test(t, shell, s, &generator{Rand: rand.New(rand.NewPCG(uint64(testmode.Seed(t)), uint64(len(name))))})
		})
	}
}
