package places

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"golang.org/x/text/unicode/norm"
)

// maxSlug is the length at which Claude Code cuts the name of a project's directory, and adds a hash.
const maxSlug = 200

var (
	// claudeOutput has what Claude Code's subagents store for a run, beside the run's transcript.
	claudeOutput = []string{"subagents", "workflows"}
	// geminiWork has what Gemini CLI keeps for a project or a run, beside its chats and logs.
	geminiWork = []string{"memory", "plans", "tasks", "tracker", "tool-outputs"}
)

func (p *Project) claudeHome() string { return p.fromEnvironment("CLAUDE_CONFIG_DIR", ".claude") }
func (p *Project) codexHome() string  { return p.fromEnvironment("CODEX_HOME", ".codex") }
func (p *Project) geminiHome() string {
	return filepath.Join(p.fromEnvironment("GEMINI_CLI_HOME", ""), ".gemini")
}

// fromEnvironment returns the directory that a variable names, or else one in the home directory.
func (p *Project) fromEnvironment(variable, usual string) string {
	if dir := os.Getenv(variable); filepath.IsAbs(dir) {
		return filepath.Clean(dir)
	}
	return filepath.Join(p.home(), usual)
}

// OfAgent reports whether a file is part of an agent's memory, plans or stored output. Settings,
// credentials and transcripts do not count, nor does the work of other projects' subagents.
func (p *Project) OfAgent(file string) bool {
	return p.ofClaude(file) || p.ofGemini(file) || isIn(file, p.codexHome(), "memories")
}

func isIn(file string, dir ...string) bool {
	_, inside := below(file, resolved(filepath.Join(dir...)))
	return inside
}

func (p *Project) ofClaude(file string) bool {
	home := p.claudeHome()
	if isIn(file, home, "plans") || isIn(file, home, "agent-memory") {
		return true
	}
	if names, _ := below(file, resolved(filepath.Join(home, "projects"))); len(names) > 1 {
		if names[1] == "memory" || len(names) > 2 && names[2] == "tool-results" {
			return true // the directory keeps its name when a project moves, so the name does not tell whose it is
		}
		return len(names) > 2 && slices.Contains(claudeOutput, names[2]) && p.hasSlug(names[0])
	}
	if names := p.Names(file); len(names) > 1 && names[0] == ".claude" && p.InRepository(file) {
		return names[1] == "agent-memory" || names[1] == "agent-memory-local"
	}
	// The output of background tasks, and the scratchpad.
	for _, dir := range append([]string{cmp.Or(os.Getenv("CLAUDE_CODE_TMPDIR"), "/tmp")}, p.tempRoots()...) {
		names, _ := below(file, filepath.Join(resolved(dir), fmt.Sprintf("claude-%d", os.Getuid())))
		if len(names) > 0 && p.hasSlug(names[0]) {
			return true
		}
	}
	return false
}

// hasSlug reports whether Claude Code gives this name to the project or to one of the repository's working trees.
func (p *Project) hasSlug(name string) bool {
	is := func(dir string) bool { return slug(dir) == name }
	return p.dir != "" && (is(p.dir) || slices.ContainsFunc(p.worktrees(), is))
}

func slug(dir string) string {
	var name strings.Builder
	var hash int32
	for _, unit := range utf16.Encode([]rune(norm.NFC.String(dir))) {
		hash = 31*hash + int32(unit)
		if 'a' <= unit && unit <= 'z' || 'A' <= unit && unit <= 'Z' || '0' <= unit && unit <= '9' {
			name.WriteByte(byte(unit))
		} else {
			name.WriteByte('-')
		}
	}
	if name.Len() <= maxSlug {
		return name.String()
	}
	return name.String()[:maxSlug] + "-" + strconv.FormatInt(max(int64(hash), -int64(hash)), 36)
}

func (p *Project) ofGemini(file string) bool {
	home := p.geminiHome()
	inSandbox := filepath.Join(filepath.Dir(home), ".cache", ".gemini") // on a Mac
	for _, dir := range []string{home, inSandbox} {
		dir = resolved(filepath.Join(dir, "tmp"))
		names, _ := below(file, dir)
		if len(names) < 2 {
			continue
		}
		ofRun := len(names) > 2 && names[1] != "chats" && slices.Contains(geminiWork, names[2])
		if slices.Contains(geminiWork, names[1]) || ofRun {
			owner := pointee(filepath.Join(dir, names[0], ".project_root"), "")
			return owner != "" && p.InRepository(owner)
		}
	}
	return false
}
