package loss

// What find selects is lost if the command that it runs deletes or replaces it.

import (
	"path/filepath"
	"slices"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
)

// deletingFind returns the find whose files the last part deletes or replaces, as by -delete, -exec rm or xargs rm.
func deletingFind(parts []agentcall.Part) (agentcall.Part, bool) {
	n := len(parts) - 1
	about := agentcall.About(parts[n])
	if about.Command.Found != nil {
		return parts[n], slices.Contains(parts[n].Words, "-delete")
	}
	removed := about.Command.Written
	if parts[n].Words[0] != "rm" {
		removed = replaced(parts[n])
	}
	if n == 0 || !about.Wrapped || len(removed) != 1 || !among(removed[0], "{} {}/") {
		return agentcall.Part{}, false
	}
	if n > 1 && about.Piped && slices.Index(parts[n-1].Words, "xargs") == 0 {
		n--
	}
	return parts[n-1], agentcall.About(parts[n-1]).Command.Found != nil
}

// ofFind goes by the [selection] of a find. Its other tests may spare some of those files.
func (e examiner) ofFind(find, command agentcall.Part) survey {
	about, selected := agentcall.About(find), selectionOf(find)
	if selected.Empty {
		return survey{}
	}
	reaches := reachIntoDirectories(command)
	t := target{paths: selected.paths(), only: func(file string) bool {
		return selected.has(file) || reaches(file) && selected.directoriesOf(file) != nil
	}}
	found := e.stock.survey(e.ctx, t)
	// At a repository's root, it may also select git's own files.
	atRoot := slices.ContainsFunc(t.paths, func(dir string) bool { return exists(filepath.Join(dir, ".git")) })
	exact := len(t.paths) > 0 && (!find.Opaque || about.Literal) && !about.Command.Follows && !slices.Contains(find.Words, "-printf")
	found.complete = found.complete && exact && !atRoot
	return found
}

// reachIntoDirectories returns a test for the files that a command may delete or replace below a directory that it is given.
func reachIntoDirectories(command agentcall.Part) func(file string) bool {
	every := func(string) bool { return true }
	if replaced(command) == nil { // it deletes
		return every
	}
	if overwrites(command) { // it cannot open a directory
		return func(string) bool { return false }
	}
	sources, known := sourceFiles(command)
	if !known {
		return every
	}
	return func(file string) bool {
		return slices.ContainsFunc(sources, func(source string) bool {
			return source != file && filepath.Base(source) == filepath.Base(file)
		})
	}
}

// sourceFiles lists what a command copies, moves or links, and reports whether all of it is files that exist today.
func sourceFiles(command agentcall.Part) (sources []string, known bool) {
	about := agentcall.About(command)
	for _, dir := range about.Dirs {
		for _, word := range about.Command.Copy.Sources {
			if word == "{}" {
				continue
			}
			source := entryAt(dir, word)
			if !exists(source) || places.IsDir(source) {
				return nil, false
			}
			sources = append(sources, source)
		}
	}
	return sources, len(sources) > 0
}
