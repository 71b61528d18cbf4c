package cli

import (
	"bufio"
	"context"
	"fmt"
	"strings"
)

// Attended reports whether a person can see a prompt and answer it.
func (a *App) Attended() bool { return IsTerminal(a.In) && IsTerminal(a.Err) }

// Prompt asks on standard error, and returns the line that is typed. At the end of the input, that is "".
func (a *App) Prompt(ctx context.Context, question string) (string, error) {
	fmt.Fprint(a.Err, question)
	typed := make(chan string, 1)
	go func() { // a read from a terminal cannot be interrupted
		line, _ := bufio.NewReader(a.In).ReadString('\n')
		typed <- strings.TrimSpace(line)
	}()
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case line := <-typed:
		return line, nil
	}
}
