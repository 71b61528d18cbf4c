package agentcall

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// Alias returns the call's name by the agent's own word, such as agent:Monitor, if its Tool is another one.
// It is empty for the tools that no policy can have named so, such as Bash.
func Alias(c Call) string { return c.alias }

// Unfamiliar reports whether the call's arguments may name files that its parts do not have.
func Unfamiliar(c Call) bool { return c.unfamiliar || strings.Contains(c.Tool, ":") }

// Line divides the call of an MCP tool that takes a command into the tool's own part, and the
// command as a call of [Shell]. In c, the parts of that line follow the own part, marked as wrapped.
func Line(c Call) (own, line Call, found bool) {
	if c.line == nil {
		return c, Call{}, false
	}
	own, line = c, *c.line
	own.Parts, own.line = c.Parts[:len(c.Parts)-len(line.Parts)], nil
	return own, line, true
}

// kindOf maps the tools that have no alias. A name means the same in each agent that has it.
func kindOf(tool string) string {
	switch tool {
	case "Bash", "run_shell_command":
		return Shell
	case "Read", "Glob", "Grep", "LS", "view_image",
		"read_file", "read_many_files", "list_directory", "glob", "grep_search", "search_file_content":
		return Read
	case "Edit", "MultiEdit", "Write", "NotebookEdit", "apply_patch", "replace", "write_file":
		return Edit
	case "WebFetch", "WebSearch", "web_fetch", "google_web_search":
		return Fetch
	}
	return ""
}

// editorKindOf maps the further tools of Cursor, VS Code and Copilot CLI.
func editorKindOf(tool string) string {
	switch tool {
	case "list_dir", "file_search", "semantic_search", "view", "grep", "rg", "List":
		return Read
	case "create_file", "create_directory", "insert_edit_into_file", "replace_string_in_file", "editFiles",
		"multi_replace_string_in_file", "edit_notebook_file", "create", "edit", "str_replace_editor", "Delete":
		return Edit
	case "fetch_webpage", "web_search":
		return Fetch
	}
	return ""
}

func isSearch(tool string) bool {
	return slices.Contains([]string{
		"Glob", "Grep", "glob", "grep", "rg", "grep_search", "search_file_content", "file_search", "semantic_search",
	}, tool)
}

// withoutNamespace drops what Codex puts before the names of some of its own tools, without a separator.
func withoutNamespace(tool string) string {
	for _, namespace := range []string{"collaboration", "multi_agent_v1", "multi_agent_v2", "clock"} {
		if name, found := strings.CutPrefix(tool, namespace); found && name != "" {
			return name
		}
	}
	return tool
}

// names returns the call's Tool and its [Alias].
func (p Payload) names(agent string) (tool, alias string) {
	own := Agent + p.Tool
	switch rest, isMCP := strings.CutPrefix(p.Tool, "mcp__"); {
	case p.MCP.Server != "" && p.Editor != "":
		return MCP + p.MCP.Server + ":" + p.MCP.Tool, own
	case p.MCP.Server != "":
		return MCP + p.MCP.Server + ":" + p.MCP.Tool, ""
	case isMCP:
		return MCP + strings.Replace(rest, "__", ":", 1), ""
	case kindOf(p.Tool) != "":
		return kindOf(p.Tool), ""
	case p.text("isolation") != "": // a subagent whose calls may not reach the hook
		return own + ":" + p.text("isolation"), ""
	case p.Editor != "" && editorKindOf(p.Tool) != "":
		return editorKindOf(p.Tool), own
	case len(commandsIn(p.Input, "command", "cmd")) > 0:
		return Shell, own
	case agent == "codex" && withoutNamespace(p.Tool) != p.Tool:
		return Agent + withoutNamespace(p.Tool), own
	}
	return own, ""
}

// Call reads the payload's call. The arguments of a common kind get the field agent, and the
// fields directory, paths or hosts, which are the same for all agents.
func (p Payload) Call(agent, project string) Call {
	if p.Editor != "" {
		agent, project = p.Editor, p.root
	}
	c := Call{Arguments: p.Input, Project: ProjectAt(cmp.Or(project, p.Dir)), Run: p.Run(agent), agent: agent}
	c.transcript, _ = p.Transcript.(string)
	c.Tool, c.alias = p.names(agent)
	if !strings.Contains(c.Tool, ":") {
		c.Arguments = map[string]any{}
		maps.Copy(c.Arguments, p.Input)
		c.Arguments["agent"] = agent
	}
	switch c.Tool {
	case Shell:
		p.readShell(&c)
	case Read, Edit:
		p.readFiles(&c)
	case Fetch:
		p.readFetch(&c)
	default:
		text, _ := json.Marshal(p.Input) // it was read as JSON
		c.Parts = []Part{OfArguments(text)}
		c.Parts[0].Opaque = p.Input["command"] != nil && strings.HasPrefix(c.Tool, Agent)
	}
	if p.Remote {
		c.Parts = append(c.Parts, Part{Opaque: true})
	}
	c.unsandboxed = p.leavesSandbox(c.Tool)
	c.reading = p.reading()
	c.describe()
	p.addLine(&c, agent)
	c.readAgain = func() Call { return p.Call(agent, project) }
	return c
}

// leavesSandbox reports whether the arguments ask for more than the agent's sandbox allows.
func (p Payload) leavesSandbox(kind string) bool {
	names := []string{"dangerouslyDisableSandbox"}
	if kind == Shell {
		names = append(names,
			"allowed_domains",                                   // Claude Code
			"sandbox_permissions", "with_escalated_permissions", // Codex
			"additional_permissions",                             // Codex and Gemini CLI
			"requestUnsandboxedExecution", "requestAllowNetwork", // VS Code
			"required_permissions", // Cursor
		)
	}
	return p.Tool == "request_permissions" || slices.ContainsFunc(names, func(name string) bool {
		switch value := p.Input[name].(type) {
		case nil:
			return false
		case []any:
			return len(value) > 0
		case map[string]any:
			return len(value) > 0
		default:
			return !slices.Contains([]any{false, "false", "", "use_default"}, value)
		}
	})
}

// directory is where the call runs: the first of these arguments that it has, or else the agent's
// directory. If an argument can be read in several ways, c gets an opaque part.
func (p Payload) directory(c *Call, names ...string) string {
	for _, name := range append([]string{"dir_path", "workdir"}, names...) {
		if p.text(name) == "" {
			continue
		}
		found := protect.Resolve(p.Dir, p.text(name))
		if len(found) > 1 {
			c.Parts = append(c.Parts, Part{Paths: found, Opaque: true})
		}
		return found[0]
	}
	return p.Dir
}
