package policy

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/protect"
)

// Keywords in [Rule.Paths].
const (
	project  = "project" // alone, or before a relative path
	anywhere = "**/"     // before the name of a file or directory
)

func (r *Rule) preparePaths() error {
	for _, path := range r.Paths {
		name, named := strings.CutPrefix(path, anywhere)
		if strings.ContainsAny(name, "*?") || named && (name == "" || strings.Contains(name, "/")) || !named && !strings.HasPrefix(path+"/", project+"/") && !filepath.IsAbs(protect.Home(path)) {
			return fmt.Errorf("`paths` has %q, which is not project, project/PATH, **/NAME or an absolute path", path)
		}
	}
	return nil
}

// holdsPath makes the test of whether a file is in the rule's paths. Only a rule that allows minds case.
func (r *Rule) holdsPath(root string) func(file string) bool {
	inside := protect.Within
	if r.Then == Allow {
		inside = protect.Inside
	}
	var dirs, names []string
	for _, path := range r.Paths {
		if name, named := strings.CutPrefix(path, anywhere); named {
			names, path = append(names, name), project+"/"+name // it may be a link
		}
		if rest, ok := strings.CutPrefix(path, project); !ok {
			dirs = append(dirs, protect.Resolve("", protect.Home(path))[0])
		} else if root != "" {
			dirs = append(dirs, protect.Resolve(root, "."+rest)[0])
		}
	}
	return func(file string) bool {
		below := file
		if protect.Inside(file, root) { // the project itself may lie in such a directory
			below = file[len(root):]
		}
		named := func(name string) bool {
			return slices.ContainsFunc(strings.Split(filepath.ToSlash(below), "/"), func(element string) bool { return inside(element, name) })
		}
		return slices.ContainsFunc(names, named) || slices.ContainsFunc(dirs, func(dir string) bool { return inside(file, dir) })
	}
}
