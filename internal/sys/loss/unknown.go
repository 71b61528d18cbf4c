package loss

// A file whose name is only known when the line runs is compared, as a pattern, with the work that git lacks.

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// maxMatched bounds the files that the patterns of one call have examined, so that they leave enough of the stock's
// bounds to the other parts. Any further match counts as work.
const maxMatched = 2000

// ofUnknown finds the work that a part may replace under some names, if those are not exact.
//
// The matches of a pattern with a gap are not listed as lost. Most of them are spared, and the run would
// give them up if the call were approved.
func (e examiner) ofUnknown(p agentcall.Part, dir string, names ...string) survey {
	var named target
	var matched []string
	for _, name := range names {
		for _, pattern := range agentcall.Patterns(p, name) {
			if pattern = pattern.In(dir); !pattern.Known() {
				matched = append(matched, e.matches(pattern, dir)...)
			} else if !places.IsDir(string(pattern)) {
				named.paths = append(named.paths, string(pattern))
			}
		}
	}
	found := e.stock.survey(e.ctx, named)
	// A copy's own source often fits the pattern of its target.
	found.unnamed = e.anyIsWork(slices.DeleteFunc(matched, func(file string) bool { return slices.Contains(p.Paths, file) }))
	return found
}

// matches lists the files that fit a pattern, among those that git may lack.
func (e examiner) matches(pattern agentcall.Pattern, dir string) []string {
	root := e.stock.place.RootOf(filepath.Clean(cmp.Or(pattern.Dir(), dir)))
	if root == "" {
		return nil
	}
	return pattern.Matching(e.stock.tree(e.ctx, root).differing(e.ctx))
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
