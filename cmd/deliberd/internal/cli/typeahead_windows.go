package cli

import "golang.org/x/sys/windows"

func flushInput(console uintptr) error {
	return windows.FlushConsoleInputBuffer(windows.Handle(console))
}
