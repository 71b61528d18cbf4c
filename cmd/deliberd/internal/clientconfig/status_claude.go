package clientconfig

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/tailscale/hujson"

	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// managed is where administrators put Claude Code's settings.
type managed struct {
	dir      string
	profiles []string // a Mac's property lists
	plutil   string   // converts them
	registry bool     // of Windows, which Claude Code reads from WSL
}

func managedOfClaude() managed {
	m := managed{dir: systemDirectory("claude-code", "ClaudeCode"), plutil: "/usr/bin/plutil"}
	if runtime.GOOS == "darwin" {
		const preferences, profile = "/Library/Managed Preferences", "com.anthropic.claudecode.plist"
		m.profiles = []string{filepath.Join(preferences, profile)}
		if me, err := user.Current(); err == nil {
			m.profiles = append(m.profiles, filepath.Join(preferences, me.Username, profile))
		}
	}
	m.registry = runtime.GOOS == "windows" || os.Getenv("WSL_DISTRO_NAME") != ""
	return m
}

// checkClaude reads all files that Claude Code would, without their order of precedence.
func (s *Status) checkClaude(ctx context.Context, dir string, m managed) {
	paths, _ := ClaudeCode.Paths() // the hook has been found there
	state, settings := paths[0], paths[1]
	remote := cmp.Or(os.Getenv("CLAUDE_CODE_REMOTE_SETTINGS_PATH"), filepath.Join(filepath.Dir(settings), "remote-settings.json"))
	policies := slices.Concat(s.readManaged(m.dir), s.readProfiles(ctx, m), s.read(remote))
	if other := os.Getenv("CLAUDE_CODE_MANAGED_SETTINGS_PATH"); other != "" {
		policies = append(policies, s.readManaged(other)...)
	}

	own := []string{settings, filepath.Join(dir, ".claude", "settings.json")}
	project := places.Of(protect.Resolve("", dir)[0])
	for _, root := range []string{dir, project.Root(), project.MainRoot()} {
		if root != "" {
			own = append(own, filepath.Join(root, ".claude", "settings.local.json"))
		}
	}
	files := append(s.read(own...), policies...)

	isManaged := slices.ContainsFunc(policies, func(f *File) bool {
		intact, _ := ClaudeCode.intact(f, hookEvents[ClaudeCode][0], s.Hook)
		return intact
	})
	if isManaged {
		s.offBy(policies, "disableAllHooks", is(true))
	} else {
		s.offBy(files, "disableAllHooks", is(true))
		s.offBy(policies, "allowManagedHooksOnly", is(true))
		s.offBy(policies, "strictPluginOnlyCustomization", has("hooks"))
	}
	files = append(files, s.read(state)...)
	for _, name := range []string{"CLAUDE_CODE_SIMPLE", "CLAUDE_CODE_SAFE_MODE", "CLAUDE_CODE_RESTRICTED"} {
		if s.offBy(files, "env."+name, isSet); isSet(os.Getenv(name)) {
			s.skip("the variable %s turns it off; unset it", name)
		}
	}

	s.Unchecked = append(s.Unchecked,
		"the flags and variables that claude is started with, such as --bare and --settings",
		"your organization's server, beyond its last copy in "+remote)
	if m.registry {
		s.Unchecked = append(s.Unchecked, "the managed settings of Windows")
	}
	for _, f := range policies {
		if f.Get("policyHelper") != nil || f.Get("policyHelpers") != nil {
			s.Unchecked = append(s.Unchecked, "the policy helper that "+f.Path+" names")
		}
	}
}

func isSet(value any) bool {
	return value != nil && !slices.Contains([]string{"", "0", "false"}, fmt.Sprint(value))
}

// readManaged reads the managed settings in a directory, with their drop-in files.
func (s *Status) readManaged(dir string) []*File {
	paths, dropIns := []string{filepath.Join(dir, "managed-settings.json")}, filepath.Join(dir, "managed-settings.d")
	entries, err := os.ReadDir(dropIns)
	if err != nil && !os.IsNotExist(err) {
		s.Unchecked = append(s.Unchecked, dropIns+", which cannot be read")
	}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".json" && entry.Name()[0] != '.' {
			paths = append(paths, filepath.Join(dropIns, entry.Name()))
		}
	}
	return s.read(paths...)
}

func (s *Status) readProfiles(ctx context.Context, m managed) (files []*File) {
	for _, path := range m.profiles {
		if _, err := os.Stat(path); os.IsNotExist(err) {
			continue
		}
		text, failed := exec.CommandContext(ctx, m.plutil, "-convert", "json", "-o", "-", "--", path).Output()
		if f, err := parse(path, string(text)); failed != nil || err != nil {
			s.Unchecked = append(s.Unchecked, path+", which cannot be read")
		} else {
			files = append(files, f)
		}
	}
	return files
}

// usesClaudeHooks reads VS Code's settings, which unlike an agent's may have a comma after a last item.
func usesClaudeHooks(text []byte) bool {
	var settings map[string]any
	text, err := hujson.Standardize(append(text, '\n'))
	return err == nil && json.Unmarshal(text, &settings) == nil && settings["chat.useClaudeHooks"] == true
}

// checkEditors names the editors on this machine that can load the hook from Claude Code's settings.
func (s *Status) checkEditors(dir string) {
	home, _ := os.UserHomeDir()     // without it, nothing is found
	config, _ := os.UserConfigDir() // likewise
	exists := func(path string) bool { _, err := os.Stat(path); return filepath.IsAbs(path) && err == nil }
	if exists(filepath.Join(home, ".cursor")) {
		s.Notes = append(s.Notes, "Cursor runs this hook too while its import of third-party settings is on")
		s.Unchecked = append(s.Unchecked, "Cursor's settings")
	}
	for _, path := range []string{
		filepath.Join(dir, ".vscode", "settings.json"),
		filepath.Join(config, "Code", "User", "settings.json"),
		filepath.Join(config, "Code - Insiders", "User", "settings.json"),
		filepath.Join(home, ".vscode-server", "data", "Machine", "settings.json"),
	} {
		if text, _ := os.ReadFile(path); usesClaudeHooks(text) { // there may be none
			s.Notes = append(s.Notes, "VS Code runs this hook too, because of chat.useClaudeHooks in "+path)
		}
	}
	if exists(filepath.Join(home, ".copilot")) {
		s.Notes = append(s.Notes, "Copilot CLI runs this hook only where it is in a project's .claude/settings.json")
	}
}
