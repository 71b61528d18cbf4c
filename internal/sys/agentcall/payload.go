package agentcall

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/machine"
)

// CodeBadPayload refuses what a hook cannot read.
const CodeBadPayload = "bad_hook_input"

// A hook holds several copies of its input, and a value takes more memory than its text.
const (
	maxPayload = 8 << 20 // bytes
	maxValues  = 100_000
	maxCommand = 1 << 20 // bytes
)

// The editors that run the hooks in Claude Code's settings.
const (
	Cursor  = "cursor"
	VSCode  = "vscode"
	Copilot = "copilot"
)

// Payload is what an agent gives a hook on standard input.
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

	Transcript any `json:"transcript_path"`
	// Source and Reason say why a session starts or ends.
	Source any `json:"source"`
	Reason any `json:"reason"`
	// Editor is [Cursor], [VSCode] or [Copilot] if the payload has that program's shape.
	Editor string `json:"-"`

	root string // the editor's project
}

// StartsSession reports whether the payload tells of a new session, and has no call.
func (p Payload) StartsSession() bool {
	return p.Tool == "" && strings.EqualFold(p.Event, "SessionStart")
}

// EndsSession reports whether the payload tells of a session's end, and has no call.
func (p Payload) EndsSession() bool { return p.Tool == "" && strings.EqualFold(p.Event, "SessionEnd") }

// Run identifies the payload's session, as [Call.Run] does.
func (p Payload) Run(agent string) string {
	if p.Session == "" {
		return ""
	}
	return fmt.Sprintf("%.16x", canon.Hash([]byte(cmp.Or(p.Editor, agent)+" "+p.Session)))
}

// ReadPayload is [ParsePayload] for all of a stream.
func ReadPayload(r io.Reader) (Payload, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxPayload+1))
	if err == nil {
		_, err = io.Copy(io.Discard, r) // an agent may ignore the answer of a hook that closes its input early
	}
	if err != nil {
		return Payload{}, err
	}
	return ParsePayload(text)
}

// ParsePayload refuses with bad_hook_input.
func ParsePayload(text []byte) (Payload, error) {
	var sent sentPayload
	if err := decodeObject(text, &sent); err != nil {
		return Payload{}, err
	}
	p, err := sent.payload()
	if err == nil && !p.StartsSession() && !p.EndsSession() && (p.Tool == "" || !filepath.IsAbs(p.Dir)) {
		err = errShape()
	}
	return p, cmp.Or(err, p.checkCommand())
}

// checkCommand refuses a command whose words would take too much memory.
func (p Payload) checkCommand() error {
	if tool, _ := p.names(""); tool != Shell && !strings.HasPrefix(tool, MCP) {
		return nil
	}
	if len(strings.Join(commandsIn(p.Input, "command", "cmd", "script"), "")) > maxCommand {
		return machine.Refuse(CodeBadPayload, "write the long text to a file with an editing tool, and name that file",
			"the command is above the hook's limit of %d MiB", maxCommand>>20)
	}
	return nil
}

func errShape() error {
	return machine.Refuse(CodeBadPayload, "tell the user to run `deliberd hook status`",
		"the hook's input is not a JSON object with tool_name, an object in tool_input, and an absolute cwd")
}

func errTooLarge() error {
	return machine.Refuse(CodeBadPayload, "do the work in several smaller calls",
		"the call is above the hook's limit of %d MiB or %d JSON values", maxPayload>>20, maxValues)
}

func decodeObject(text []byte, into any) error {
	if len(text) > maxPayload || countValues(text) > maxValues {
		return errTooLarge()
	}
	text = bytes.TrimPrefix(text, []byte("\ufeff")) // Cursor may send a byte order mark
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if !json.Valid(text) || d.Decode(into) != nil {
		return errShape()
	}
	return nil
}

// countValues is about the number of values in some JSON.
func countValues(text []byte) (n int) {
	quoted := false
	for i := 0; i < len(text); i++ {
		switch b := text[i]; {
		case b == '\\':
			i++
		case b == '"':
			quoted = !quoted
		case !quoted && (b == ',' || b == '[' || b == '{'):
			n++
		}
	}
	return n
}

// sentPayload has the fields in which the editors differ from Claude Code.
type sentPayload struct {
	Payload
	AnyInput any `json:"tool_input"`

	CursorVersion any      `json:"cursor_version"`
	Roots         []string `json:"workspace_roots"`
	Conversation  string   `json:"conversation_id"`
	Server        string   `json:"mcp_server_name"`

	Timestamp    any    `json:"timestamp"`
	UseID        any    `json:"tool_use_id"`
	CamelEvent   string `json:"hookEventName"`
	CamelSession string `json:"sessionId"`
	CamelTool    string `json:"toolName"`
	CamelInput   any    `json:"toolArgs"`
}

// editor recognizes an editor by fields that the three agents do not send. Gemini CLI has a
// timestamp too, but its own name for the event of a call.
func (s sentPayload) editor() string {
	switch {
	case s.CursorVersion != nil, s.Roots != nil:
		return Cursor
	case s.CamelEvent != "":
		return VSCode
	case s.CamelTool != "":
		return Copilot
	case s.Timestamp == nil, s.Mode != "", s.Event != "PreToolUse" && s.Event != "PermissionRequest":
		return ""
	case s.UseID != nil:
		return VSCode
	}
	return Copilot
}

func (s sentPayload) payload() (p Payload, err error) {
	p = s.Payload
	p.Editor, p.Event, p.Tool = s.editor(), cmp.Or(p.Event, s.CamelEvent), cmp.Or(p.Tool, s.CamelTool)
	p.Session = cmp.Or(p.Session, s.Conversation, s.CamelSession)
	if len(s.Roots) > 0 && filepath.IsAbs(s.Roots[0]) {
		p.Dir = cmp.Or(p.Dir, s.Roots[0])
		inside := func(root string) bool { return filepath.IsAbs(root) && protect.Inside(p.Dir, root) }
		p.root = s.Roots[max(0, slices.IndexFunc(s.Roots, inside))]
	}
	if tool, isMCP := strings.CutPrefix(p.Tool, "MCP:"); isMCP && p.Editor == Cursor {
		p.MCP.Server, p.MCP.Tool = cmp.Or(s.Server, "unknown"), tool
	}
	if rest, isMCP := strings.CutPrefix(p.Tool, "mcp_"); isMCP && p.Editor == VSCode {
		p.MCP.Server, p.MCP.Tool, _ = strings.Cut(rest, "_")
	}
	input := s.AnyInput
	if input == nil {
		input = s.CamelInput
	}
	switch input := input.(type) {
	case nil:
	case map[string]any:
		p.Input = input
	case string: // an editor's arguments as JSON, or a patch
		if p.Editor == "" {
			err = errShape()
		} else if strings.HasPrefix(strings.TrimSpace(input), "{") {
			err = decodeObject([]byte(input), &p.Input)
		} else {
			p.Input = map[string]any{"input": input}
		}
	default:
		err = errShape()
	}
	if p.Input == nil {
		p.Input = map[string]any{}
	}
	return p, err
}

func (p Payload) text(name string) string {
	text, _ := p.Input[name].(string)
	return text
}
