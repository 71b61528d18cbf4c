package doctor

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/deliberd/deliberd/internal/service/health"
)

// Exposed lists the findings about secret files of a node and its keys directory.
func Exposed(s Subject) (out []Finding) {
	harmless := func(path string) bool { return health.Exposure(path) == "" || !holdsPrivateKey(path) }
	paths := append(health.Secrets(s.Node.Dir, s.Node.TLSKey), slices.DeleteFunc(health.FilesIn(s.Keys, "*"), harmless)...)
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		if text := health.Exposure(path); text != "" {
			out = append(out, found(Problem, "run `chmod o= "+path+"`; if others may have read it, see `deliberd help security`", "%s", text))
		}
	}
	return out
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
	for _, path := range health.FilesIn(dir, "*") {
		if info, err := os.Stat(path); err == nil && known && filepath.Base(path) != "lost+found" {
			if uid, _ := ownerOf(info); uid != owner {
				return []Finding{found(Warning, "give the whole directory to the user that runs the node: `chown -R USER "+dir+"`", "%s belongs to user %d, and the node's key to user %d", path, uid, owner)}
			}
		}
	}
	return nil
}
