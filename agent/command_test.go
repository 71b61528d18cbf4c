//go:build e2e && unix

package agent

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestACommandGetsOneLineAndNeedNotReadIt(t *testing.T) {
	if out := string(must(Command("cat", nil)(t.Context(), Request{Title: "<$(exit 1)>\n"}))); !strings.Contains(out, `"title":"<$(exit 1)>\n"`) || strings.Count(out, "\n") != 1 {
		t.Error(out)
	}
	if out := string(must(Command("echo fine; echo aside >&2", nil)(t.Context(), Request{Title: strings.Repeat("x", 1<<20)}))); out != "fine\n" {
		t.Error(out)
	}
}

func TestACommandThatFailsOrFloodsHasNotAnswered(t *testing.T) {
	for line, code := range map[string]string{
		"echo '" + yes + "'; exit 3": CodeCommandFailed,
		"./no-such-program":          CodeCommandFailed,
		"yes; sleep 90":              CodeTooMuchOutput,
		"yes >&2":                    CodeTooMuchOutput,
	} {
		if out, err := Command(line, nil)(t.Context(), Request{}); err == nil || describe(err).Code != code || len(out) > maxStdout {
			t.Errorf("%s: %d bytes, %v", line, len(out), err)
		}
	}
	_, err := Command("yes | head -n 9000 >&2; echo the cause >&2; exit 1", nil)(t.Context(), Request{})
	if said := describe(err).Data["stderr"].(string); !strings.HasSuffix(said, "the cause") || len(said) > keptStderr {
		t.Errorf("%q", said)
	}
}

func TestNoChildOutlivesItsCommand(t *testing.T) {
	for _, then := range []string{"wait", "exit 0"} {
		fifo := filepath.Join(t.TempDir(), "fifo")
		if err := syscall.Mkfifo(fifo, 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		done := make(chan error, 2)
		go func() {
			_, err := Command("exec >'"+fifo+"' 2>&1; sleep 120 & echo; "+then, nil)(ctx, Request{})
			done <- err
		}()
		held := must(os.Open(fifo)) // it ends when the child does
		defer held.Close()
		if must(held.Read(make([]byte, 1))); then == "wait" {
			cancel()
		}
		go func() {
			_, err := io.ReadAll(held)
			done <- err
		}()
		receive(t, done)
		receive(t, done)
	}
}

func TestTheClaudeWrapperKeepsOthersTextAwayFromFiles(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	claude := "#!/bin/sh\necho \"attachments off: $CLAUDE_CODE_DISABLE_ATTACHMENTS, files: [$(ls -A)], $*\"; cat\n"
	if err := os.WriteFile(filepath.Join(dir, "claude"), []byte(claude), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	const sealed = "attachments off: 1, files: [], --print --tools  --strict-mcp-config\n"
	got := replyOf(must(Command("sh ../examples/agents/claude.sh --role 'Be strict.'", nil)(t.Context(),
		Request{Kind: "deliberatic.position", Title: "See @keys/ada.json", Actions: offered("deliberatic.position")})))
	if !got.fromModel || !strings.HasPrefix(got.text, sealed) || !strings.Contains(got.text, "Be strict.") || !strings.Contains(got.text, `See \u0040keys`) ||
		strings.Contains(got.text, `"confidence"`) || !strings.Contains(got.text, `"width"`) {
		t.Errorf("%+v", got)
	}
	out, _, err := Shell{Line: "sh ../examples/agents/claude.sh", Env: []string{"BOUNCE_PASS=1"}, MaxOutput: 1000}.Run(t.Context(), strings.NewReader("the prompt"))
	if string(out) != sealed+"the prompt" {
		t.Errorf("as a Bounce agent: %q, %v", out, err)
	}
}
