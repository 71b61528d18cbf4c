package loss

// A copy loses the work that it overwrites, so its sources are compared with its targets.

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// ofCopy finds the files that a source has with other content, or that rsync deletes because no source has them.
func (e examiner) ofCopy(dir string, p agentcall.Part, targets []string) (found survey) {
	deletes := agentcall.About(p).Command.Does&effects.Destroy != 0
	if hasOption(p, 'n', "--no-clobber") || slices.Contains(p.Words, "--dry-run") {
		return found
	}
	for _, to := range targets {
		if parent := filepath.Dir(to); exists(parent) && !places.IsDir(parent) { // an option's value was taken for a source
			to = parent
		}
		sources := sourcesOf(p, dir, to)
		e.programs = e.programs || slices.ContainsFunc(sources, places.IsDir)
		e.edit("", to)
		if !deletes && bringsUnknownFiles(p, dir, to) {
			found.unnamed = found.unnamed || len(e.stock.survey(e.ctx, target{paths: []string{to}}).lost) > 0
			continue
		}
		found.add(e.stock.survey(e.ctx, target{paths: []string{to}, only: func(file string) bool {
			reached, old := file == to || deletes, e.stock.content(file)
			for _, from := range sources {
				if from += file[len(to):]; old != "" && e.stock.content(from) == old {
					return false
				}
				reached = reached || exists(from)
			}
			return reached
		}}))
	}
	return found
}

// sourcesOf lists the files of a copy without its target. A source may contain the target, as in rsync -a ./ public.
func sourcesOf(p agentcall.Part, dir, to string) (sources []string) {
	words := agentcall.About(p).Command.Files
	targetIsLast := filepath.Base(p.Words[0]) == "rsync" || !hasOption(p, 't', "--target-directory")
	for i, word := range words {
		from := protect.Resolve(dir, word)[0]
		if !protect.Inside(to, from) || targetIsLast && i < len(words)-1 && from != to {
			sources = append(sources, from)
		}
	}
	return sources
}

// bringsUnknownFiles reports whether a copy may put a file of any name into a directory, because its sources are
// remote, unknown or made by an earlier part.
func bringsUnknownFiles(p agentcall.Part, dir, to string) bool {
	sources := sourcesOf(p, dir, to)
	if !places.IsDir(to) || len(sources) == 0 || slices.ContainsFunc(sources, exists) ||
		slices.Contains(p.Words, "--ignore-existing") {
		return false
	}
	about := agentcall.About(p)
	for _, word := range about.Command.Files {
		for _, other := range about.Dirs { // there are several after a cd that may fail
			if slices.Contains(sources, protect.Resolve(dir, word)[0]) && exists(protect.Resolve(other, word)[0]) {
				return false
			}
		}
	}
	if filepath.Base(p.Words[0]) != "cp" || runtime.GOOS != "linux" || hasOption(p, 'T', "--no-target-directory") {
		return true
	}
	// Only BSD's cp takes a final slash for the content of a directory.
	return slices.ContainsFunc(about.Command.Files, func(word string) bool { return strings.HasSuffix(word, "/.") }) ||
		slices.ContainsFunc(sources, func(from string) bool { return filepath.Base(from) == filepath.Base(to) })
}
