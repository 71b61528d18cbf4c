package clientconfig

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mvdan.cc/sh/v3/shell"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// blockOnFailure turns every end of the hook but success into the one that blocks in all clients:
// exit code 2 with a message. They run the call if the program is missing, killed or exits otherwise.
const blockOnFailure = `"$@" || { test $? = 2 || echo "The call is blocked because the deliberd hook has failed. Tell the user to run: deliberd hook status" >&2; exit 2; }`

// hookMargin is how much longer than the hook's own limit the client waits for it.
const hookMargin = time.Minute

// Hook is the command that a client runs before each tool call.
type Hook []string

// wait is the value of the command's flag --wait.
func (h Hook) wait() time.Duration {
	wait, _ := time.ParseDuration(h[min(slices.Index(h, "--wait")+1, len(h)-1)]) // without it, the entry is not as it was installed
	return wait
}

// HookPath is the user's file that has the client's hooks.
func (c Client) HookPath() (string, error) {
	paths, err := c.Paths()
	if c == Codex {
		return filepath.Join(filepath.Dir(paths[0]), "hooks.json"), err
	}
	return paths[len(paths)-1], err
}

// hookEvents are the events at which the hook runs. At the second it answers the client's own prompt.
var hookEvents = map[Client][]string{ClaudeCode: {"PreToolUse", "PermissionRequest"}, Codex: {"PreToolUse", "PermissionRequest"}, Gemini: {"BeforeTool"}}

func (c Client) group(h Hook) map[string]any {
	timeout := h.wait() + hookMargin
	handler := map[string]any{"type": "command", "command": agentcall.Quote(append([]string{"sh", "-c", blockOnFailure, "sh"}, h...)...)}
	if c == Gemini {
		handler["name"], handler["timeout"] = "deliberd", timeout.Milliseconds()
	} else {
		handler["timeout"], handler["onFailure"], handler["statusMessage"] = int64(timeout/time.Second), "block", "deliberd: a held call waits in the console"
	}
	return map[string]any{"matcher": ".*", "hooks": []any{handler}}
}

// hookOf returns nil for a handler that is not deliberd's.
func (c Client) hookOf(handler any) Hook {
	command, _ := lookUp(handler, "command").(string)
	words, _ := shell.Fields(command, func(string) string { return "" }) // another program's command may be anything
	if at := slices.Index(words, "hook"); at > 0 && strings.HasPrefix(strings.Join(words[at:], " ")+" ", "hook run "+string(c)+" ") {
		if slices.Contains(words[:at], blockOnFailure) || strings.HasPrefix(filepath.Base(words[at-1]), "deliberd") {
			return words[at-1:]
		}
	}
	return nil
}

// SetHook adds, replaces or, with nil, removes deliberd's hook, and returns the file unsaved. Other
// hooks keep their text and, if possible, their positions, by which Codex remembers its trust.
func (c Client) SetHook(h Hook) (*File, error) {
	f, err := c.openHooks()
	if err != nil {
		return nil, err
	}
	for _, event := range hookEvents[c] {
		groups, _ := f.Get("hooks", event).([]any)
		for i, group := range slices.Backward(groups) {
			all, _ := lookUp(group, "hooks").([]any)
			others := slices.DeleteFunc(slices.Clone(all), func(handler any) bool { return c.hookOf(handler) != nil })
			switch {
			case len(others) == len(all):
			case len(others) > 0:
				rest := maps.Clone(group.(map[string]any))
				rest["hooks"] = others
				f.SetItem(i, rest, "hooks", event)
			case h != nil && c.installed(f, event, i) == nil:
				f.SetItem(i, c.group(h), "hooks", event)
			default:
				f.SetItem(i, nil, "hooks", event)
			}
		}
		if h != nil {
			f.Add(c.group(h), "hooks", event)
		}
	}
	return f, f.err
}

func (c Client) openHooks() (*File, error) {
	path, err := c.HookPath()
	if err != nil {
		return nil, err
	}
	return c.open(path)
}

// installed finds deliberd's hook among an event's first n groups.
func (c Client) installed(f *File, event string, n int) Hook {
	groups, _ := f.Get("hooks", event).([]any)
	for _, group := range groups[:min(n, len(groups))] {
		handlers, _ := lookUp(group, "hooks").([]any)
		for _, handler := range handlers {
			if h := c.hookOf(handler); h != nil {
				return h
			}
		}
	}
	return nil
}
