package agentcall

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/machine"
)

// CodeBadPayload refuses what a hook cannot read.
const CodeBadPayload = "bad_hook_input"

// Payload is what Claude Code, Codex and Gemini CLI give a hook on standard input.
type Payload struct {
	Event   string         `json:"hook_event_name"`
	Session string         `json:"session_id"`
	Dir     string         `json:"cwd"`
	Mode    string         `json:"permission_mode"`
	Tool    string         `json:"tool_name"`
	Input   map[string]any `json:"tool_input"`
	Remote  bool           `json:"tool_target_is_remote"`
	MCP     struct {
		Server string `json:"server_name"`
		Tool   string `json:"tool_name"`
	} `json:"mcp_context"`
}

// ParsePayload refuses with bad_hook_input.
func ParsePayload(text []byte) (p Payload, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if !json.Valid(text) || d.Decode(&p) != nil || p.Tool == "" || !filepath.IsAbs(p.Dir) {
		err = machine.Refuse(CodeBadPayload, "tell the user to run `deliberd hook status`", "the hook's input is not a JSON object with tool_name, an object in tool_input, and an absolute cwd")
	}
	if p.Input == nil {
		p.Input = map[string]any{}
	}
	return p, err
}

// kinds maps the agents' tools. A name means the same in each agent that has it.
var kinds = map[string]string{
	"Bash": Shell, "run_shell_command": Shell,
	"Read": Read, "Glob": Read, "Grep": Read, "LS": Read, "view_image": Read,
	"read_file": Read, "read_many_files": Read, "list_directory": Read, "glob": Read, "grep_search": Read, "search_file_content": Read,
	"Edit": Edit, "MultiEdit": Edit, "Write": Edit, "NotebookEdit": Edit, "apply_patch": Edit, "replace": Edit, "write_file": Edit,
	"WebFetch": Fetch, "WebSearch": Fetch, "web_fetch": Fetch, "google_web_search": Fetch,
}

// Call reads the payload's call. The arguments of a common kind get the field agent, and the
// fields directory, paths or hosts, which are the same for all agents.
func (p Payload) Call(agent, project string) Call {
	c := Call{Tool: kinds[p.Tool], Arguments: p.Input, Project: ProjectAt(cmp.Or(project, p.Dir))}
	if p.Session != "" {
		c.Run = fmt.Sprintf("%.16x", canon.Hash([]byte(agent+" "+p.Session)))
	}
	switch rest, isMCP := strings.CutPrefix(p.Tool, "mcp__"); {
	case p.MCP.Server != "":
		c.Tool = MCP + p.MCP.Server + ":" + p.MCP.Tool
	case isMCP:
		c.Tool = MCP + strings.Replace(rest, "__", ":", 1)
	case c.Tool == "" && p.text("isolation") != "": // a subagent whose calls may not reach the hook
		c.Tool = Agent + p.Tool + ":" + p.text("isolation")
	case c.Tool == "":
		c.Tool = Agent + p.Tool
	default:
		c.Parts, c.Arguments = p.parts(c.Tool)
		c.Arguments["agent"] = agent
	}
	if strings.Contains(c.Tool, ":") {
		text, _ := json.Marshal(p.Input) // it was read as JSON
		c.Parts = []Part{OfArguments(text)}
		c.Parts[0].Opaque = p.Input["command"] != nil && strings.HasPrefix(c.Tool, Agent) // another shell, such as PowerShell
	}
	if len(c.Parts) == 0 || p.Remote {
		c.Parts = append(c.Parts, Part{Opaque: true})
	}
	c.unsandboxed = p.Input["dangerouslyDisableSandbox"] == true
	c.describe()
	return c
}

func (p Payload) text(name string) string {
	text, _ := p.Input[name].(string)
	return text
}

