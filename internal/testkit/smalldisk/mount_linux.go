// Package smalldisk gives tests a disk that they can fill.
package smalldisk

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// Mount makes a disk of so many bytes in memory and returns its folder. The
// test is skipped where it may not mount.
func Mount(t testing.TB, bytes int) string {
	t.Helper()
	dir := t.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d", bytes)); err != nil {
		t.Skipf("a small disk needs the right to mount one: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// Fill lets another program take all but so many bytes of the disk that holds
// dir; empty gives them back.
func Fill(t testing.TB, dir string, but uint64) (empty func()) {
	t.Helper()
	name := filepath.Join(dir, "another program's")
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	n := int64(math.MaxInt64)
	for range 100 { // others write meanwhile
		var st unix.Statfs_t
		if err := unix.Statfs(dir, &st); err != nil {
			t.Fatal(err)
		}
		// A failed attempt fills the disk for a moment. What a node then releases of its reserve must stay its own.
		n = min(n, int64(st.Bavail)*int64(st.Bsize)-int64(but))
		if n <= 0 {
			break
		}
		if err = unix.Fallocate(int(f.Fd()), 0, 0, n); err == nil {
			break
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := os.Remove(name); err != nil {
			t.Error(err)
		}
	}
}
