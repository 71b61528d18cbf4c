package decidecmd

import (
	"encoding/json"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/machine"
)

// A row's title has a file relative to the project's root. That root is the requester's word, which an
// approval does not cover, so the titles here do without it.

// signedTitle is the title of a coding agent's call with these arguments, which has a file's whole path.
func signedTitle(call *machine.ToolCall, arguments json.RawMessage) string {
	return toolcall.Call{Tool: call.Tool, Arguments: arguments}.Headline(&machine.Held{Agent: call.Agent})
}

// statedChange is the change among these arguments of a call, which may be nil.
func statedChange(call *machine.ToolCall, arguments json.RawMessage) *toolcall.Change {
	if call == nil {
		return nil
	}
	return toolcall.Call{Tool: call.Tool, Arguments: arguments}.Change(&machine.Held{Agent: call.Agent})
}

// placedTitle is the title of a row that is shown without its arguments. It always ends with a command's
// directory, so a command that imitates one is followed by the real one.
func placedTitle(call *machine.ToolCall) string {
	if call.Arguments != nil {
		title := signedTitle(call, call.Arguments)
		if change := statedChange(call, call.Arguments).Summary(); change != "" {
			title += " (says it " + change + ")"
		}
		var directory string
		var fields map[string]json.RawMessage // a struct would also take "DIRECTORY"
		if call.Tool == "shell" && json.Unmarshal(call.Arguments, &fields) == nil && json.Unmarshal(fields["directory"], &directory) == nil {
			return title + " (in " + toolcall.Name(directory) + ")"
		}
		return title
	}
	title := toolcall.Escape(call.Title) // the arguments are too large for a row
	switch {
	case call.Tool == "shell":
		return title + " (--show has the directory)"
	case call.Held != nil && call.Held.Root != "":
		return title + " (in " + toolcall.Name(call.Held.Root) + ")"
	}
	return title
}
