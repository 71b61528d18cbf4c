package loss

// A file whose name is only known when the line runs is compared, as a pattern, with the work that git lacks.

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// ofUnknown finds the work that a part may replace under some names, if those are not exact.
//
// The matches of a pattern with a gap are not listed as lost. Most of them are spared, and the run would
// give them up if the call were approved.
func (e examiner) ofUnknown(p agentcall.Part, dir string, names ...string) survey {
	var named, matched target
	for _, name := range names {
		for _, pattern := range agentcall.Patterns(p, name) {
			if pattern = pattern.In(dir); !pattern.Known() {
				matched.paths = append(matched.paths, e.matches(pattern, dir)...)
			} else if !places.IsDir(string(pattern)) {
				named.paths = append(named.paths, string(pattern))
			}
		}
	}
	found := e.stock.survey(e.ctx, named)
	found.unnamed = len(e.stock.survey(e.ctx, matched).lost) > 0
	return found
}

// matches lists the files that fit a pattern, among those that differ from the index and are not ignored.
func (e examiner) matches(pattern agentcall.Pattern, dir string) []string {
	root := e.stock.place.RootOf(filepath.Clean(cmp.Or(pattern.Dir(), dir)))
	if root == "" {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.stock.tree(e.ctx, root).differing(e.ctx)), func(file string) bool {
		return !pattern.Matches(file)
	})
}
