package agentcall

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// describer describes the parts of one call.
type describer struct {
	project  string
	place    *places.Project
	known    map[string]bool // see [describer.mayBeCommand]
	work     int             // that is left for the texts within parts
	examiner Examiner        // may be nil
	depth    int             // of those texts
	inner    []Part          // of the texts within the current part
}

// Examiner knows the files that a call's words only name. It is asked about each part in order, also within scripts
// and code. Its methods get that part as the last of those so far.
type Examiner interface {
	// Script returns the text of the files that the part runs, if that is to be judged.
	Script(parts []Part) string
	// Does corrects the part's own effects, and says whether it loses content. A tool's relative paths start in dir.
	Does(parts []Part, dir string) (does effects.Set, loses bool)
}

// Examined describes a copy of a call again, with an examiner.
func Examined(c Call, e Examiner) Call {
	c, line, hasLine := Line(c)
	c.Parts = slices.DeleteFunc(slices.Clone(c.Parts), func(p Part) bool { return p.about.Implied })
	c.examiner = e
	if c.describe(); hasLine {
		c.attach(Examined(line, e))
	}
	c.examiner = nil
	return c
}

// describe adds to each part what it does, and which files it opens.
func (c *Call) describe() {
	d := describer{project: c.Project, place: places.Of(c.Project), known: map[string]bool{}, work: maxTextWork}
	d.examiner = c.examiner
	for i := range c.Parts {
		d.part(*c, i)
	}
	c.describeFound(d.place)
	d.addImplied(c)
}

// part describes one of a call's parts, after those before it.
func (d *describer) part(c Call, index int) {
	p := &c.Parts[index]
	p.about.Files = p.Paths
	opened := p.Paths
	var more effects.Set
	switch {
	case c.Tool == Read, p.about.Kind == Read:
		p.about.Command.Does = effects.Read
		opened = c.describeRead(p, d.place)
	case c.Tool == Shell && p.about.Kind == "" && len(p.Words) > 0:
		opened = describeCommand(p, d.place)
		var stored string
		if d.examiner != nil {
			stored = d.examiner.Script(c.Parts[:index+1])
		}
		p.about.script = stored + p.about.script
		d.inner = nil
		if more = d.within(c.Parts, index); more&effects.Shared != 0 {
			p.about.Inner = d.inner
			p.about.ShellScript = p.about.script != "" && !isCode(p.Words[0], p.about.script) && d.work >= 0
		}
		p.about.once = stored != "" && more != 0
	case c.Tool != Shell:
		p.about.Command.Does = effects.OfTool(c.Tool, c.Arguments)
		opened = c.openedByTool(p)
	}
	does := &p.about.Command.Does
	if d.examiner != nil {
		var loses bool
		*does, loses = d.examiner.Does(c.Parts[:index+1], cmp.Or(c.dir, c.reading.dir))
		p.about.once = p.about.once || loses || more&effects.Destroy != 0
	}
	p.about.reads = *does == effects.Read && more == 0
	if slices.ContainsFunc(opened, d.place.Secret) || p.about.search.Prints(d.place.Secret) {
		more |= effects.Secrets
	}
	if more != 0 {
		*does = *does&^(effects.Read|effects.Plan) | more
	}
	if len(p.Words) > 1 && IsDeliberd(p.Words[0]) && p.Words[1] == "hook" { // it only judges the line that it is given
		*does &^= effects.Shared
	}
	SetDoes(p, *does)
}

// describeCommand returns the files whose content the command may read or change.
func describeCommand(p *Part, place *places.Project) (opened []string) {
	command := effects.Describe(effects.Command{
		Words: p.Words, Input: p.about.Input, Piped: p.about.Piped,
		Disposable: func(word string) bool { return p.disposable(word, place) },
		Exists: func(word string) bool {
			files := resolveAll(p.about.Dirs, []string{word})
			return slices.ContainsFunc(files, places.IsDir) || !strings.HasSuffix(word, "/") && slices.ContainsFunc(files, exists)
		},
	})
	named := resolveAll(p.about.Dirs, command.Files)
	var stored []string
	for _, dir := range gitDirs(p) {
		if places.InBare(dir) { // its config may name a program
			p.Opaque, p.about.onlyScratch, p.about.Literal = true, false, false
			command.Does &^= effects.Read
		}
		for _, name := range command.Stored {
			stored = append(stored, filepath.Join(cmp.Or(place.RootOf(dir), dir), name))
		}
	}
	p.about.Command = command
	p.about.Files = slices.Concat(p.about.Dirs, named, stored)
	if command.Search != nil || command.Follows {
		search := place.Search(queryOf(p, slices.Concat(named, stored)))
		p.about.Files = append(p.about.Files, search.Links()...)
		if command.Search != nil {
			p.about.search = search
		}
	}
	p.Paths = union(p.Paths, p.about.Files)
	if p.about.Wrapper || onlyNames(p.Words, command) {
		return nil
	}
	return slices.Concat(named, stored, asWritten(p.about.Dirs, command.Files))
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}

func resolveAll(dirs, names []string) (files []string) {
	for _, name := range names {
		for _, dir := range dirs {
			files = append(files, protect.Resolve(dir, name)...)
		}
	}
	return files
}

// union appends to some paths those of more that it lacks.
func union(paths, more []string) []string {
	has := map[string]bool{}
	for _, path := range paths {
		has[path] = true
	}
	for _, path := range more {
		if !has[path] {
			paths, has[path] = append(paths, path), true
		}
	}
	return paths
}

// disposable reports whether a word surely names something that can be deleted without loss.
func (p *Part) disposable(word string, place *places.Project) bool {
	if slices.Contains(p.about.scratch, word) {
		return true
	}
	unknown := func(i int) bool { return i >= len(p.Words) || strings.Contains(p.Words[i], word) }
	if word == "" || p.Opaque && !filepath.IsAbs(word) || slices.ContainsFunc(p.about.Unknown, unknown) {
		return false
	}
	files := resolveAll(p.about.Dirs, []string{word})
	return len(files) > 0 && !slices.ContainsFunc(files, func(file string) bool { return !place.Disposable(file) })
}

func isGit(words []string) bool { return protect.Fold(filepath.Base(words[0])) == "git" }

// gitDirs lists where a git command looks for its repository, after its options -C. Any other command has none.
func gitDirs(p *Part) []string {
	if !isGit(p.Words) {
		return nil
	}
	dirs := slices.Clone(p.about.Dirs)
	for rest := p.Words[1:]; len(rest) > 1 && strings.HasPrefix(rest[0], "-"); rest = rest[1:] {
		if rest[0] == "-C" {
			for i, dir := range dirs {
				dirs[i] = protect.Resolve(dir, rest[1])[0]
			}
		}
		if slices.Contains([]string{"-C", "-c", "--git-dir", "--work-tree", "--namespace", "--config-env"}, rest[0]) {
			rest = rest[1:]
		}
	}
	return dirs
}

// Mentions lists the words and paths of a call's parts. read has those of the parts that only read,
// unless another part may act on what they print, as in `ls FILE | xargs rm`.
func Mentions(c Call) (read, other []string) {
	passedOn := slices.ContainsFunc(c.Parts, func(p Part) bool {
		return !p.about.reads && !p.about.Wrapper && (p.Opaque || p.about.Piped)
	})
	for _, p := range c.Parts {
		if !passedOn && !p.Opaque && (p.about.reads && p.about.Environment == nil || p.about.Wrapper) {
			read = append(append(read, p.Words...), p.Paths...)
		} else {
			other = append(append(other, p.Words...), p.Paths...)
		}
	}
	return read, other
}
