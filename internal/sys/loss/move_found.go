package loss

// The sources of a move may be what find selects, as with -exec, xargs or a loop.

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
)

const maxPlaces = 16 // to which one file is followed within a call

// feedingFind returns the last find before a move, if its results are a source and the move's only unknown word.
func feedingFind(parts []agentcall.Part, source string) (find agentcall.Part, ok bool) {
	p := parts[len(parts)-1]
	if len(agentcall.About(p).Unknown) != 1 || !agentcall.IsUnknown(p, source) {
		return find, false
	}
	substituted := slices.ContainsFunc(agentcall.Patterns(p, source), agentcall.Pattern.IsFound)
	for i, earlier := range slices.Backward(parts[:len(parts)-1]) {
		if agentcall.About(earlier).Command.Found != nil {
			return earlier, substituted || !strings.Contains(source, "/") && handsOn(parts[i+1:], source)
		}
	}
	return find, false
}

// handsOn reports whether the parts after a find give all its results to the last of them, by read, xargs or -exec.
func handsOn(after []agentcall.Part, source string) bool {
	pipedTo := func(p agentcall.Part, program string) bool {
		return agentcall.About(p).Piped && slices.Index(p.Words, program) == 0
	}
	if pipedTo(after[0], "sort") {
		after = after[1:]
	}
	if pipedTo(after[0], "read") {
		return slices.Contains(after[0].Words[1:], strings.Trim(source, "${}"))
	}
	if pipedTo(after[0], "xargs") {
		after = after[1:]
	}
	return !slices.ContainsFunc(after, func(p agentcall.Part) bool {
		return !agentcall.About(p).Wrapped && len(p.Words) > 0
	})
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
		return len(selected.entriesOf(file)) > 0
	}}).lost
	for _, file := range slices.Sorted(maps.Keys(work)) {
		e.mayFollow(file, work[file], selected, into)
	}
	found := survey{lost: map[string]toolcall.Loss{}}
	isWork := func(file string) bool {
		_, is := work[file]
		return is
	}
	for _, name := range slices.Sorted(maps.Keys(named)) {
		if files := named[name]; !spares && slices.ContainsFunc(files, isWork) && e.differ(files) {
			for _, file := range slices.DeleteFunc(files, func(file string) bool { return !isWork(file) }) {
				found.lost[file] = work[file]
			}
		}
	}
	return found
}

// mayFollow adds the places to which a move may take some work. The earlier ones stay, since find may not select it.
func (e examiner) mayFollow(file string, loss toolcall.Loss, selected selection, into string) {
	where := e.stock.placesOf(file)
	for _, place := range e.stock.placesOf(file) {
		for _, from := range selected.entriesOf(place) {
			to := filepath.Join(into, filepath.Base(from), place[len(from):])
			if len(where) < maxPlaces {
				where = append(where, to)
			}
			if len(e.writes) <= maxMoved {
				e.writes = append(e.writes, write{file: to, content: e.stock.content(file), mixed: true})
			}
		}
	}
	e.stock.moved[file] = movedWork{loss, where}
}

// differ reports whether some files may not all have the same content.
func (e examiner) differ(files []string) bool {
	first := e.stock.content(files[0])
	return slices.ContainsFunc(files[1:], func(file string) bool {
		return file != files[0] && (first == "" || e.ctx.Err() != nil || e.stock.content(file) != first)
	})
}
