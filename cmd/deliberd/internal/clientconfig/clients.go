package clientconfig

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/deliberd/deliberd/machine"
)

const codeNameTaken = "client_entry_taken"

// Client is a coding agent.
type Client string

// The clients whose settings are known.
const (
	ClaudeCode Client = "claude-code"
	Codex      Client = "codex"
	Gemini     Client = "gemini"
)

// Clients lists them all.
var Clients = []Client{ClaudeCode, Codex, Gemini}

// Paths are the user's settings files, by the client's own environment variables. The first lists the MCP servers.
func (c Client) Paths() ([]string, error) {
	switch c {
	case ClaudeCode:
		state, err := directory("CLAUDE_CONFIG_DIR", "")
		settings, _ := directory("CLAUDE_CONFIG_DIR", ".claude") // it fails alike
		return []string{filepath.Join(state, ".claude.json"), filepath.Join(settings, "settings.json")}, err
	case Codex:
		dir, err := directory("CODEX_HOME", ".codex")
		return []string{filepath.Join(dir, "config.toml")}, err
	}
	home, err := directory("GEMINI_CLI_HOME", "")
	return []string{filepath.Join(home, ".gemini", "settings.json")}, err
}

// directory is the one that a variable names, or else one in the home directory.
func directory(variable, inHome string) (string, error) {
	if dir := os.Getenv(variable); dir != "" {
		return filepath.Abs(dir)
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, inHome), err
}

// Open reads the files of [Client.Paths].
func (c Client) Open() (files []*File, _ error) {
	paths, err := c.Paths()
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		f, err := c.open(path)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

// open is [Open], but refuses the comments that only Gemini CLI allows in JSON.
func (c Client) open(path string) (*File, error) {
	f, err := Open(path)
	if err == nil && c != Gemini && f.format == (jsonFormat{}) && f.values != nil && !json.Valid([]byte(f.text)) {
		return nil, machine.Refuse(codeBadConfig, "remove the comments, and run the command again", "%s has comments, so %s does not load it", path, map[Client]string{ClaudeCode: "Claude Code", Codex: "Codex"}[c])
	}
	return f, err
}

// Server is a stdio MCP server that the client calls without asking its user.
type Server struct {
	Name    string // of letters, digits, _ and -
	Command string
	Args    []string
	Env     map[string]string
	Inherit []string      // variables that the server needs from the client's environment
	Timeout time.Duration // of a tool call
	// Replaces reports whether an entry with these arguments is an earlier form of this one.
	Replaces func(args []string) bool
}

// AddServer creates or updates a server's entry in the client's files, which it returns unsaved.
// Settings that the user has added to the entry stay. It refuses with client_entry_taken.
func (c Client) AddServer(s Server) ([]*File, error) {
	files, err := c.Open()
	if err != nil {
		return nil, err
	}
	f, servers := files[0], "mcpServers"
	if c == Codex {
		servers = "mcp_servers"
	}
	if err := cmp.Or(s.checkEntry(f.Get(servers, s.Name), f.Path), s.checkProjects(f)); err != nil {
		return nil, err
	}
	set := func(key string, value any) { f.Set(value, servers, s.Name, key) }
	setDefault := func(key string, value any) {
		if f.Get(servers, s.Name, key) == nil {
			set(key, value)
		}
	}
	set("command", s.Command)
	set("args", s.Args)
	switch c {
	case ClaudeCode:
		set("timeout", s.Timeout.Milliseconds())
		files[1].Add("mcp__"+s.Name, "permissions", "allow")
	case Codex:
		set("tool_timeout_sec", int64(s.Timeout/time.Second))
		set("default_tools_approval_mode", "approve")
		setDefault("required", true)          // otherwise the first turn may begin without the server's tools
		setDefault("startup_timeout_sec", 60) // npx may have to download the server
		for _, name := range s.Inherit {      // the others pass or expand variables unasked
			f.Add(name, servers, s.Name, "env_vars")
		}
	case Gemini:
		set("timeout", s.Timeout.Milliseconds())
		set("trust", true)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		f.Set(s.Env[name], servers, s.Name, "env", name)
	}
	return files, nil
}

// checkProjects looks at Claude Code's entries for single projects. One of the same name
// takes precedence there, and the allow rule would let its calls pass unasked.
func (s Server) checkProjects(f *File) error {
	projects, _ := f.Get("projects").(map[string]any)
	for _, dir := range slices.Sorted(maps.Keys(projects)) {
		if err := s.checkEntry(lookUp(projects[dir], "mcpServers", s.Name), fmt.Sprintf("the project %s in %s", dir, f.Path)); err != nil {
			return err
		}
	}
	return nil
}

func (s Server) checkEntry(entry any, where string) error {
	var args []string
	list, _ := lookUp(entry, "args").([]any)
	for _, arg := range list {
		args = append(args, fmt.Sprint(arg))
	}
	if entry == nil || s.Replaces(args) {
		return nil
	}
	return machine.Refuse(codeNameTaken, "remove that entry, which you must do anyway if it is the same server without a gate; or choose another name with --name",
		"%s already has another MCP server named %s", where, s.Name)
}
