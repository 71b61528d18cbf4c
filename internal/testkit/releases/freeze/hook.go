package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

// ownRules is what the user has put before the rules of the starting policy.
const ownRules = `rules:
  - name: no pushes
    tools: [shell]
    commands: [git push]
    then: deny

  - name: formatting
    tools: [shell]
    commands: [make format]
    then: allow

`

// makeHook writes a home directory in which the hook is installed for all agents, the policy is
// edited, and the approver's keys are encrypted. Kim approves one call.
func (c *cluster) makeHook() {
	defer func() { _ = c.command("gate", "stop").Run() }() // only a failure leaves the node running
	check(os.WriteFile(c.path(releases.PassphraseFile), []byte("five plain words protect nothing\n"), 0o600))
	unlocked := func(args ...string) []byte {
		return []byte(run(c.command(append(args, "--passphrase-file", releases.PassphraseFile, "--json")...)))
	}
	setup := unlocked("hook", "install", "claude-code", "--approver-key", "passphrase", "--person", "kim", "--http", c.newProcess("").HTTP)
	unlocked("hook", "install", "codex", "--person", "kim")
	unlocked("hook", "install", "gemini", "--person", "kim")
	policy := session.Field(setup, "policy")
	edit(policy, strings.NewReplacer("\nrules:\n", "\n"+ownRules))

	hook := c.startHook("npm test")
	unlocked("acp", "resolve", session.Field(unlocked("inbox", "--wait", "1m"), "asks", 0, "subject"), "approved")
	check(hook.Wait())
	run(c.command("gate", "stop"))

	for _, dir := range []string{".claude", ".codex", ".gemini"} {
		c.freezePaths(dir)
	}
}

// startHook runs the installed hook for a shell command, as Claude Code would.
func (c *cluster) startHook(command string) *exec.Cmd {
	settings := must(os.ReadFile(c.path(".claude/settings.json")))
	hook := c.command()
	hook.Path, hook.Args = "/bin/sh", []string{"sh", "-c", session.Field(settings, "hooks", "PreToolUse", 0, "hooks", 0, "command")}
	hook.Stdin = strings.NewReader(`{"cwd": "/frozen/project", "tool_name": "Bash", "tool_input": {"command": "` + command + `"}}`)
	hook.Stderr = os.Stderr
	check(hook.Start())
	c.Cleanup(func() { _ = hook.Process.Kill() }) // it has usually ended
	return hook
}

// freezePaths replaces this machine's paths in a file of settings, or in all files below a directory.
func (c *cluster) freezePaths(root string) {
	program := must(filepath.EvalSymlinks(c.binary))
	paths := strings.NewReplacer(program, releases.HookProgram, c.dir, releases.HookHome)
	check(filepath.WalkDir(c.path(root), func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return os.WriteFile(file, []byte(paths.Replace(string(must(os.ReadFile(file))))), 0o600)
	}))
}

// edit makes replacements in a file, which must change it.
func edit(file string, replacements *strings.Replacer) {
	before := string(must(os.ReadFile(file)))
	after := replacements.Replace(before)
	if after == before {
		fatalf("%s lacks the text that was to be replaced:\n%s", file, before)
	}
	check(os.WriteFile(file, []byte(after), 0o600))
}
