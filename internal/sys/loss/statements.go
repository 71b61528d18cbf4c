package loss

// A database's client is judged by the statements in its files, whether or not git has them.

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const (
	sqlEndings       = ".sql .psql .pgsql .ddl .cql"
	statementEndings = sqlEndings + " .mysql .js .redis" // files with these further endings may also be settings
)

// ofStatements is what a part does with the statements in its files, and in those that they include.
func (e examiner) ofStatements(p agentcall.Part) (does effects.Set) {
	about := agentcall.About(p)
	disposable := func(word string) bool {
		return len(about.Dirs) == 1 && e.stock.place.Disposable(protect.Resolve(about.Dirs[0], word)[0])
	}
	given := func(input string) effects.Description {
		return effects.Describe(effects.Command{Words: p.Words, Input: input, Disposable: disposable})
	}
	bare := given("")
	if !bare.Statements {
		return 0
	}
	// Another file that is printed may hold a password, as in mysql -p"$(cat FILE)", which approvers must not see.
	printed := slices.DeleteFunc(slices.Clone(about.Printed), func(file string) bool { return !among(endingOf(file), sqlEndings) })
	inputs := slices.Concat(about.Inputs, printed)
	if len(inputs) > 0 && !slices.ContainsFunc(inputs, e.isText) { // statements that cannot be read may change anything
		does = effects.Deploy
	}
	files, seen := slices.Concat(about.Files, inputs), map[string]bool{}
	var runs []string
	for _, name := range bare.Runs {
		if name != "-" {
			runs = append(runs, resolved(name, about.Dirs)...)
		} else if !about.Embedded {
			runs = append(runs, about.Inputs...)
		}
	}
	for i := 0; i < len(files); i++ {
		file := files[i]
		if seen[file] || !e.isText(file) {
			continue
		}
		seen[file] = true
		// The run may also have written a password or settings, so a file of its own is listed only if it is run.
		listable := func(text string) bool {
			isRun := slices.Contains(runs, file) || given(text).Does != bare.Does
			return among(endingOf(file), statementEndings) || isRun && e.stock.owns(file)
		}
		found := given(e.script(file, listable))
		does |= found.Does
		for _, name := range found.Files {
			if !slices.Contains(bare.Files, name) { // psql's \ir starts at the directory of the file that has it
				included := resolved(name, slices.Concat(about.Dirs, []string{filepath.Dir(file)}))
				files, runs = append(files, included...), append(runs, included...)
			}
		}
	}
	return does
}

// endingOf is empty for a name such as .pgsql, which belongs to settings.
func endingOf(file string) string {
	return strings.ToLower(filepath.Ext(strings.TrimPrefix(filepath.Base(file), ".")))
}

// resolved lists the files that a name may mean in some directories.
func resolved(name string, dirs []string) (files []string) {
	for _, dir := range dirs {
		files = append(files, protect.Resolve(dir, name)...)
	}
	return files
}
