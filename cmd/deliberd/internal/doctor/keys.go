package doctor

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/deliberd/deliberd/node"
)

// secretsOfNode match the files of a data directory that hold keys, tokens or restricted content.
var secretsOfNode = []string{"node.key.json", node.AdminTokenFile, "oauth.key", "attest/*", "a2a-push/*", "state.db"}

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

// Exposed lists the findings about secret files of a node and its keys directory.
func Exposed(s Subject) (out []Finding) {
	paths := []string{s.Node.TLSKey}
	for _, pattern := range secretsOfNode {
		paths = append(paths, filesIn(s.Node.Dir, pattern)...)
	}
	paths = append(paths, slices.DeleteFunc(filesIn(s.Keys, "*"), func(path string) bool { return Exposure(path) == "" || !holdsPrivateKey(path) })...)
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		if text := Exposure(path); text != "" {
			out = append(out, found(Problem, "run `chmod o= "+path+"`; if others may have read it, see docs/reference/security.md", "%s", text))
		}
	}
	return out
}

func filesIn(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
	for i, name := range names {
		names[i] = filepath.Join(dir, name)
	}
	return names
}

// holdsPrivateKey tells identity files from public ones, such as a genesis in the keys directory.
func holdsPrivateKey(path string) bool {
	if info, err := os.Stat(path); err != nil || info.Size() > 64<<10 {
		return false
	}
	text, _ := os.ReadFile(path) // an unreadable file matches nothing
	return bytes.Contains(text, []byte(`"d"`))
}

func (e *exam) checkKeys() []Finding {
	if runtime.GOOS == "windows" {
		return []Finding{found(Skipped, "", "access lists are not checked on Windows")}
	}
	return orElse(append(Exposed(e.Subject), mixedOwners(e.Node.Dir)...), "no key or token is open to all users")
}

// mixedOwners finds what a command run as root leaves in the data directory of another user.
func mixedOwners(dir string) []Finding {
	info, err := os.Stat(filepath.Join(dir, "node.key.json"))
	if err != nil {
		return nil
	}
	owner, known := ownerOf(info)
	for _, path := range filesIn(dir, "*") {
		if info, err := os.Stat(path); err == nil && known && filepath.Base(path) != "lost+found" {
			if uid, _ := ownerOf(info); uid != owner {
				return []Finding{found(Warning, "give the whole directory to the user that runs the node: `chown -R USER "+dir+"`", "%s belongs to user %d, and the node's key to user %d", path, uid, owner)}
			}
		}
	}
	return nil
}
