package bubble

import (
	"os"
	"syscall"
)

// memoryDir makes a directory whose syncs are free. It returns "" without room for several clusters,
// as in a container.
func memoryDir() string {
	const shared, needed = "/dev/shm", 4 << 30
	var fs syscall.Statfs_t
	if syscall.Statfs(shared, &fs) != nil || fs.Bavail*uint64(fs.Bsize) < needed {
		return ""
	}
	dir, _ := os.MkdirTemp(shared, "deliberd-") // empty after an error
	return dir
}
