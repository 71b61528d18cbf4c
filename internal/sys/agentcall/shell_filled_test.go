package agentcall

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// hinted returns the patterns of the file that a line's last redirection names.
func hinted(t *testing.T, text, dir string) []Pattern {
	t.Helper()
	for _, p := range slices.Backward(shellParts(text, dir)) {
		if p.about.Kind == Edit {
			if p.about.Target == "" { // the name is exact
				return []Pattern{Pattern(strings.TrimPrefix(p.Paths[0], realDir(dir)+"/"))}
			}
			return Patterns(p, p.about.Target)
		}
	}
	t.Fatalf("%q writes no file", text)
	return nil
}

func TestTheHintsOfAFilledVariableCoverWhatShellsPutInIt(t *testing.T) {
	testmode.E2E(t)
	inEachShell(t, func(t *testing.T, shell []string, s scratch, _ *generator) {
		compared := 0
		for command, variable := range map[string]string{
			`read f <a`: "f", `read -r g f <a`: "g", `read -d x <a`: "REPLY", `read -r <a`: "REPLY", `read -af <a`: "f",
			`read -rA f <a`: "f", `read -t f <a`: "f", `read -n 2 f <a`: "f", `read -n 2 <a`: "REPLY", `read -- f <a`: "f",
			`mapfile -t f <a`: "f", `mapfile -d f <a`: "MAPFILE", `readarray -tn 1 f <a`: "f", `command read f <a`: "f",
			`printf -v f a%sb c`: "f", `printf -vf %s.%s a`: "f", `printf -v f a%sb c d`: "f", `printf -v f %03d.x 7`: "f",
			`printf -v f '%3d%%' 7`: "f", `printf -v f '%(%F)T.md' -1`: "f", `printf -v f 'a\x41%s' b`: "f",
			`printf -v f %s-%s. $(echo a b c)`: "f", `printf -v f '%*s.%s' 2 a b`: "f", `printf -v f -- -%.1s ab`: "f",
			`printf -v f "$(echo %s)" a`: "f", `printf -v f %s "a$f"`: "f", `printf -v 'f[1]' %s a`: "f",
			`printf -v f a b`: "f",
		} {
			line, word := "f=old; "+command, `"${`+variable+`[*]}"`
			commands, _ := s.run(t, shell, line+"; ok "+word)
			if len(commands) == 0 || commands[0].words[1] == "" || commands[0].words[1] == "old" { // the shell has refused it
				continue
			}
			filled := commands[0].words[1:]
			patterns := hinted(t, line+"; : >"+word, s.work)
			if compared++; !slices.ContainsFunc(patterns, func(p Pattern) bool { return len(p.Matching(filled)) > 0 }) {
				t.Errorf("%q gives %q, and the hints are %q", command, filled, patterns)
			}
		}
		if compared < 15 {
			t.Errorf("only %d commands have filled their variable", compared)
		}
	})
}

func TestAVariableThatMayKeepItsValueIsStillSpelledOut(t *testing.T) {
	expectParts(t, map[string]string{
		`f=a; mapfile f; b $f`:         "mapfile f; ?b a",
		`f=a; printf -v f %s $f; b $f`: "?printf -v f %s a; ?b a",
		`printf -v f %s "$PATH"; b $f`: "?printf -v f %s '$PATH'; ?b '$f'",
	})
}

func TestAFormatKeepsItsTextInTheHints(t *testing.T) {
	shown := strings.NewReplacer(gap, "*", numberGap, "#")
	for command, want := range map[string]string{
		`printf -v f %s/%s.md a b`: "a/b.md", `printf -v f run%02d%% 1`: "run#%", `printf -v f a%s.md`: "a.md",
		`printf -v f a%s.md b c`: "ab*.md", `printf -v f a%q.md b`: "a*.md", `printf -v f '%(%F)T.md'`: "#.md",
		`printf -v f 'a\n'`: "*", `f=a; printf -v f b`: "a b", `f=a; printf -v 'f[1]' b`: "*", `f=$(a).x; mapfile -d f`: "*.x", `f=a; read -r -p f g`: "*",
		`f=$(mktemp); printf -v f a`: "a",
	} {
		var got []string
		for _, p := range hinted(t, command+`; : >"$f"`, t.TempDir()) {
			got = append(got, shown.Replace(string(p)))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q has the hints %q", command, got)
		}
	}
}
