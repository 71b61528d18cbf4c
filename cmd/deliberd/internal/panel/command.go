package panel

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/machine"
)

// seatedVariable is set for a command that has a seat. A coding agent may have the panel as a
// tool, and would otherwise start itself without end.
const seatedVariable = "DELIBERD_PANEL_SEAT"

// command is a line of the shell that takes a model's place. It runs once for each reply, with
// the whole conversation on standard input.
type command string

// ChatAs implements [speaker]. A command gets no schema: the prompt has the reply's form.
func (c command) ChatAs(ctx context.Context, conversation []llm.Message, _ json.RawMessage) (llm.Reply, error) {
	var prompt strings.Builder
	for _, m := range conversation {
		if m.Role == llm.Assistant("").Role {
			prompt.WriteString("Your earlier reply:\n")
		}
		prompt.WriteString(m.Content + "\n\n")
	}
	out, stderr, err := agent.Shell{Line: string(c), Env: []string{seatedVariable + "=1"}, MaxOutput: 4 << 20}.Run(ctx, strings.NewReader(prompt.String()))
	text := strings.ToValidUTF8(string(out), "\ufffd")
	if r, ok := machine.IsRefusal(err); ok && r.Code == agent.CodeCommandFailed {
		said := cmp.Or(stderr, text)
		return llm.Reply{}, machine.Refuse(r.Code, "run it by hand: it must read a prompt on standard input, print its reply and exit with 0", "%s: %s", r.Message, strings.ToValidUTF8(said[max(0, len(said)-240):], ""))
	}
	if err != nil {
		return llm.Reply{}, err
	}
	return unwrapped(text)
}

// unwrapped takes the reply out of the JSON output of Claude Code ("result") or Gemini CLI ("response").
func unwrapped(output string) (llm.Reply, error) {
	f := fieldsOf(json.RawMessage(output))
	var text string
	if f["answer"] != nil || f["reasons"] != nil || json.Unmarshal(f["result"], &text) != nil && json.Unmarshal(f["response"], &text) != nil {
		return llm.Reply{Text: output}, nil
	}
	if string(f["is_error"]) == "true" {
		return llm.Reply{}, machine.Refuse(agent.CodeCommandFailed, "run it by hand to see why", "the command reports an error: %s", text)
	}
	return llm.Reply{Text: text}, nil
}

// Queues implements [speaker].
func (command) Queues(context.Context) bool { return false }

// Redact implements [speaker]. The panel does not know a command's keys.
func (command) Redact(text string) string { return text }

// name is the program that the line starts.
func (c command) name() string {
	for word := range strings.FieldsSeq(string(c)) {
		if !strings.Contains(word, "=") {
			return fmt.Sprintf("%.40s", unsafeInID.ReplaceAllString(filepath.Base(strings.Trim(word, `"'`)), "_"))
		}
	}
	return "command"
}

// place stands for the endpoint in an agent ID. The line itself may hold a secret.
func (c command) place() string {
	sum := sha256.Sum256([]byte(c))
	return fmt.Sprintf("command://command/%x", sum[:4])
}
