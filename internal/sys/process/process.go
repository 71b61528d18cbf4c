// Package process looks at the processes above this one.
package process

import (
	"os"
	"slices"
	"strconv"
)

// maxShells bounds the shells between a program and the command that it starts.
const maxShells = 4

// Starter returns the id of the program that has started this one, directly or through shells.
// It is known on Linux and macOS.
func Starter() (pid int, known bool) { return aboveShells(os.Getppid()) }

func aboveShells(pid int) (int, bool) {
	for range maxShells + 1 {
		name, parent, err := describe(pid)
		if err != nil {
			break
		}
		if !slices.Contains([]string{"sh", "dash", "ash", "bash", "zsh"}, name) {
			return pid, true
		}
		pid = parent
	}
	return 0, false
}

// ArgumentsOf returns the command line of a program that has started this one, directly or through scripts. It is nil
// if there is none, or if the system does not say.
func ArgumentsOf(program string) []string {
	pid := os.Getpid()
	if self, err := os.Readlink("/proc/self"); err == nil { // in a sandbox, /proc can have other numbers
		pid, _ = strconv.Atoi(self)
	}
	for range maxShells + 1 {
		name, parent, err := describe(pid)
		if err != nil {
			break
		}
		if name == program {
			return arguments(pid)
		}
		pid = parent
	}
	return nil
}
