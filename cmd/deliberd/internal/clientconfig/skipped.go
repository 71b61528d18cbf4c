package clientconfig

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// Hook returns the installed hook, or nil, and the reasons for which the client would skip it in a directory.
func (c Client) Hook(ctx context.Context, dir string) (h Hook, skipped []string, _ error) {
	f, err := c.openHooks()
	if err != nil {
		return nil, nil, err
	}
	if h = c.installed(f, hookEvents[c][0], math.MaxInt); h == nil {
		return nil, []string{fmt.Sprintf("%s has no hook of deliberd; run `deliberd hook install %s`", f.Path, c)}, nil
	}
	if again, err := c.SetHook(h); err != nil || again.Changed() {
		skipped = append(skipped, fmt.Sprintf("the hook's entry in %s has been changed; run `deliberd hook install %s` again", f.Path, c))
	}
	switch c {
	case ClaudeCode:
		return h, append(skipped, claudeSkips(f.Path, dir)...), nil
	case Codex:
		return h, append(skipped, codexSkips(ctx, f.Path, dir)...), nil
	}
	return h, append(skipped, geminiSkips(f, dir)...), nil
}

// systemDirectory is where administrators put a client's settings.
func systemDirectory(linux, mac string) string {
	if runtime.GOOS == "darwin" {
		return "/Library/Application Support/" + mac
	}
	return "/etc/" + linux
}

