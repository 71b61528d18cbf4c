package cli

import (
	"context"
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
	"github.com/deliberd/deliberd/internal/sys/input"
)

// Attended reports whether a person can see a prompt and answer it.
func (a *App) Attended() bool { return IsTerminal(a.In) && IsTerminal(a.Err) }

// InTerminal reports whether standard input or standard error is a terminal, whose keys then send signals.
func (a *App) InTerminal() bool { return IsTerminal(a.In) || IsTerminal(a.Err) }

// DropTypedAhead discards what waits in the terminal, also an unfinished line, so that it answers no later question.
func (a *App) DropTypedAhead() {
	if terminal, ok := a.In.(*os.File); ok && IsTerminal(terminal) {
		_ = flushInput(terminal.Fd()) // it fails only if the terminal is gone
	}
}

// Prompt asks on standard error, and returns the line that is typed. At the end of the input, that is "".
func (a *App) Prompt(ctx context.Context, question string) (string, error) {
	fmt.Fprint(a.Err, question)
	typed := make(chan string, 1)
	go func() { // a read from a terminal cannot be interrupted
		line, _ := input.NewLines(a.In, input.MaxTyped).Next()
		typed <- strings.TrimSpace(string(line))
	}()
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case line := <-typed:
		return line, nil
	}
}

// readUnseen reads a line from a terminal without echo. If a signal ends the wait, it turns the echo on again.
func readUnseen(terminal int) ([]byte, error) {
	before, err := term.GetState(terminal)
	if err != nil {
		return nil, fmt.Errorf("read the terminal's settings: %w", err)
	}
	select {
	case <-interrupt.Requested(): // a read that began now could turn the echo off after it was restored
		return nil, Interruption()
	default:
	}
	var line []byte
	read := make(chan error, 1)
	go func() {
		var err error
		line, err = term.ReadPassword(terminal)
		read <- err
	}()
	select {
	case err := <-read:
		return line, err
	case <-interrupt.Requested():
		_ = term.Restore(terminal, before) // it fails only if the terminal is gone
		return nil, Interruption()
	}
}
