package toolcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// warnOfExposure names a server that can read the approver's key.
func (g *gateInit) warnOfExposure() {
	if how := g.setup.o.exposure(g.setup.Cfg.Keys); how != "" && g.setup.keep == keptInFile && g.setup.Team.Config == "" {
		fmt.Fprintf(g.setup.Err, "warning: the server is %s, which contains the keys in %s; "+
			"an agent that reads the approver's key can approve its own calls\n", how, g.setup.Cfg.Keys)
	}
}

// exposure says how a server's command leads it to the keys, or is "".
func (o *GateOptions) exposure(keys string) string {
	if o.url != "" {
		return ""
	}
	workdir, _ := filepath.Abs(cmp.Or(o.workdir, ".")) // without a working directory there is nothing to compare
	for _, word := range o.command {
		for _, path := range pathsIn(word) {
			if dir := absoluteFrom(workdir, path); path != "" && contains(dir, keys) {
				return "given " + dir
			}
		}
	}
	if contains(workdir, keys) {
		return "started in " + workdir
	}
	return ""
}

// pathsIn lists what may be a path in an argument such as --root=DIR, DIR:/mnt or a shell's command line.
func pathsIn(word string) []string {
	word = os.ExpandEnv(word)
	_, value, _ := strings.Cut(word, "=")
	paths := append(strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune(`=,:; "'`, r) }), word, value)
	home, _ := os.UserHomeDir()
	for i, path := range paths {
		if path == "~" || strings.HasPrefix(path, "~/") {
			paths[i] = home + path[1:]
		}
	}
	return paths
}

// contains reports whether a path is in a directory, by its name or after its symbolic links.
func contains(dir, path string) bool {
	path, _ = filepath.Abs(path)
	resolved, _ := filepath.EvalSymlinks(path)
	for _, above := range []string{path, resolved} {
		for below := ""; above != below; below, above = above, filepath.Dir(above) {
			if sameFile(dir, above) {
				return true
			}
		}
	}
	return false
}

func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(x, y)
}
