package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os/exec"
	"strings"
	"time"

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
		var in bytes.Buffer
		enc := json.NewEncoder(&in)
		enc.SetEscapeHTML(false)
		if err := enc.Encode(r); err != nil {
			return nil, err
		}
		ctx, stop := context.WithCancelCause(ctx)
		defer stop(nil)
		stdout := &capture{name: "output", limit: maxStdout, keep: maxStdout, stop: stop}
		stderr := &capture{name: "error", limit: maxStderr, keep: keptStderr, stop: stop}
		err := runShell(ctx, line, func(cmd *exec.Cmd) {
			cmd.Stdin, cmd.Stdout, cmd.Stderr = &in, stdout, stderr
			cmd.WaitDelay = 2 * time.Second // for children that hold the pipes open
		})
		said := strings.TrimSpace(string(stderr.tail))
		if said != "" && log != nil {
			log.Info("the command's standard error", "subject", r.Subject, "text", said)
		}
		switch {
		case ctx.Err() != nil:
			return stdout.tail, context.Cause(ctx)
		case err != nil && !errors.Is(err, exec.ErrWaitDelay):
			return stdout.tail, machine.Refuse(CodeCommandFailed, "see its standard error; it must exit with 0, also when it declines", "the command failed: %v", err).With("stderr", said)
		}
		return stdout.tail, nil
	}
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
