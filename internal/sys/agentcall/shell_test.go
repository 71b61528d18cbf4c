package agentcall

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func opaque(parts []Part) bool {
	return slices.ContainsFunc(parts, func(p Part) bool { return p.Opaque })
}

// The shell runs each line with an empty PATH and a handler that prints the words of every command.
func TestALineThatIsParsedRunsExactlyItsWordsInBash(t *testing.T) {
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("there is no bash")
	}
	dir := t.TempDir()
	t.Setenv("HOME", dir)
	for _, name := range []string{"ab", "a b", "b"} {
		os.WriteFile(filepath.Join(dir, name), nil, 0o600)
	}
	pieces := []string{"a", "b", "a", " ", " ", " ", "\t", "\n", ";", "&&", "'", "'", `"`, `"`, `\`, `\`, "\\\n", "*", "?", "~", "/", "$", "#", "=", "!", "^", "%", "-", "{", "}", "]", "(", ")", "`", "é", "\r", "2>&1", ",",
		"\"$(cat <<'EOF'\n", "\nEOF\n)\""}
	rng := rand.New(rand.NewPCG(uint64(testmode.Seed()), 1))
	for parsed := 0; parsed < testmode.Size(300, 20_000); {
		text := "a "
		for range rng.IntN(9) {
			text += pieces[rng.IntN(len(pieces))]
		}
		parts := shellParts(text, dir)
		if opaque(parts) || slices.ContainsFunc(parts, func(p Part) bool { return strings.ContainsAny(p.Words[0], "/%") }) { // bash does not look these up
			continue
		}
		parsed++
		want := ""
		for _, p := range parts {
			want += strings.Join(p.Words, "\x00") + "\x00\x01"
		}
		cmd := exec.Command(bash, "-c", `cat() { /bin/cat; }; command_not_found_handle() { printf '%s\0' "$@"; printf '\1'; }; PATH=/nowhere; eval "$1"`, "bash", text)
		cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "LC_ALL=C.UTF-8"}
		if got, _ := cmd.Output(); string(got) != want {
			t.Errorf("%q: bash runs %q, and the parts are %q", text, got, want)
		}
	}
}

func FuzzShell(f *testing.F) {
	for _, text := range []string{"git status; curl x", "cd a && ls *.go | head -n1 2>&1", "x=$(a) b <<EOF\n$c\nEOF", "a \"$(cat <<'EOF'\nb\nEOF\n)\""} {
		f.Add(text)
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "/") || strings.Contains(text, "~") { // a glob stays in the empty directory
			return
		}
		c := Call{Tool: Shell, Parts: shellParts(text, dir), Project: dir}
		if does, like := Scopes(c, c.Parts); len(c.Parts) == 0 || does != nil && !toolcall.Covered(does, like) {
			t.Fatalf("the parts %+v are not within %+v", does, like)
		}
		for _, p := range c.Parts {
			if again := shellParts(Quote(p.Words...), dir); !opaque(c.Parts) && !opaque(again) && (len(again) != 1 || !slices.Equal(again[0].Words, p.Words)) {
				t.Fatalf("%q is read back as %+v", p.Words, again)
			}
		}
	})
}

func FuzzPayload(f *testing.F) {
	f.Add(`{"cwd":"/p","tool_name":"apply_patch","tool_input":{"command":"*** Begin Patch\n*** Add File: a\n*** End Patch"}}`)
	f.Add(`{"cwd":"/p","tool_name":"web_fetch","tool_input":{"prompt":"https://a.example"},"mcp_context":{}}`)
	f.Add(`{"cwd":"/p","tool_name":"mcp__a__b","tool_input":{"paths":["/a",1]}}`)
	f.Fuzz(func(t *testing.T, text string) {
		p, err := ParsePayload([]byte(text))
		if err != nil || kinds[p.Tool] == Shell {
			return
		}
		if c := p.Call("agent", ""); c.Tool == "" || len(c.Parts) == 0 || c.Arguments == nil {
			t.Fatalf("%+v", c)
		}
	})
}
