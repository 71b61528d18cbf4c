package toolcall

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"strings"
)

// Lengths in characters.
const (
	placeLength = 60
	agentLength = 30
)

// AgentsServer is the server of the hook's starting policies. A policy names the server, whereas behind
// a gate a model chooses the arguments, and could compose a title from some that the tool ignores.
const AgentsServer = "coding-agents"

// Title is one escaped line that says what a coding agent's call does, where, and who makes it, such as
// "git push · ~kim/shop · claude-code". It is empty for any other call. web/src/ui/calltitle.ts agrees with it.
func (c Call) Title() string {
	if c.Server != AgentsServer {
		return ""
	}
	var arguments map[string]any
	_ = json.Unmarshal(c.Arguments, &arguments) // anything but an object has none
	what, place := c.subject(arguments)
	agent := shownText(arguments["agent"])
	if what == "" || agent == "" {
		return ""
	}
	parts := []string{Cut(what, partLength)}
	if place != "" {
		parts = append(parts, Cut(belowHome(place), placeLength))
	}
	return Escape(strings.Join(append(parts, Cut(agent, agentLength)), " · "))
}

// subject is the command, the file or the host of a call, and its directory if it has one.
func (c Call) subject(arguments map[string]any) (what, place string) {
	switch c.Tool {
	case "shell":
		command := strings.Trim(shownText(arguments["command"]), " \t\r\n")
		return strings.ReplaceAll(command, "\n", " ↵ "), shownText(arguments["directory"])
	case "read", "edit":
		if file, more := firstOf(arguments["paths"]); file != "" {
			dir, name := path.Split(strings.ReplaceAll(file, `\`, "/"))
			verb := map[string]string{"read": "Read ", "edit": "Edit "}[c.Tool]
			return verb + cmp.Or(name, "/") + more, cmp.Or(strings.TrimSuffix(dir, "/"), dir)
		}
	case "fetch":
		if host, more := firstOf(arguments["hosts"]); host != "" {
			return "Fetch " + host + more, ""
		}
	}
	return "", ""
}

// shownText is empty for a value that is no string, or is hidden.
func shownText(value any) string {
	if text, _ := value.(string); !strings.HasPrefix(text, HiddenPrefix) {
		return text
	}
	return ""
}

// firstOf returns the first text of a list, and words for the rest.
func firstOf(value any) (first, more string) {
	list, _ := value.([]any)
	if len(list) == 0 {
		return "", ""
	}
	if len(list) > 1 {
		more = fmt.Sprintf(" and %d more", len(list)-1)
	}
	return shownText(list[0]), more
}

// belowHome writes /home/kim/shop as ~kim/shop.
func belowHome(dir string) string {
	for _, homes := range []string{"/home/", "/Users/"} {
		if rest, ok := strings.CutPrefix(dir, homes); ok {
			return "~" + rest
		}
	}
	return dir
}
