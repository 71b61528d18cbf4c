package agentcall

import (
	"path/filepath"
	"slices"
	"strings"
)

// runsPOSIX reports whether a tool is known to do nothing but give its command to a shell like bash.
func (p Payload) runsPOSIX() bool {
	if shell := p.text("shell"); shell != "" && !slices.Contains([]string{"sh", "bash", "zsh"}, filepath.Base(shell)) {
		return false
	}
	return slices.Contains([]string{
		"Bash", "Monitor", "run_shell_command", "exec_command", "shell", "shell_command", "local_shell",
		"Shell", "run_in_terminal", "runTerminalCommand", "bash",
	}, p.Tool)
}

// commandsIn reads arguments that are a shell line or a list of words, with the list args after them.
func commandsIn(arguments map[string]any, names ...string) (lines []string) {
	for _, name := range names {
		line, isText := arguments[name].(string)
		if !isText {
			line = Quote(textsOf(arguments[name])...)
		}
		if _, isList := arguments["args"].([]any); isList && line != "" {
			line += " " + Quote(textsOf(arguments["args"])...)
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	if task, isTask := arguments["task"].(map[string]any); isTask { // VS Code's create_and_run_task
		lines = append(lines, commandsIn(task, names...)...)
	}
	return lines
}

// readShell adds the parts of a tool that takes a command.
func (p Payload) readShell(c *Call) {
	var dirNames []string
	if p.Editor == Cursor || !p.runsPOSIX() {
		dirNames = []string{"working_directory", "cwd"}
	}
	dir, lines := p.directory(c, dirNames...), commandsIn(p.Input, "command", "cmd")
	c.Arguments["directory"] = dir
	if len(lines) > 0 {
		c.Arguments["command"] = strings.Join(lines, "\n")
	}
	if c.alias != "" {
		c.Arguments["tool"] = p.Tool
	}
	powerShell := strings.EqualFold(p.Tool, "PowerShell")
	for _, line := range lines {
		if powerShell {
			line = plainCommands(line)
		}
		c.Parts = append(c.Parts, shellParts(line, dir)...)
	}
	if c.unfamiliar = !p.runsPOSIX() || len(lines) == 0; c.unfamiliar {
		for i := range c.Parts { // they are guesses, which no rule may allow
			c.Parts[i].Opaque, c.Parts[i].about.onlyScratch, c.Parts[i].about.Literal = true, false, false
		}
	}
	if len(c.Parts) == 0 {
		c.Parts = []Part{{Opaque: true}}
	}
}

// plainCommands writes the words of a line of PowerShell as commands of a POSIX shell.
func plainCommands(line string) string {
	var commands []string
	line = strings.NewReplacer("`\r\n", " ", "`\n", " ", "`", "", `"`, "", "'", "", `\`, "/").Replace(line)
	for command := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(";|&\n(){}", r) }) {
		words := strings.Fields(command)
		if len(words) > 2 && words[1] == "=" { // $result = command
			words = words[2:]
		}
		if len(words) > 0 {
			words[0] = strings.TrimSuffix(strings.ToLower(words[0]), ".exe")
			commands = append(commands, `""`+Quote(words...)) // so that its first word is no keyword
		}
	}
	return strings.Join(commands, "\n")
}

// linesFor returns the commands that an MCP tool takes, or that an agent types into a running shell.
func (p Payload) linesFor(tool string) (lines []string) {
	if strings.HasPrefix(tool, MCP) {
		lines = append(commandsIn(p.Input, "command", "cmd", "script"), textsOf(p.Input["commands"])...)
		items, _ := p.Input["commands"].([]any)
		for _, item := range items {
			fields, _ := item.(map[string]any)
			lines = append(lines, commandsIn(fields, "command", "cmd")...)
		}
	}
	if strings.HasSuffix(tool, ":write_stdin") {
		lines = append(lines, strings.ReplaceAll(p.text("chars"), "\r", "\n"))
	}
	return slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" })
}

// addLine adds the parts of the commands that another tool than a shell takes, if it takes any.
func (p Payload) addLine(c *Call, agent string) {
	lines := p.linesFor(c.Tool)
	if len(lines) == 0 {
		return
	}
	line := Call{Tool: Shell, Project: c.Project}
	dir := p.directory(&line, "working_directory", "cwd", "directory")
	line.Arguments = map[string]any{"command": strings.Join(lines, "\n"), "directory": dir, "agent": agent}
	for i, text := range lines {
		if len(line.Parts) >= maxParts {
			line.Parts = append(line.Parts, unparsed(strings.Join(lines[i:], "\n")))
			break
		}
		line.Parts = append(line.Parts, shellParts(text, dir)...)
	}
	line.describe()
	c.attach(line)
}

func (c *Call) attach(line Call) {
	for _, part := range line.Parts {
		part.about.Wrapped = true
		c.Parts = append(c.Parts, part)
	}
	c.line = &line
}
