package clientconfig

import (
	"maps"
	"math"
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

const (
	// hookMargin is how much longer than the hook's own limit Claude Code and Codex wait for it.
	hookMargin = time.Minute
	// geminiTimeout is the longest that Node.js takes. Gemini CLI runs the call once its timer has
	// fired, and after a pause that happens before the hook can answer.
	geminiTimeout = math.MaxInt32 * time.Millisecond
	// clearTimeout is how long a client waits for the hook to take note of a /clear.
	clearTimeout = 10 * time.Second
)

// waitMessage is what Claude Code and Codex show while the hook runs.
const waitMessage = "deliberd: a held call waits in the console"

// Hook is the command that a client runs before each tool call.
type Hook []string

// Flag is the value of one of the command's flags, or empty.
func (h Hook) Flag(name string) string {
	if at := slices.Index(h, name) + 1; at > 0 && at < len(h) {
		return h[at]
	}
	return ""
}

func (h Hook) wait() time.Duration {
	wait, _ := time.ParseDuration(h.Flag("--wait")) // without it, the entry is not as it was installed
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

// clearEvents are those at which the hook learns that /clear replaces a session. Codex does not say
// which session it clears.
func (c Client) clearEvents() []string {
	if c == Codex {
		return nil
	}
	return []string{"SessionEnd", "SessionStart"}
}

// group is the hook's entry for an event. console may be empty.
func (c Client) group(event string, h Hook, console string) map[string]any {
	command := agentcall.Quote(append([]string{"sh", "-c", blockOnFailure, "sh"}, h...)...)
	handler, matcher := map[string]any{"type": "command", "command": command}, ".*"
	switch clears := slices.Contains(c.clearEvents(), event); {
	case c == Gemini && clears:
		matcher, handler["name"], handler["timeout"] = "clear", "deliberd", clearTimeout.Milliseconds()
	case event == "SessionStart": // every session needs the backstop
		handler["timeout"] = int64(clearTimeout / time.Second)
	case clears:
		matcher, handler["timeout"] = "clear", int64(clearTimeout/time.Second)
	case c == Gemini:
		handler["name"], handler["timeout"] = "deliberd", geminiTimeout.Milliseconds()
	default:
		handler["timeout"], handler["onFailure"] = int64((h.wait()+hookMargin)/time.Second), "block"
		if handler["statusMessage"] = waitMessage; console != "" {
			handler["statusMessage"] = waitMessage + " at " + console
		}
	}
	return map[string]any{"matcher": matcher, "hooks": []any{handler}}
}

// entry returns an event's entry if there is exactly one with deliberd's hook, and nothing else is in it.
func (c Client) entry(f *File, event string) (group, handler map[string]any) {
	groups, _ := f.Get("hooks", event).([]any)
	for _, candidate := range groups {
		handlers, _ := lookUp(candidate, "hooks").([]any)
		if !slices.ContainsFunc(handlers, func(handler any) bool { return c.hookOf(handler) != nil }) {
			continue
		}
		if group != nil || len(handlers) > 1 {
			return nil, nil
		}
		group, handler = candidate.(map[string]any), handlers[0].(map[string]any)
	}
	return group, handler
}

// intact reports whether an event has the entry that some release installs for the hook, and
// whether that has the short timeout which Gemini CLI once got.
func (c Client) intact(f *File, event string, h Hook) (intact, short bool) {
	group, handler := c.entry(f, event)
	message, _ := handler["statusMessage"].(string)
	want := c.group(event, h, strings.TrimPrefix(strings.TrimPrefix(message, waitMessage), " at "))
	if short = c == Gemini && same(handler["timeout"], (h.wait()+hookMargin).Milliseconds()); short {
		want["hooks"].([]any)[0].(map[string]any)["timeout"] = handler["timeout"]
	}
	return same(group, want), short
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
// console is the address that the client shows while a call waits.
func (c Client) SetHook(h Hook, console string) (*File, error) {
	f, err := c.openHooks()
	if err != nil {
		return nil, err
	}
	for _, event := range slices.Concat(hookEvents[c], c.clearEvents()) {
		wanted := c.group(event, h, console)
		if group, _ := c.entry(f, event); c == Codex && same(group, c.group(event, h, "")) {
			wanted = group // for a new message alone, Codex must not stop trusting the hook
		}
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
				f.SetItem(i, wanted, "hooks", event)
			default:
				f.SetItem(i, nil, "hooks", event)
			}
		}
		if h != nil {
			f.Add(wanted, "hooks", event)
		} else if left, _ := f.Get("hooks", event).([]any); len(groups) > 0 && len(left) == 0 {
			f.remove("hooks", event)
		}
	}
	return f, f.err
}

// Installed returns deliberd's hook in the user's settings, in force or not. It is nil if there is none.
func (c Client) Installed() (Hook, error) {
	f, err := c.openHooks()
	if err != nil {
		return nil, err
	}
	return c.installed(f, hookEvents[c][0], math.MaxInt), nil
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
