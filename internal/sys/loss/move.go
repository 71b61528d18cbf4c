package loss

// A move loses the work that it replaces. The work that it takes along is followed to its new place.

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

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
		if find, ok := feedingFind(parts, source); ok && filepath.Base(to) == filepath.Base(source) {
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
		where := e.stock.placesOf(file)
		for i, place := range where {
			if rest, ok := strings.CutPrefix(place, from); ok {
				where[i] = to + rest
				e.stock.moved[file] = movedWork{loss, where}
			}
		}
	}
}
