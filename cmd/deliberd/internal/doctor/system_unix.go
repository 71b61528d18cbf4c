//go:build linux || darwin

package doctor

import (
	"io/fs"
	"syscall"
)

// freeSpace is how many bytes an unprivileged process may still write to the disk of dir.
func freeSpace(dir string) (bytes uint64, known bool) {
	var st syscall.Statfs_t
	err := syscall.Statfs(dir, &st)
	return st.Bavail * uint64(st.Bsize), err == nil
}

func ownerOf(info fs.FileInfo) (uid uint32, known bool) {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, false
	}
	return st.Uid, true
}