// settingsThat names each file in which a setting, such as "a.b", has a value that turns the hook off.
func settingsThat(paths []string, off map[string]func(value any) bool) (found []string) {
	for _, path := range paths {
		f, err := Open(path)
		for key, isOff := range off { // order: sorted below
			if err == nil && isOff(f.Get(strings.Split(key, ".")...)) {
				found = append(found, fmt.Sprintf("%s in %s turns it off; remove that setting", key, path))
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(found)))
}

func is(want any) func(any) bool { return func(value any) bool { return same(value, want) } }

func has(items ...any) func(any) bool {
	return func(value any) bool {
		list, _ := value.([]any)
		return value == true || slices.ContainsFunc(items, func(item any) bool { return slices.ContainsFunc(list, is(item)) })
	}
}

func claudeSkips(user, dir string) (found []string) {
	system := systemDirectory("claude-code", "ClaudeCode")
	managed, _ := filepath.Glob(filepath.Join(system, "managed-settings.d", "*.json")) // the pattern is valid
	managed = append(managed, filepath.Join(system, "managed-settings.json"))
	all := append([]string{user, filepath.Join(dir, ".claude", "settings.json"), filepath.Join(dir, ".claude", "settings.local.json")}, managed...)
	off := map[string]func(any) bool{"disableAllHooks": is(true)}
	on := func(value any) bool {
		return value != nil && !slices.Contains([]string{"", "0", "false"}, fmt.Sprint(value))
	}
	for _, name := range []string{"CLAUDE_CODE_SIMPLE", "CLAUDE_CODE_SAFE_MODE", "CLAUDE_CODE_RESTRICTED"} {
		if off["env."+name] = on; on(os.Getenv(name)) {
			found = append(found, "the variable "+name+" turns it off; unset it")
		}
	}
	return slices.Concat(found, settingsThat(all, off), settingsThat(managed, map[string]func(any) bool{"allowManagedHooksOnly": is(true), "strictPluginOnlyCustomization": has("hooks")}))
}

func geminiSkips(user *File, dir string) []string {
	system := systemDirectory("gemini-cli", "GeminiCli")
	found := settingsThat([]string{
		user.Path, filepath.Join(dir, ".gemini", "settings.json"),
		cmp.Or(os.Getenv("GEMINI_CLI_SYSTEM_SETTINGS_PATH"), system+"/settings.json"), cmp.Or(os.Getenv("GEMINI_CLI_SYSTEM_DEFAULTS_PATH"), system+"/system-defaults.json"),
	}, map[string]func(any) bool{"hooksConfig.enabled": is(false), "hooksConfig.disabled": has("deliberd")})
	for at, last := dir, ""; at != last; at, last = filepath.Dir(at), at {
		for _, path := range []string{filepath.Join(at, ".env"), filepath.Join(at, ".gemini", ".env")} {
			if text, _ := os.ReadFile(path); geminiVariable.MatchString(string(text)) { // there may be none
				found = append(found, path+" sets a variable that can turn it off; remove "+geminiVariable.FindStringSubmatch(string(text))[0])
			}
		}
	}
	if !geminiTrusts(user, dir) {
		found = append(found, "Gemini CLI runs no hook in a directory that it does not trust; start gemini in "+dir+", and trust it")
	}
	return found
}

// geminiVariable matches what changes Gemini CLI's trust or the place of its settings.
var geminiVariable = lazyregexp.New(`GEMINI_(CLI_(TRUST|SYSTEM|HOME)\w*|RESTRICTED_MODE)`)

// geminiTrusts follows Gemini CLI: its variables, then its setting, then the longest entry above the directory.
func geminiTrusts(user *File, dir string) (trusted bool) {
	switch variable := os.Getenv("GEMINI_CLI_TRUST_WORKSPACE"); {
	case variable == "false", os.Getenv("GEMINI_RESTRICTED_MODE") == "true":
		return false
	case variable == "true", user.Get("security", "folderTrust", "enabled") == false:
		return true
	}
	f, err := Open(cmp.Or(os.Getenv("GEMINI_CLI_TRUSTED_FOLDERS_PATH"), filepath.Join(filepath.Dir(user.Path), "trustedFolders.json")))
	if err != nil {
		return false
	}
	longest := 0
	for path, level := range f.values { // order: only the longest counts
		above := path
		if level == "TRUST_PARENT" {
			above = filepath.Dir(path)
		}
		if len(path) > longest && protect.Inside(protect.Resolve("", dir)[0], protect.Resolve("", above)[0]) {
			longest, trusted = len(path), level == "TRUST_FOLDER" || level == "TRUST_PARENT"
		}
	}
	return trusted
}

// codexSkips asks Codex itself, which trusts a hook by a hash of its own making.
func codexSkips(ctx context.Context, path, dir string) []string {
	var reply struct {
		ID     int
		Result struct {
			Data []struct {
				Hooks []struct {
					EventName, Command, TrustStatus string
					Enabled                         bool
				}
			}
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, "codex", "app-server")
	cmd.Dir = dir
	in, _ := cmd.StdinPipe() // Start fails too
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		return []string{"Codex cannot be asked whether it trusts the hook; put codex on the PATH"}
	}
	defer func() { _ = in.Close(); _ = cmd.Wait() }() // it exits at the end of its input
	defer context.AfterFunc(ctx, func() { _ = out.Close() })()
	fmt.Fprintf(in, `{"id":1,"method":"initialize","params":{"clientInfo":{"name":"deliberd","version":"1"}}}`+"\n"+`{"id":2,"method":"hooks/list","params":{"cwds":[%s]}}`+"\n", encode(dir, "", ""))
	for lines := json.NewDecoder(out); reply.ID != 2 && lines.Decode(&reply) == nil; {
	}
	for _, data := range reply.Result.Data {
		for _, hook := range data.Hooks {
			switch {
			case hook.EventName != "preToolUse" || Codex.hookOf(map[string]any{"command": hook.Command}) == nil:
			case hook.Enabled && (hook.TrustStatus == "trusted" || hook.TrustStatus == "managed"):
				return nil
			default:
				return []string{"Codex skips a new, changed or disabled hook; start codex, and trust both hooks of deliberd there (/hooks)"}
			}
		}
	}
	return []string{"Codex does not list the hook in " + path + "; see whether codex starts here without errors, update it, and remove `features.hooks = false` from its settings"}
}
