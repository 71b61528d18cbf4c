package health

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

// Secrets lists the files of a node that hold keys, tokens or restricted content.
func Secrets(dir, tlsKey string) []string {
	paths := []string{tlsKey}
	for _, pattern := range []string{"node.key.json", "admin.token", "oauth.key", "attest/*", "a2a-push/*", "state.db"} {
		paths = append(paths, FilesIn(dir, pattern)...)
	}
	return paths
}

// Exposure describes a secret file that every user of the machine may read or change. It is
// empty for any other file. Access by a group is deliberate, and is accepted.
func Exposure(path string) string {
	info, err := os.Stat(path)
	if err != nil || runtime.GOOS == "windows" || !info.Mode().IsRegular() { // Windows has access lists instead of modes
		return ""
	}
	switch mode := info.Mode().Perm(); {
	case mode&0o004 != 0:
		return fmt.Sprintf("%s is readable by all users (mode %04o)", path, mode)
	case mode&0o002 != 0:
		return fmt.Sprintf("%s is writable by all users (mode %04o)", path, mode)
	}
	return ""
}

// FilesIn lists the paths in dir that match a pattern.
func FilesIn(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names
}
