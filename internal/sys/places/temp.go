package places

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// devices keep nothing that is written to them, and show nobody's data.
var devices = []string{
	"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/stdin", "/dev/stdout", "/dev/stderr",
	"/dev/fd/0", "/dev/fd/1", "/dev/fd/2",
}

// IsDevice reports whether a file is /dev/null or the like.
func IsDevice(file string) bool { return slices.Contains(devices, file) }

func (p *Project) findTempRoots() (roots []string) {
	for _, dir := range []string{"/tmp", "/var/tmp", "/private/tmp", "/private/var/tmp", os.TempDir()} {
		if !filepath.IsAbs(dir) {
			continue
		}
		if dir = resolved(dir); dir != filepath.Dir(dir) && dir != p.home() && !slices.Contains(roots, dir) {
			roots = append(roots, dir)
		}
	}
	return roots
}

// TempDirs lists the directories for scratch files below which a file is one. It is none if it
// belongs to the repository or to another checkout, or shares its top-level entry with the project or the
// home directory.
func (p *Project) TempDirs(file string) (dirs []string) {
	for _, root := range p.tempRoots() {
		if protect.Within(root, file) {
			return nil
		}
		names, _ := below(file, root)
		if len(names) == 0 {
			continue
		}
		entry := filepath.Join(root, names[0])
		if !protect.Within(p.dir, entry) && !protect.Within(p.home(), entry) && !p.InRepository(file) &&
			!protect.Inside(p.RootOf(file), entry) {
			dirs = append(dirs, root)
		}
	}
	return dirs
}
