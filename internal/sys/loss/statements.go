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

// ofStatements is what the last part does with the statements in its files, and in those that they include.
func (e examiner) ofStatements(parts []agentcall.Part) (does effects.Set) {
	p := parts[len(parts)-1]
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
	inputs := slices.Concat(inputsOf(parts), printed)
	if len(inputs) > 0 && !slices.ContainsFunc(inputs, e.isText) { // statements that cannot be read may change anything
		does = effects.Deploy
	}
	files, seen := slices.Concat(about.Files, inputs), map[string]bool{}
	for i := 0; i < len(files); i++ {
		file := files[i]
		if seen[file] || !e.isText(file) {
			continue
		}
		seen[file] = true
		text := startOf(file, maxScript)
		found := given(text)
		// The run may also have written a password or settings, so its files are listed only if they have statements.
		acts := found.Does != bare.Does || len(found.Files) > len(bare.Files) || effects.ChangesDatabase(text)
		e.script(file, among(endingOf(file), statementEndings) || acts && e.stock.owns(file))
		does |= found.Does
		for _, name := range found.Files {
			if !slices.Contains(bare.Files, name) {
				files = append(files, includedAs(name, file, about.Dirs)...)
			}
		}
	}
	return does
}

// endingOf is empty for a name such as .pgsql, which belongs to settings.
func endingOf(file string) string {
	return strings.ToLower(filepath.Ext(strings.TrimPrefix(filepath.Base(file), ".")))
}

// includedAs lists the files that a name in a file of statements may mean. psql's \ir starts at that file's directory.
func includedAs(name, includer string, dirs []string) (files []string) {
	for _, dir := range append(slices.Clone(dirs), filepath.Dir(includer)) {
		files = append(files, protect.Resolve(dir, name)...)
	}
	return files
}
