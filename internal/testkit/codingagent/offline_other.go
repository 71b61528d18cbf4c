//go:build !linux

package codingagent

import "testing"

// Offline skips the test: only Linux has network namespaces.
func Offline(t *testing.T) bool {
	t.Skip("the coding agents run only in a Linux network namespace")
	return false
}

func isOffline() bool { return false }
