//go:build unix

package cli

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// DropTypedAhead discards the lines that wait in the terminal, so that none answers a question that was not yet shown.
func (a *App) DropTypedAhead() {
	terminal, ok := a.In.(*os.File)
	if !ok || !IsTerminal(terminal) {
		return
	}
	for hasInput(int(terminal.Fd())) {
		if _, err := terminal.Read(make([]byte, 4096)); err != nil {
			return
		}
	}
}

func hasInput(fd int) bool {
	for {
		var readable unix.FdSet
		readable.Set(fd)
		n, err := unix.Select(fd+1, &readable, nil, nil, &unix.Timeval{}) // macOS cannot poll a terminal
		if !errors.Is(err, unix.EINTR) {
			return n > 0
		}
	}
}
