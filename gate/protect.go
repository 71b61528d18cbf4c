package gate

import (
	"context"
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/service/outbox"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/protect"
	"github.com/deliberd/deliberd/machine"
)

// Files tells a gate what its policy's `protect` needs to know about this machine. Relative
// paths start in the gate's working directory.
type Files struct {
	Own     []string // what `protect: [gate]` covers, besides the audit and the secrets key
	Workdir string   // the server's working directory
	Served  []string // the directories that the server was given
	// Readable has those of the gate's own files that a call of [Gate.Guard] may read, such as the policy.
	Readable []string
}

// protectedPaths resolves the policy's `protect`.
func protectedPaths(cfg Config) protect.Paths {
	var files Files
	if cfg.Files != nil {
		files = *cfg.Files
	}
	paths := namedPaths(cfg.Policy)
	if len(paths) < len(cfg.Policy.Protect) {
		paths = slices.Concat(paths, files.Own, []string{cfg.SecretsKey, ledgersDir(cfg)})
		if cfg.Audit != nil && cfg.Audit.onDisk {
			paths = append(paths, cfg.Audit.path, outbox.Dir(cfg.Audit.path))
		}
	}
	workdir, _ := filepath.Abs(files.Workdir) // without one, no relative path leads anywhere
	return protect.Paths{Protected: absolute(paths), Workdir: workdir, Served: absolute(slices.Concat(files.Served, cfg.Policy.Roots))}
}

// readablePaths lists the gate's own files that may be read, unless the policy protects them by a path of its own.
func readablePaths(cfg Config) []string {
	if cfg.Files == nil {
		return nil
	}
	named := protect.Paths{Protected: absolute(namedPaths(cfg.Policy))}
	return slices.DeleteFunc(absolute(cfg.Files.Readable), func(file string) bool { return named.Reached("", encode(file)) != "" })
}

// namedPaths is the policy's `protect` without the keyword for the gate's own files.
func namedPaths(p *policy.Policy) []string {
	return slices.DeleteFunc(slices.Clone(p.Protect), func(path string) bool { return path == policy.ProtectGate })
}

func absolute(paths []string) (out []string) {
	for _, path := range paths {
		if abs, err := filepath.Abs(protect.Home(path)); err == nil && path != "" {
			out = append(out, abs)
		}
	}
	return out
}

// checkPaths denies a request that leads to a protected path. The error quotes no argument.
func (b *rulebook) checkPaths(tool string, arguments json.RawMessage) error {
	if path := b.paths.Reached(tool, arguments); path != "" {
		return machine.Refuse(CodeDenied, "name a path that is neither inside it nor above it", "the policy denies it (%s is protected)", path)
	}
	return nil
}

// checkReading is [rulebook.checkPaths] for what only reads.
func (b *rulebook) checkReading(arguments json.RawMessage) error {
	if b.checkPaths("", arguments) == nil {
		return nil
	}
	lenient := *b
	lenient.paths.Except = b.readable()
	return lenient.checkPaths("", arguments)
}

// checkPaths is [rulebook.checkPaths] for all that a tool call brings to the server.
func (c *call) checkPaths() error {
	return c.protected(c.book.checkPaths(c.Tool, slices.Concat(c.real, c.params["inputResponses"])))
}

// changesHook reports whether a part runs a command of deliberd that rewrites the agents' settings without naming them.
func changesHook(p agentcall.Part) bool {
	if len(p.Words) == 0 || protect.Fold(filepath.Base(p.Words[0])) != "deliberd" || slices.Contains(p.Words, "--help") {
		return false
	}
	at := slices.Index(p.Words, "hook")
	if at < 0 || slices.ContainsFunc(p.Words[:at], func(word string) bool { return word == "help" || word == "--" }) {
		return false
	}
	rest := p.Words[at:]
	action := slices.IndexFunc(rest, func(word string) bool {
		return slices.Contains([]string{"install", "uninstall", "check", "replay"}, word)
	})
	return action > 0 && strings.HasSuffix(rest[action], "install")
}

// protected names the rule of a call that the check of its paths has denied.
func (c *call) protected(err error) error {
	if err != nil && c.rule == nil {
		c.rule = &policy.Rule{Name: "protect", Then: policy.Deny}
	}
	return err
}

// checkRequestPaths is [rulebook.checkPaths] for the other requests, such as resources/read.
func (g *Gate) checkRequestPaths(ctx context.Context, req *jsonrpc.Request) error {
	if req.Method == methodInitialize || req.Method == methodPing {
		return nil
	}
	book, err := g.rulebook(ctx)
	if err == nil {
		err = book.checkPaths("", req.Params)
	}
	if err != nil {
		g.cfg.Log.Warn("a request is denied", "method", req.Method, "error", err)
	}
	return err
}
