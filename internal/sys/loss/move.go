package loss

// A move loses the work that it replaces. The work that it takes along is followed to its new place.

import (
	"cmp"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxMoved = 1000 // files that stay the run's own when a call moves them

// ofMove takes the sources of mv or git mv, and after them where each one lands.
func (e examiner) ofMove(parts []agentcall.Part, entries []string) survey {
	p, n := parts[len(parts)-1], len(entries)/2
	command := agentcall.About(p).Command
	spares := command.Copy.Spares
	if filepath.Base(p.Words[0]) == "git" {
		spares = hasOption(p, 'n', "--dry-run") || !hasOption(p, 'f', "--force")
	}
	if !hasOption(p, 'T', "--no-target-directory") {
		e.enterNewDirs(entries)
	}
	found := survey{complete: n > 0}
	for i, from := range entries[:n] {
		source, to := command.Written[i], entries[n+i]
		e.unsettled = e.unsettled || agentcall.Patterns(p, source) != nil // an unknown one may be any work
		if !spares || !exists(to) {
			found.add(e.move(from, to))
		}
		if find, ok := findBefore(parts, source); ok && filepath.Base(to) == filepath.Base(source) {
			found.add(e.ofFoundMove(find, filepath.Dir(to), spares))
		}
	}
	return found
}

// enterNewDirs corrects where the sources of a move land if an earlier part makes their target a directory.
func (e examiner) enterNewDirs(entries []string) {
	n := len(entries) / 2
	for i, from := range entries[:n] {
		to := entries[n+i]
		if !exists(to) && slices.ContainsFunc(e.newDirs, func(dir string) bool { return protect.Inside(dir, to) }) {
			entries[n+i] = filepath.Join(to, filepath.Base(from))
		}
	}
}

// move keeps track of whose work the files are, so that a new name does not make them the run's own.
func (e examiner) move(from, to string) survey {
	if e.stock.place.RootOf(from) == "" && e.stock.place.RootOf(to) == "" && e.stock.run.MixedIn(from) == nil {
		return survey{}
	}
	moved := e.stock.survey(e.ctx, target{paths: []string{from}})
	if places.IsDevice(to) {
		return moved
	}
	e.unsettled = e.unsettled || len(moved.lost) > 0 || !moved.complete
	defer e.follow(moved, from, to) // afterwards, since the move does not replace what it brings
	if !exists(from) {              // the line makes it
		return e.replace("", to)
	}
	_ = filepath.WalkDir(from, func(file string, entry fs.DirEntry, err error) error {
		if len(e.writes) > maxMoved {
			return fs.SkipAll
		} else if err == nil && entry.Type().IsRegular() {
			_, others := moved.lost[file]
			e.writes = append(e.writes, write{
				file: to + file[len(from):], content: e.stock.content(file), mixed: others || !moved.complete,
			})
		}
		return nil
	})
	if places.IsDir(to) || protect.Same(from, to) {
		return survey{complete: true}
	}
	return e.stock.survey(e.ctx, target{paths: []string{to}})
}

// follow notes where a move takes some work, so that a later part is seen to lose it there.
func (e examiner) follow(work survey, from, to string) {
	for file, loss := range work.lost {
		if rest, ok := strings.CutPrefix(cmp.Or(e.stock.moved[file].to, file), from); ok {
			e.stock.moved[file] = movedWork{loss, to + rest}
		}
	}
}

// findBefore returns the last find before a part whose source is only known when it runs, as with -exec, xargs or a loop.
func findBefore(parts []agentcall.Part, source string) (agentcall.Part, bool) {
	p := parts[len(parts)-1]
	unknown := func(i int) bool { return i < len(p.Words) && p.Words[i] == source }
	anyName := !strings.Contains(source, "/") || strings.HasSuffix(source, ")")
	if anyName && slices.ContainsFunc(agentcall.About(p).Unknown, unknown) {
		for _, earlier := range slices.Backward(parts) {
			if agentcall.About(earlier).Command.Found != nil {
				return earlier, true
			}
		}
	}
	return agentcall.Part{}, false
}

// ofFoundMove follows the work among the files that find selects into a directory. Two files of one name land in
// the same place there. find's order is not known, so either may be lost.
func (e examiner) ofFoundMove(find agentcall.Part, into string, spares bool) survey {
	selected, named := selectionOf(find), map[string][]string{}
	if selected.Empty {
		return survey{}
	}
	work := e.stock.survey(e.ctx, target{paths: selected.paths(), only: func(file string) bool {
		if selected.has(file) {
			named[filepath.Base(file)] = append(named[filepath.Base(file)], file)
		}
		return selected.has(file) || selected.directoriesOf(file) != nil
	}})
	found := survey{lost: map[string]toolcall.Loss{}}
	for _, file := range slices.Sorted(maps.Keys(work.lost)) {
		content, entries := e.stock.content(file), selected.directoriesOf(file)
		if selected.has(file) {
			entries = append(entries, file)
			replaces := func(other string) bool { return other != file && (content == "" || e.stock.content(other) != content) }
			if !spares && slices.ContainsFunc(named[filepath.Base(file)], replaces) {
				found.lost[file] = work.lost[file]
			}
		}
		for _, from := range entries {
			to := filepath.Join(into, filepath.Base(from), file[len(from):])
			e.unsettled, e.stock.moved[file] = true, movedWork{work.lost[file], to}
			if len(e.writes) <= maxMoved {
				e.writes = append(e.writes, write{file: to, content: content, mixed: true})
			}
		}
	}
	return found
}
