package toolcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clientconfig"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

// receiptLife is how long a receipt answers a prompt, which may wait behind the agent's other calls.
const receiptLife = time.Hour

// receipt is the file that tells the hook on the agent's own prompt that a person has approved this very call.
// The prompt has no id of the call, so the file is named after all that the call says.
type receipt string

func receiptOf(dir string, agent clientconfig.Client, p agentcall.Payload) receipt {
	input := maps.Clone(p.Input)
	if _, ok := input["command"].(string); ok && !strings.HasPrefix(p.Tool, "mcp__") {
		delete(input, "description") // Codex's prompt adds one
	}
	text, _ := json.Marshal([]any{agent, p.Session, p.Dir, p.Tool, input}) // it was read as JSON
	return receipt(filepath.Join(dir, fmt.Sprintf("%x", canon.Hash(text))))
}

// leave also deletes old receipts, for which there was no prompt. After a failure, the agent asks by itself.
func (r receipt) leave() {
	dir := filepath.Dir(string(r))
	removeOlder(dir, receiptLife)
	_ = errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(string(r), nil, 0o600))
}

// removeOlder tidies a directory, as far as it can.
func removeOlder(dir string, age time.Duration) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > age {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// take uses the receipt up, and reports whether it was valid.
func (r receipt) take() bool {
	info, err := os.Stat(string(r))
	return err == nil && os.Remove(string(r)) == nil && time.Since(info.ModTime()) <= receiptLife
}

// discard fails if the receipt stays.
func (r receipt) discard() error {
	if err := os.Remove(string(r)); err != nil && cli.Exists(string(r)) {
		return cli.Advise(err, "the user must delete %s", r)
	}
	return nil
}
