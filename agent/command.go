package agent

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"os/exec"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/plainjson"
	"github.com/deliberd/deliberd/machine"
)

// Bounds of one run of a command, in bytes.
const (
	maxStdout  = 256 << 10
	maxStderr  = 8 << 20
	keptStderr = 2 << 10 // of its end
)

// Command is a handler that runs a line of the shell (sh, on Windows cmd) for each
// request. The request is one line of JSON on its standard input, and the answer is its
// standard output, 256 KiB at most. The end of its standard error goes to log, which may
// be nil. A command that is stopped is killed with its process group. The handler
// refuses with command_failed or too_much_output.
func Command(line string, log *slog.Logger) Handler {
	return func(ctx context.Context, r Request) ([]byte, error) {
		in, err := plainjson.Line(r)
		if err != nil {
			return nil, err
		}
		stdout, stderr, err := Shell{Line: line, MaxOutput: maxStdout}.Run(ctx, bytes.NewReader(in))
		if stderr != "" && log != nil {
			log.Info("the command's standard error", "subject", r.Subject, "text", stderr)
		}
		return stdout, err
	}
}

// Shell is a line of the shell (sh, on Windows cmd) whose output is bounded.
type Shell struct {
	Line      string
	Env       []string // NAME=VALUE, added to the environment of this process
	MaxOutput int      // bytes of standard output
}

// Run runs the line once and returns its standard output and the last 2 KiB of its standard
// error, also if it fails. When ctx ends, the command is killed with its process group. The
// error is command_failed, too_much_output or the cause of ctx.
func (s Shell) Run(ctx context.Context, stdin io.Reader) ([]byte, string, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	stdout := &capture{name: "output", limit: s.MaxOutput, keep: s.MaxOutput, stop: stop}
	stderr := &capture{name: "error", limit: maxStderr, keep: keptStderr, stop: stop}
	err := runShell(ctx, s.Line, func(cmd *exec.Cmd) {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = stdin, stdout, stderr
		cmd.Env = append(cmd.Environ(), s.Env...)
		cmd.WaitDelay = 2 * time.Second // for children that hold the pipes open
	})
	said := strings.TrimSpace(string(stderr.tail))
	switch {
	case ctx.Err() != nil:
		return stdout.tail, said, context.Cause(ctx)
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		return stdout.tail, said, machine.Refuse(CodeCommandFailed, "see its standard error; it must exit with 0, also when it declines", "the command failed: %v", err).With("stderr", said)
	}
	return stdout.tail, said, nil
}

// capture keeps the end of a stream, and stops the command when there is too much of it.
type capture struct {
	name        string
	limit, keep int
	stop        context.CancelCauseFunc

	total int
	tail  []byte
}

func (c *capture) Write(b []byte) (int, error) {
	if c.total += len(b); c.total > c.limit {
		err := machine.Refuse(CodeTooMuchOutput, "print less", "the command printed more than %d bytes to standard %s", c.limit, c.name)
		c.stop(err)
		return 0, err
	}
	c.tail = append(c.tail, b...)
	c.tail = c.tail[max(0, len(c.tail)-c.keep):]
	return len(b), nil
}
