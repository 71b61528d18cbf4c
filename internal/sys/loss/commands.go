package loss

// The list of effects says which files a command writes. This file says whether it removes, replaces or edits them.

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const maxMoved = 1000 // files that stay the run's own when a call moves them

func (e examiner) ofRedirection(p agentcall.Part) survey {
	about := agentcall.About(p)
	switch operator := strings.TrimLeft(about.Redirect, "0123456789&"); {
	case among(operator, "> >| >&"):
		found := e.replace(about.Content, p.Paths...)
		for _, dir := range about.Dirs {
			found.add(e.ofUnknown(p, dir, about.Target))
		}
		return found
	case operator != "":
		e.edit("", p.Paths...)
	}
	return survey{}
}

func (e examiner) ofCommand(parts []agentcall.Part) survey {
	p := parts[len(parts)-1]
	about := agentcall.About(p)
	if find, ok := deletingFind(parts); ok {
		return e.ofFind(find, p)
	}
	installed := !strings.Contains(p.Words[0], "/") || among(filepath.Dir(p.Words[0]), "/bin /usr/bin")
	redirects := func(set string) bool { return strings.HasPrefix(set, "GIT_") || replacesPath(set) }
	usual := installed && !slices.ContainsFunc(about.Environment, redirects)
	found := survey{complete: usual && (!p.Opaque || about.Literal) && len(about.Dirs) > 0}
	for _, dir := range about.Dirs {
		found.add(e.ofCommandIn(dir, parts))
		found.add(e.ofUnknown(p, dir, replaced(p)...))
	}
	return found
}

// replacesPath reports whether an assignment sets PATH without keeping the installed programs in it.
func replacesPath(set string) bool {
	list, isPath := strings.CutPrefix(set, "PATH=")
	return isPath && !slices.ContainsFunc(strings.Split(list, ":"), func(dir string) bool { return among(dir, "$PATH ${PATH}") })
}

// replaced lists the files to which a command gives other content, as it spells them.
func replaced(p agentcall.Part) []string {
	written := agentcall.About(p).Command.Written
	switch name := filepath.Base(p.Words[0]); {
	case len(written) == 0, agentcall.About(p).Command.Copy.Spares:
	case name == "mv":
		return written[len(written)/2:]
	case among(name, "cp install rsync"), name == "ln" && hasOption(p, 'f', "--force"), overwrites(p):
		return written
	}
	return nil
}

// overwrites reports whether a command that writes files keeps nothing of what they had.
func overwrites(p agentcall.Part) bool {
	switch filepath.Base(p.Words[0]) {
	case "shred", "truncate", "dd", "curl":
		return true
	case "wget":
		return hasOption(p, 'O', "--output-document")
	case "tee", "sponge":
		return !hasOption(p, 'a', "--append")
	case "sort":
		return strings.Count(strings.Join(p.Words, " "), agentcall.About(p).Command.Written[0]) == 1
	}
	return false
}

func (e examiner) ofCommandIn(dir string, parts []agentcall.Part) survey {
	p := parts[len(parts)-1]
	about, name := agentcall.About(p), filepath.Base(p.Words[0])
	var files, entries []string
	for _, word := range about.Command.Written {
		files, entries = append(files, protect.Resolve(dir, word)[0]), append(entries, entryAt(dir, word))
	}
	switch {
	case name == "mv", name == "git" && slices.Equal(about.Command.Action, []string{"git", "mv"}):
		for _, source := range about.Command.Written[:len(entries)/2] { // an unknown one may be any work
			e.unsettled = e.unsettled || agentcall.Patterns(p, source) != nil
		}
		if !hasOption(p, 'T', "--no-target-directory") {
			e.enterNewDirs(entries)
		}
		if name == "git" {
			return e.ofMove(entries, hasOption(p, 'n', "--dry-run") || !hasOption(p, 'f', "--force"))
		}
		return e.ofMove(entries, about.Command.Copy.Spares)
	case about.Piped && hasOption(p, 'R', "--reverse") && (name == "patch" || name == "git" && slices.Contains(p.Words, "apply")):
		return e.ofReversal(dir, parts)
	case name == "git":
		return e.ofGit(dir, parts)
	case name == "apply_patch":
		return e.ofPatch(about.Input+strings.Join(p.Words[1:], "\n"), dir)
	case among(name, "tar unzip"):
		return e.ofArchive(dir, name, p.Words[1:])
	case name == "mkdir":
		for _, word := range operands(p.Words[1:]) {
			e.newDirs = append(e.newDirs, entryAt(dir, word))
		}
		return survey{}
	case len(files) == 0:
		e.programs = e.programs || !among(name, "chmod export")
		return e.ofCode(dir, p)
	case among(name, "rm unlink rimraf"):
		found := e.stock.survey(e.ctx, target{paths: entries})
		expands := name == "rimraf" && strings.ContainsAny(strings.Join(p.Words, ""), "*?[{")
		found.complete = found.complete && !expands
		return found
	case among(name, "cp install rsync"):
		return e.ofCopy(dir, p)
	case name == "ln":
		if e.unsettled = true; hasOption(p, 'f', "--force") {
			return e.replace("", entries...)
		}
		return survey{}
	case overwrites(p):
		return e.replace("", files...)
	}
	return e.edit("", files...)
}

// entryAt is the file that a word names, where a final link is the file itself.
func entryAt(dir, word string) string {
	parent, last := filepath.Split(word)
	return filepath.Join(protect.Resolve(dir, parent+".")[0], last)
}

func hasOption(p agentcall.Part, letter rune, long string) bool {
	return slices.ContainsFunc(p.Words[1:], func(word string) bool {
		short := len(word) > 1 && word[0] == '-' && word[1] != '-'
		return strings.HasPrefix(word, long) || short && strings.ContainsRune(word, letter)
	})
}

// ofMove takes the sources, and after them where each one lands.
func (e examiner) ofMove(entries []string, spares bool) survey {
	n := len(entries) / 2
	found := survey{complete: n > 0}
	for i, from := range entries[:n] {
		if to := entries[n+i]; !spares || !exists(to) {
			found.add(e.move(from, to))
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