func (p Payload) parts(kind string) (parts []Part, arguments map[string]any) {
	arguments = maps.Clone(p.Input)
	dir := p.Dir
	if named := cmp.Or(p.text("dir_path"), p.text("workdir")); named != "" {
		found := protect.Resolve(dir, named)
		if dir = found[0]; len(found) > 1 {
			parts = append(parts, Part{Paths: found, Opaque: true})
		}
	}
	var files []string
	switch {
	case kind == Shell:
		arguments["directory"] = dir
		return append(parts, shellParts(p.text("command"), dir)...), arguments
	case kind == Fetch:
		part := fetchPart(cmp.Or(p.text("url"), p.text("prompt")), p.text("query") != "")
		arguments["hosts"] = append([]string{}, part.Words...)
		return []Part{part}, arguments
	case p.Tool == "apply_patch":
		files, arguments["patch"] = patchFiles(p.text("command")), p.text("command")
		delete(arguments, "command")
	default:
		files = p.files(kind)
	}
	paths := []string{}
	for _, file := range files {
		part := Part{Paths: protect.Resolve(dir, file), Opaque: strings.ContainsFunc(file, unicode.IsControl) || p.searchesFor(dir, file)}
		if rest, marked := strings.CutPrefix(file, "@"); marked { // Gemini CLI may drop the mark
			part.Paths = append(part.Paths, protect.Resolve(dir, strings.TrimLeft(rest, `/\`))...)
		}
		part.Opaque = part.Opaque || file != p.text("file_path") && kind == Read && leavingGlob.MatchString(file)
		parts, paths = append(parts, part), append(paths, part.Paths...)
	}
	arguments["paths"] = slices.Compact(slices.Sorted(slices.Values(paths)))
	return parts, arguments
}

// searchesFor reports whether Gemini CLI would edit another file of that name, because this one is missing.
func (p Payload) searchesFor(dir, file string) bool {
	if p.Tool != "replace" || p.text("old_string") == "" || filepath.IsAbs(file) {
		return false
	}
	_, err := os.Stat(filepath.Join(dir, file))
	return err != nil
}

// leavingGlob matches a pattern that can lead elsewhere than its text does as a path.
var leavingGlob = lazyregexp.New(`[{(].*\.\.|[{,(|]\s*[/~]|[*?].*\.\.`)

// files lists the paths and globs among the arguments. A search that names none reads its directory.
func (p Payload) files(kind string) (files []string) {
	names := []string{"file_path", "notebook_path", "absolute_path", "path", "paths", "include", "include_pattern", "glob"}
	if strings.EqualFold(p.Tool, "glob") {
		names = append(names, "pattern")
	}
	for _, name := range names {
		files = append(files, textsOf(p.Input[name])...)
	}
	if len(files) == 0 && kind == Read {
		return []string{"."}
	}
	return files
}

var patchHeader = lazyregexp.New(`^\*\*\* (?:(?:Add File|Update File|Delete File|Move to):(.+)|Begin Patch|End Patch|End of File)$`)

// patchFiles lists the files of a patch in Codex's format, or none if it has an unknown header.
func patchFiles(patch string) (files []string) {
	for line := range strings.Lines(patch) {
		line = strings.TrimSpace(line)
		if m := patchHeader.FindStringSubmatch(line); m == nil && strings.HasPrefix(line, "*** ") {
			return nil
		} else if m != nil && m[1] != "" {
			files = append(files, strings.TrimSpace(m[1]))
		}
	}
	return files
}

// fetchPart has the hosts of the URLs in a text as its words. A search has the word "(search)".
func fetchPart(text string, search bool) (p Part) {
	for word := range strings.FieldsSeq(text) {
		if u, err := url.Parse(word); err == nil && u.Host != "" && u.User == nil && strings.HasPrefix(u.Scheme, "http") && !strings.Contains(word, `\`) {
			p.Words = append(p.Words, strings.ToLower(u.Host))
		} else if strings.Contains(word, "://") {
			p.Opaque = true
		}
	}
	if search {
		p.Words = append(p.Words, "(search)")
	}
	p.Words, p.Opaque = slices.Compact(slices.Sorted(slices.Values(p.Words))), p.Opaque || len(p.Words) == 0
	return p
}
