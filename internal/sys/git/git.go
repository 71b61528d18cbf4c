// Package git asks git about a repository that somebody else may have prepared. Each question is bounded in time and
// output, and runs no program that the repository configures: the hook asks before anybody has approved anything, and
// outside the agent's sandbox. It is not for commands that change a repository.
package git

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"
)

const (
	localTimeout  = 5 * time.Second
	remoteTimeout = 20 * time.Second
	maxOutput     = 16 << 20 // bytes, of each stream
)

// ErrTooLong means that git has printed more than 16 MiB.
var ErrTooLong = errors.New("git's answer is too long")

// ExitError means that git has run to its end, and failed.
type ExitError struct {
	Status int
	Stderr string // in English; it may have a remote's text, or an address with credentials
}

func (e *ExitError) Error() string {
	return fmt.Sprintf("git ended with status %d: %s", e.Status, e.Stderr)
}

// Repository is git as it behaves in one directory. It is safe for concurrent use. Open it again after a wait, since
// its configuration may have changed.
type Repository struct {
	dir    string
	config []Setting
	env    []string
}

// Open reads the configuration that applies in a directory, which need not be in a repository. The settings are those
// of a command's -c options, and are trusted as little as the repository's. It needs git 2.31.
func Open(ctx context.Context, dir string, settings ...Setting) (*Repository, error) {
	marker := Setting{Key: "deliberd.asks", Value: "true"}
	r := &Repository{dir: dir, env: environment(append(slices.Clip(settings), marker))}
	out, err := r.Run(ctx, "config", "--list", "--show-scope", "-z")
	if err != nil {
		return nil, err
	}
	fields := Fields(out)
	if len(fields) < 2 || fields[len(fields)-2] != "command" {
		return nil, errors.New("git takes no settings from its environment: install git 2.31 or later")
	}
	for ; len(fields) > 2; fields = fields[2:] {
		key, value, hasValue := strings.Cut(fields[1], "\n")
		if !hasValue {
			value = "true"
		}
		// Apple's git reports the settings that it comes with as unknown.
		ofUser := slices.Contains([]string{"system", "global", "unknown"}, fields[0])
		r.config = append(r.config, Setting{key, value, ofUser})
	}
	r.env = environment(slices.Concat(settings, withoutPrograms(r.config)))
	return r, nil
}

// Config returns the values that a key has for git's other users, of which mostly the last one counts. The key's
// section and name must be in lower case.
func (r *Repository) Config(key string) (values []string) {
	for _, s := range r.config {
		if s.Key == key {
			values = append(values, s.Value)
		}
	}
	return values
}

// Run runs one of git's built-in commands, which can reach no remote. With an [ExitError], it returns the output too.
func (r *Repository) Run(ctx context.Context, command string, args ...string) (string, error) {
	return r.Feed(ctx, "", command, args...)
}

// Feed is [Repository.Run] with a standard input.
func (r *Repository) Feed(ctx context.Context, input, command string, args ...string) (string, error) {
	return r.run(ctx, "", input, slices.Concat([]string{command}, safeOptions(command), args))
}

// Remote runs ls-remote, or push as a dry run. It uses the user's own SSH command and credential helpers, and never
// prompts. The caller must pass on no option that names a program or undoes those of [safeOptions].
func (r *Repository) Remote(ctx context.Context, command string, args ...string) (string, error) {
	if i := slices.IndexFunc(r.config, Setting.divertsRemote); i >= 0 {
		names := strings.Split(r.config[i].Key, ".") // those in the middle may be an address with a password
		return "", fmt.Errorf("the repository sets its own %s.%s", names[0], names[len(names)-1])
	}
	start := append([]string{command}, safeOptions(command)...)
	out, err := r.run(ctx, "ssh:https:http:git", "", slices.Concat(start, args))
	if exit, ok := errors.AsType[*ExitError](err); !ok || !strings.Contains(exit.Stderr, "transport 'file' not allowed") {
		return out, err
	}
	if command == "push" { // a remote on this machine has a configuration too, and does not inherit our settings
		start = append(start, "--receive-pack=git -c core.alternateRefsCommand=true receive-pack")
	}
	return r.run(ctx, "file", "", slices.Concat(start, args))
}

func (r *Repository) run(ctx context.Context, protocols, input string, args []string) (string, error) {
	timeout := localTimeout
	if protocols != "" {
		timeout = remoteTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	stdout, stderr := &bounded{stop: stop}, &bounded{stop: stop}
	cmd := exec.CommandContext(ctx, "git", append([]string{"--no-pager"}, args...)...)
	cmd.Dir, cmd.Env = r.dir, append(slices.Clip(r.env), "GIT_ALLOW_PROTOCOL="+protocols)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), stdout, stderr
	cmd.WaitDelay = time.Second // a shared SSH connection outlives git, and keeps its streams open
	detach(cmd)

	err := cmd.Run()
	if err == nil || errors.Is(err, exec.ErrWaitDelay) && protocols != "" {
		return stdout.text.String(), nil
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && ctx.Err() == nil {
		return stdout.text.String(), &ExitError{exit.ExitCode(), fmt.Sprintf("%.2000s", bytes.TrimSpace(stderr.text.Bytes()))}
	}
	return "", fmt.Errorf("running git %s: %w", args[0], cmp.Or(context.Cause(ctx), err))
}

// bounded collects a stream, and stops git when that gets too long.
type bounded struct {
	text bytes.Buffer
	stop context.CancelCauseFunc
}

func (b *bounded) Write(p []byte) (int, error) {
	if b.text.Len()+len(p) > maxOutput {
		b.stop(ErrTooLong)
		return 0, ErrTooLong
	}
	return b.text.Write(p)
}

// Fields splits the output of a command that was given -z.
func Fields(out string) []string {
	if out == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(out, "\x00"), "\x00")
}
