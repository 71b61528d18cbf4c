//go:build !linux

// Package smalldisk gives tests a disk that they can fill.
package smalldisk

import "testing"

// Mount skips the test: only Linux has disks in memory.
func Mount(t testing.TB, _ int) string {
	t.Skip("small disks are mounted on Linux only")
	return ""
}

// Fill is never reached.
func Fill(testing.TB, string, uint64) (empty func()) { return func() {} }
