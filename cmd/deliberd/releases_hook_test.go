package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

func TestTheInstalledHookOfEveryReleaseDecidesByItsPolicy(t *testing.T) {
	afterEachRelease(t, releases.Hook, func(u *upgraded) {
		u.moveLocalNode()
		claude := u.storedHook(".claude/settings.json", "PreToolUse", "Bash")
		for _, hook := range []func(string) *exec.Cmd{
			claude,
			u.storedHook(".codex/hooks.json", "PreToolUse", "Bash"),
			u.storedHook(".gemini/settings.json", "BeforeTool", "run_shell_command"),
		} {
			for command, want := range map[string]int{"make format": 0, "git status": 0, "git push origin": 2} {
				run := hook(command)
				out, _ := run.CombinedOutput() // the exit code is the result
				if got := run.ProcessState.ExitCode(); got != want || want != 0 && !strings.Contains(string(out), "no pushes") {
					u.Errorf("%s: the hook exits with %d, want %d by the stored rules\n%s", command, got, want, out)
				}
			}
		}

		var out strings.Builder
		held := claude("npm publish")
		held.Stdout, held.Stderr = &out, &out
		u.must(held.Start())
		u.refuses("identity_locked", "inbox")
		inbox := u.prints("npm publish", "inbox", "--wait", "1m", "--json", "--passphrase-file", releases.PassphraseFile)
		subject := session.Field(inbox, "asks", 0, "subject")
		u.prints("", "acp", "resolve", subject, "approved", "--passphrase-file", releases.PassphraseFile)
		if err := held.Wait(); err != nil || !strings.Contains(out.String(), `"permissionDecision":"allow"`) {
			u.Errorf("the approved call: %v, want it allowed\n%s", err, &out)
		}

		u.prints("decrypted", "agent", "passphrase", "operator", "--remove", "--passphrase-file", releases.PassphraseFile)
		u.prints("removed from", "hook", "uninstall", "claude-code")
	})
}

// storedHook gives an agent's stored files the paths of this test, and the right to run that an archive does not keep.
// It returns what runs the hook for a shell command, as the agent would.
func (u *upgraded) storedHook(file, event, tool string) func(command string) *exec.Cmd {
	paths := strings.NewReplacer(releases.HookProgram, u.bin, releases.HookHome, u.dir)
	u.must(fs.WalkDir(os.DirFS(u.dir), path.Dir(file), func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		stored, content := filepath.Join(u.dir, name), paths.Replace(string(u.read(name)))
		if strings.HasPrefix(content, "#!") {
			u.must(os.Chmod(stored, 0o700))
		}
		return os.WriteFile(stored, []byte(content), 0o600)
	}))
	line, project := session.Field(u.read(file), "hooks", event, 0, "hooks", 0, "command"), u.TempDir()
	return func(command string) *exec.Cmd {
		cmd := exec.CommandContext(u.ctx, "sh", "-c", line)
		cmd.Dir, cmd.Env = project, append(u.command().Env, "PATH="+os.Getenv("PATH"))
		cmd.Stdin = strings.NewReader(`{"cwd": "` + project + `", "hook_event_name": "` + event + `", "tool_name": "` + tool + `",
			"tool_input": {"command": "` + command + `"}}`)
		return cmd
	}
}
