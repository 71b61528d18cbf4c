package panel

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"unicode"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/agent"
	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/httpout"
	"github.com/deliberd/deliberd/machine"
)

// seatedVariable is set for a command that has a seat. A coding agent may have the panel as a
// tool, and would otherwise start itself without end.
const seatedVariable = "DELIBERD_PANEL_SEAT"

// emptyVariable names an empty directory for one run of a command. A coding agent that starts there
// reads no instructions or hooks from the project that it is to judge.
const emptyVariable = "DELIBERD_EMPTY_DIR"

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
	empty, err := os.MkdirTemp("", "deliberd-seat-")
	if err != nil {
		return llm.Reply{}, err
	}
	defer os.RemoveAll(empty)
	out, stderr, err := agent.Shell{Line: string(c), Env: []string{seatedVariable + "=1", emptyVariable + "=" + empty}, MaxOutput: 4 << 20}.Run(ctx, strings.NewReader(prompt.String()))
	text := strings.ToValidUTF8(string(out), "\ufffd")
	if r, ok := machine.IsRefusal(err); ok && r.Code == agent.CodeCommandFailed {
		said := lastWords(cmp.Or(stderr, text), 240)
		return llm.Reply{}, machine.Refuse(r.Code, "run it by hand: it must read a prompt on standard input, print its reply and exit with 0", "%s: %s", r.Message, said)
	}
	if err != nil {
		return llm.Reply{}, err
	}
	return unwrapped(text)
}

// lastWords is the end of a text, in whole words: a part of a key could not be masked.
func lastWords(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.TrimSpace(strings.TrimLeftFunc(text[len(text)-limit:], func(r rune) bool { return !unicode.IsSpace(r) }))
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

var (
	secretVariable = lazyregexp.New(`^\w*(API_KEYS?|_KEY|TOKEN|SECRET|PASSWORD)=[^/]`)
	boundURL       = lazyregexp.New(`^https?://.*=`) // before a key in DELIBERD_API_KEYS
)

// secretsIn are the values of the variables that hold keys, all of which a command can read.
func secretsIn(environment []string) (secrets httpout.Secrets) {
	for _, variable := range environment {
		if _, value, _ := strings.Cut(variable, "="); secretVariable.MatchString(variable) {
			for part := range strings.SplitSeq(value, ",") {
				secrets = secrets.With(boundURL.ReplaceAllString(strings.TrimSpace(part), ""))
			}
		}
	}
	return secrets
}

var commandSecrets = sync.OnceValue(func() httpout.Secrets { return secretsIn(os.Environ()) })

// Redact implements [speaker].
func (command) Redact(text string) string { return commandSecrets().Hide(text, 12) }

// name is the first program that the line starts.
func (c command) name() (name string) {
	if file, err := syntax.NewParser().Parse(strings.NewReader(string(c)), ""); err == nil {
		syntax.Walk(file, func(n syntax.Node) bool {
			if call, ok := n.(*syntax.CallExpr); ok && name == "" && len(call.Args) > 0 && call.Args[0].Lit() != "" && call.Args[0].Lit() != "cd" {
				name = fmt.Sprintf("%.40s", unsafeInID.ReplaceAllString(filepath.Base(call.Args[0].Lit()), "_"))
			}
			return true
		})
	}
	return cmp.Or(name, "command")
}

// place stands for the endpoint in an agent ID. The line itself may hold a secret.
func (c command) place() string {
	sum := sha256.Sum256([]byte(c))
	return fmt.Sprintf("command://command/%x", sum[:4])
}
