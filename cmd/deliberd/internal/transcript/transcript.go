// Package transcript reads the tool calls in the transcripts that Claude Code, Codex and Gemini CLI
// keep, and gives each the form in which the agent would have passed it to a hook.
package transcript

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Call is one recorded tool call.
type Call struct {
	ID      string // as the agent has named it
	Agent   clientconfig.Client
	Project string // where the agent was started
	Branch  string // that was checked out, if the agent records it with each call
	Payload agentcall.Payload

	scripted bool // it is read from the text of a script
}

// Transcript is the content of one file.
type Transcript struct {
	Calls []Call
	// Skipped counts the records that are damaged, and the calls whose directory or arguments are not recorded.
	Skipped int

	session, project, dir, branch string // as far as the records have told
	seen                          map[string]bool
	hasItems                      bool // Codex has recorded the calls that its scripts have made
	turn                          int  // the index of the current turn's first call
	unreadInScripts               int  // in this turn
}

// record has the fields of all three agents' records, which do not overlap.
type record struct {
	Type    string `json:"type"`
	Session string `json:"sessionId"`

	Dir     string          `json:"cwd"`       // Claude Code
	Branch  string          `json:"gitBranch"` // Claude Code
	Message json.RawMessage `json:"message"`   // Claude Code

	Payload json.RawMessage `json:"payload"` // Codex

	geminiMessage
	Messages []geminiMessage `json:"messages"` // Gemini CLI's older files, which are one record
}

// Read reads a transcript of any of the agents. project applies if the transcript names no directory.
func Read(r io.Reader, project string) (*Transcript, error) {
	t := &Transcript{dir: project, seen: map[string]bool{}}
	defer t.endTurn()
	in := bufio.NewReader(r)
	if start, _ := in.Peek(2); string(start) == "{\n" || string(start) == "{\r" { // one indented record
		text, err := io.ReadAll(io.LimitReader(in, input.MaxRecord))
		t.read(text)
		return t, err
	}
	for lines, first := input.NewLines(in, input.MaxRecord), true; ; first = false {
		switch line, err := lines.Next(); {
		case errors.Is(err, io.EOF):
			return t, nil
		case errors.Is(err, input.ErrTooLong) && !first: // a file that begins so is no transcript, and may never end
			t.Skipped++
		case err != nil:
			return t, err
		case len(bytes.TrimSpace(line)) > 0:
			t.read(line)
		}
	}
}

func (t *Transcript) read(text []byte) {
	var r record
	if decode(bytes.TrimPrefix(text, []byte("\ufeff")), &r) != nil {
		t.Skipped++
		return
	}
	t.session, t.branch = cmp.Or(t.session, r.Session), r.Branch
	t.enter(r.Dir)
	switch {
	case r.Type == "assistant":
		t.readClaude(r.Message)
	case r.Payload != nil:
		t.readCodex(r.Type, r.Payload)
	default:
		t.readGemini(append(r.Messages, r.geminiMessage))
	}
}

// decode keeps numbers as they are written, as a hook does. A field of another type than expected
// stays empty, because records of other kinds use the same names.
func decode(text []byte, v any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err := d.Decode(v)
	if _, otherType := errors.AsType[*json.UnmarshalTypeError](err); otherType {
		return nil
	}
	return err
}

// enter notes the agent's current directory. The first one is its project.
func (t *Transcript) enter(dir string) {
	if filepath.IsAbs(dir) {
		t.project, t.dir = cmp.Or(t.project, dir), dir
	}
}

// add records a call, unless an earlier record has described it.
func (t *Transcript) add(agent clientconfig.Client, id string, p agentcall.Payload) {
	if p.Tool != "" && !t.repeats(id) {
		t.record(Call{ID: id, Agent: agent, Payload: p})
	}
}

// repeats notes an id, and reports whether an earlier record had it.
func (t *Transcript) repeats(id string) bool {
	seen := id != "" && t.seen[id]
	t.seen[id] = true
	return seen
}

// record gives a call the current session and directories.
func (t *Transcript) record(c Call) {
	if t.dir == "" {
		t.Skipped++
		return
	}
	if c.Payload.Input == nil {
		c.Payload.Input = map[string]any{}
	}
	c.Project, c.Payload.Session, c.Payload.Dir = cmp.Or(t.project, t.dir), t.session, t.dir
	c.Branch = t.branch
	t.Calls = append(t.Calls, c)
}

func (t *Transcript) readClaude(text json.RawMessage) {
	var message struct {
		Content []struct {
			Type, ID, Name string
			Input          map[string]any
		}
	}
	_ = decode(text, &message) // a message of plain text has no calls
	for _, block := range message.Content {
		if block.Type == "tool_use" {
			t.add(clientconfig.ClaudeCode, block.ID, agentcall.Payload{Tool: block.Name, Input: block.Input})
		}
	}
}

type geminiMessage struct {
	ToolCalls []struct {
		ID, Name string
		Args     map[string]any
	} `json:"toolCalls"`
}

func (t *Transcript) readGemini(messages []geminiMessage) {
	for _, message := range messages {
		for _, call := range message.ToolCalls {
			p := agentcall.Payload{Tool: call.Name, Input: call.Args}
			if rest, isMCP := strings.CutPrefix(call.Name, "mcp_"); isMCP {
				p.MCP.Server, p.MCP.Tool, _ = strings.Cut(rest, "_")
			}
			t.add(clientconfig.Gemini, call.ID, p)
		}
	}
}
