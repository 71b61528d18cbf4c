package cli

import (
	"os"

	"golang.org/x/sys/windows"
)

// DropTypedAhead discards the keys that wait in the console, so that none answers a question that was not yet shown.
func (a *App) DropTypedAhead() {
	if console, ok := a.In.(*os.File); ok {
		_ = windows.FlushConsoleInputBuffer(windows.Handle(console.Fd())) // it fails for anything but a console
	}
}
