package gate

// Each hook is a new process, so what a run has written is kept in a ledger beside the audit.

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/loss"
	"github.com/deliberd/deliberd/internal/sys/runfiles"
	"github.com/deliberd/deliberd/internal/sys/secret"
)

// ledgersDir is empty for a gate that keeps no ledgers.
func ledgersDir(cfg Config) string {
	if cfg.Policy.Git == nil || cfg.DryRun || cfg.Audit == nil || !cfg.Audit.onDisk {
		return ""
	}
	return cfg.Audit.path + ".runs"
}

// examineFiles finds what a call would lose, and the scripts that it runs.
func (c *call) examineFiles(ctx context.Context, a agentcall.Call) findings {
	f := findings{call: a, diffs: func() []toolcall.Diff { return nil }}
	if c.book.Git == nil || agentcall.Caller(a) == "" || agentcall.Recorded(a) {
		return f
	}
	run := runfiles.Of(c.book.ledgers, a.Run)
	if !strings.HasPrefix(a.Tool, agentcall.Agent) { // such a tool may only wait for the previous command
		run.Note(runfiles.Call{After: runfiles.LastResult(agentcall.Transcript(a))})
	}
	f.call, f.files = loss.Examine(ctx, a, run, loss.Privacy{
		Hidden: func(file string) bool { return c.book.keepsUnread(a.Project, file) },
		Mask: func(text string) string {
			return c.book.key.HideInText(secret.Call{Server: c.Server, Tool: c.Tool}, c.book.SecretsOf(c.Tool), text)
		},
	})
	f.files.Describe(&f.change)
	f.diffs = sync.OnceValue(func() []toolcall.Diff { return f.files.Diffs(ctx) })
	return f
}

// noteAttempt lets a retry of a held call find out whether the files and commits are still those of this attempt.
func (c *call) noteAttempt(f findings) {
	if c.rule.Then == "" && c.hasTakeover() {
		runfiles.Attempts(c.book.ledgers).Note(c.ID, f.files.Version())
	}
}

// tookOverOtherVersion reports whether a call's approval was asked for by an attempt that found other files or commits.
// A standing approval that releases a retry has the first attempt's id too, but is bound to no version.
func (c *call) tookOverOtherVersion(f findings) bool {
	d := c.decision
	return d != nil && !d.Standing() && d.CallID != c.ID && runfiles.Attempts(c.book.ledgers).Differs(d.CallID, f.files.Version())
}

// lossText is empty if a change loses nothing.
func lossText(change toolcall.Change) string {
	if len(change.Lost) == 0 {
		return ""
	}
	var files []string
	for _, lost := range change.Lost {
		files = append(files, fmt.Sprintf("%q (%s, %d bytes)", lost.Path, lost.State, lost.Bytes))
	}
	text := "git could not restore " + strings.Join(files, ", ")
	if change.MoreLost > 0 {
		text += fmt.Sprintf(" and %d more", change.MoreLost)
	}
	if change.MayLoseMore {
		text += "; this list may be incomplete"
	}
	return text
}

// keepsUnread reports whether the policy protects a file or denies reading it, so that no request may quote it.
func (b *rulebook) keepsUnread(project, file string) bool {
	input := map[string]any{"file_path": file}
	read := agentcall.Payload{Dir: filepath.Dir(file), Tool: "Read", Input: input}.Call("", project)
	applying, err := b.RulesOfParts(read, encode(read.Arguments))
	denies := func(r *policy.Rule) bool { return r.Then == policy.Deny && r.Paths != nil }
	return err != nil || slices.ContainsFunc(slices.Concat(applying...), denies) || b.checkReading(encode(input)) != nil
}
