package clientconfig

// Each client has its own way to give its shells the backstop's variable. Claude Code takes a line of shell from the
// hook at the start of a session, and needs no setting. Codex has a table of fixed values. Gemini CLI loads one .env
// file; where that is not ours, the hook changes each command instead.

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/backstop"
)

var codexVariable = []string{"shell_environment_policy", "set", backstop.Variable}

// Backstop is beside the client's settings, where its sandbox can read and cannot write.
func (c Client) Backstop() (backstop.Dir, error) {
	path, err := c.HookPath()
	return backstop.Dir(filepath.Join(filepath.Dir(path), backstop.Name)), err
}

// SetBackstop adds the backstop to the environment of the client's shells, or removes it. It returns the file unsaved.
func (c Client) SetBackstop(on bool) (*File, error) {
	dir, err := c.Backstop()
	if err != nil || c == ClaudeCode {
		return &File{}, err
	}
	settings := filepath.Dir(string(dir))
	if c == Codex {
		return setInCodex(filepath.Join(settings, "config.toml"), dir.Parameter(), on)
	}
	return setInGemini(filepath.Join(settings, ".env"), dir.Parameter(), on)
}

// setInCodex adds to the user's value in the file. Without one, the setting would replace a value that Codex inherits,
// so that is copied between two of ours, which mark it for removal.
func setInCodex(path, ours string, on bool) (*File, error) {
	f, err := Open(path)
	if err != nil {
		return nil, err
	}
	value, _ := f.Get(codexVariable...).(string)
	own, inherited := without(value, ours), without(os.Getenv(backstop.Variable), ours)
	switch {
	case on && own == "" && inherited != "":
		f.Set(ours+" "+inherited+" "+ours, codexVariable...)
	case on:
		f.Set(strings.TrimSpace(own+" "+ours), codexVariable...)
	case own != "":
		f.Set(own, codexVariable...)
	case value != "":
		f.remove(codexVariable...)
	}
	return f, f.err
}

// without cuts from the first of our parameters to the last.
func without(value, ours string) string {
	before, _, found := strings.Cut(value, ours)
	if !found {
		return value
	}
	return strings.TrimSpace(strings.TrimSpace(before) + value[strings.LastIndex(value, ours)+len(ours):])
}

// setInGemini writes the first line, so that a later one of the user's wins. It leaves no file that would hide ~/.env.
func setInGemini(path, ours string, on bool) (*File, error) {
	raw, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	line := fmt.Sprintf("%s=\"%s\" # for deliberd hook\n", backstop.Variable, ours)
	f := &File{Path: path, original: string(raw), text: strings.ReplaceAll(string(raw), line, "")}
	if _, err := os.Stat(filepath.Join(path, "../../.env")); err == nil && f.text == "" {
		return f, nil
	}
	if on && !strings.ContainsAny(ours, "\"\\\n") { // the format has no escapes
		f.text = line + f.text
	}
	return f, nil
}

// lacksBackstop says what to do if the user's settings do not give the client's shells the backstop.
func (c Client) lacksBackstop(hooks *File, h Hook) string {
	again := fmt.Sprintf("run `deliberd hook install %s` again, and restart it", c)
	switch c {
	case ClaudeCode:
		if intact, _ := c.intact(hooks, "SessionStart", h); !intact {
			return again
		}
	case Codex:
		f, err := c.SetBackstop(false)
		if err != nil || !f.Changed() {
			return again
		}
		only, _ := f.Get(codexVariable[0], "include_only").([]any)
		if len(only) > 0 && !has(backstop.Variable, "GIT_*", "*")(only) {
			return fmt.Sprintf("add %s to include_only in %s", backstop.Variable, f.Path)
		}
	}
	return ""
}
