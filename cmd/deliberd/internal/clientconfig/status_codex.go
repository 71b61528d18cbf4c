package clientconfig

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
)

// codexAnswers is what Codex makes of all its sources of settings: the user's, the project's, the
// system's and the managed ones.
type codexAnswers struct {
	Data []struct {
		Hooks []struct {
			EventName, Command, TrustStatus string
			Enabled                         bool
		}
	}
	Config *struct {
		WebSearch string `json:"web_search"`
	}
	Requirements struct {
		AllowManagedHooksOnly bool
		AllowedWebSearchModes []string
	}
}

// checkCodex asks Codex itself, which trusts a hook by a hash of its own making.
func (s *Status) checkCodex(ctx context.Context, path, dir string) {
	s.Unchecked = append(s.Unchecked, "the flags that codex is started with, such as -c and --profile")
	answers, err := askCodex(ctx, dir)
	if err != nil {
		s.skip("Codex cannot be asked whether it trusts the hook; put codex on the PATH")
		return
	}
	s.judgeCodex(answers, path)
}

func (s *Status) judgeCodex(answers codexAnswers, path string) {
	modes := answers.Requirements.AllowedWebSearchModes
	forbidden := modes != nil && !slices.ContainsFunc(modes, func(mode string) bool { return mode != "disabled" })
	if answers.Config == nil {
		s.Unchecked = append(s.Unchecked, "whether Codex's web search is on")
	} else if answers.Config.WebSearch != "disabled" && !forbidden {
		s.Notes = append(s.Notes, "Codex's web search runs on its provider's servers, and never reaches the hook; "+
			"`web_search = \"disabled\"` in config.toml turns it off")
	}
	for _, data := range answers.Data {
		for _, hook := range data.Hooks {
			if hook.EventName != "preToolUse" || Codex.hookOf(map[string]any{"command": hook.Command}) == nil {
				continue
			}
			if !hook.Enabled || hook.TrustStatus != "trusted" && hook.TrustStatus != "managed" {
				s.skip("Codex skips a new, changed or disabled hook; start codex, and trust both hooks of deliberd there (/hooks)")
			}
			return
		}
	}
	if answers.Requirements.AllowManagedHooksOnly {
		s.skip("allow_managed_hooks_only in Codex's requirements turns it off; ask your administrator to install the hook")
		return
	}
	s.skip("Codex does not list the hook in %s; see whether codex starts here without errors, update it, "+
		"and remove `features.hooks = false` from its settings", path)
}

// askCodex fails only if Codex does not start. What it does not answer stays empty.
func askCodex(ctx context.Context, dir string) (answers codexAnswers, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	cmd := exec.CommandContext(ctx, "codex", "app-server")
	cmd.Dir = dir
	in, _ := cmd.StdinPipe() // Start fails too
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		return answers, err
	}
	defer func() { _ = in.Close(); _ = cmd.Wait() }() // it exits at the end of its input
	defer context.AfterFunc(ctx, func() { _ = out.Close() })()
	requests := []string{
		`"method":"initialize","params":{"clientInfo":{"name":"deliberd","version":"1"}}`,
		`"method":"hooks/list","params":{"cwds":[` + encode(dir, "", "") + `]}`,
		`"method":"config/read","params":{"cwd":` + encode(dir, "", "") + `}`,
		`"method":"configRequirements/read"`,
	}
	for i, request := range requests {
		fmt.Fprintf(in, "{\"id\":%d,%s}\n", i+1, request)
	}
	for lines, left := json.NewDecoder(out), len(requests); left > 0; {
		var reply struct {
			ID     any
			Method string
			Result json.RawMessage
		}
		if lines.Decode(&reply) != nil {
			break
		}
		if reply.ID != nil && reply.Method == "" {
			left--
			_ = json.Unmarshal(reply.Result, &answers) // an error has no result
		}
	}
	return answers, nil
}
