//go:build !linux

package codingagent

import (
	"os/exec"
	"testing"
)

// Offline skips the test: only Linux has network namespaces.
func Offline(t *testing.T) bool {
	t.Skip("the coding agents run only in a Linux network namespace")
	return false
}

func isOffline() bool { return false }

func inOwnGroup(*exec.Cmd) {}

// Pause is never reached, because [Offline] has skipped the test.
func (h *Home) Pause(t testing.TB, _ func()) { t.Fatal("the coding agents run only on Linux") }
