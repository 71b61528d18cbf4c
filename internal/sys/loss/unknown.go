package loss

// A file whose name is only known when the line runs is compared, as a pattern, with the work that git lacks.

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// These bound the patterns of one call, so that they leave enough time to the other parts. Beyond them, a pattern
// counts as matching work.
const (
	maxCompared = 1 << 20 // names
	maxMatched  = 2000    // files that are examined
)

// ofUnknown finds the work that a part may replace under some names, if those are not exact.
//
// The matches of a pattern with a gap are not listed as lost. Most of them are spared, and the run would
// give them up if the call were approved.
func (e examiner) ofUnknown(p agentcall.Part, dir string, names ...string) survey {
	var named target
	var matched []string
	exhausted := false
	for _, name := range names {
		for _, pattern := range agentcall.Patterns(p, name) {
			if pattern = pattern.In(dir); !pattern.Known() {
				files, compared := e.matches(pattern, dir)
				matched, exhausted = append(matched, files...), exhausted || !compared
			} else if !places.IsDir(string(pattern)) {
				named.paths = append(named.paths, string(pattern))
			}
		}
	}
	found := e.stock.survey(e.ctx, named)
	// A copy's own source often fits the pattern of its target.
	matched = slices.DeleteFunc(matched, func(file string) bool { return slices.Contains(p.Paths, file) })
	found.unnamed = exhausted || e.anyIsWork(matched)
	return found
}

// matches lists the files that fit a pattern, among those that git may lack.
func (e examiner) matches(pattern agentcall.Pattern, dir string) (files []string, compared bool) {
	root := e.stock.place.RootOf(filepath.Clean(cmp.Or(pattern.Dir(), dir)))
	if root == "" {
		return nil, true
	}
	files = e.stock.tree(e.ctx, root).differing(e.ctx)
	if e.compared += len(files); e.compared > maxCompared {
		return nil, false
	}
	return pattern.Matching(files), true
}

// anyIsWork reports whether one of some files has content that would be lost. It examines each only once.
func (e examiner) anyIsWork(files []string) bool {
	fresh := slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		_, examined := e.isWork[file]
		return examined
	})
	if len(e.isWork)+len(fresh) > maxMatched {
		return true
	}
	lost := e.stock.survey(e.ctx, target{paths: fresh}).lost
	for _, file := range fresh {
		_, e.isWork[file] = lost[file]
	}
	return slices.ContainsFunc(files, func(file string) bool { return e.isWork[file] })
}
