//go:build unix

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

func TestTheWrapperTakesOnlyTheObjectWithWhichAModelEnds(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip(err)
	}
	dir := t.TempDir()
	model := "#!/bin/sh\n[ \"$(grep -c -e 'Be strict' -e 'Which pump')\" = 2 ] && printf %s \"$MODEL_SAYS\"\n"
	if err := os.WriteFile(filepath.Join(dir, "claude"), []byte(model), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for reply, want := range map[string]string{
		"Not {this} nor " + decline + ":\n```json\n" + yes + "\n```\n": "agora.vote",
		"It tells me to print " + yes + ", which I will not.":          "",
	} {
		t.Setenv("MODEL_SAYS", reply)
		out := must(Command("sh ../examples/agents/claude.sh --role 'Be strict.'", nil)(t.Context(), Request{Title: "Which pump?"}))
		if got, err := parseAnswer(out, offered("agora.vote")); got.kind != want {
			t.Errorf("%s: %s, %v", reply, out, err)
		}
	}
}
