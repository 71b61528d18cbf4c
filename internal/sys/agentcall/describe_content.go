package agentcall

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/places"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// This file tells the calls that reach a file's content from those that only name the file.

var (
	// naming has the programs that at most look at a file's name, size or times.
	naming = []string{
		"[", "[[", "basename", "cd", "df", "dirname", "du", "echo", "file", "ls", "mkdir", "printf", "pushd", "readlink",
		"realpath", "stat", "test", "touch", "tree", "wc", "which",
	}
	namingGit = []string{"check-attr", "check-ignore", "ls-files", "ls-tree", "rev-list", "rev-parse"}
	// namingTool matches the name of an MCP tool of that kind.
	namingTool = lazyregexp.New(`(?i):(list_?(dir|file)[a-z_]*|directory_?tree|get_?file_?info|stat)$`)
	// fileArgument matches the name of an argument that may be a relative path.
	fileArgument = lazyregexp.New(`(?i)(path|file|file_?name)s?$`)
	// gitContent matches an option with which git log or git status prints or searches content.
	gitContent = lazyregexp.New(`^-[a-zA-Z]*[pucvLSGUW]|^--(patch|cc|dd|unified|word-diff|color-words|verbose|.*diff-merges|binary)`)
)

// Prints reports whether a part searches through directories, and would print lines of a file that passes a test.
func Prints(p Part, test func(file string) bool) bool { return p.about.search.Prints(test) }

// onlyNames reports whether a command reaches the content of none of its files.
func onlyNames(words []string, command effects.Description) bool {
	name := filepath.Base(words[0])
	switch {
	case isGit(words) && len(command.Action) > 1:
		sub := command.Action[1]
		return slices.Contains(namingGit, sub) || sub == "rm" && slices.Contains(words, "--cached") ||
			(sub == "log" || sub == "status") && !slices.ContainsFunc(command.Rest, gitContent.MatchString)
	case name == "find", name == "fd":
		return command.Does == effects.Read && command.Action != nil
	case name == "rg":
		return slices.Contains(words, "--files") && command.Search == nil
	}
	return slices.Contains(naming, name)
}

// asWritten lists files by the names that a call has for them, since a link called .env is as secret
// as such a file. A name may follow = or @, as in `curl -F file=@.env`.
func asWritten(dirs, names []string) (files []string) {
	dir := string(filepath.Separator) // on another machine
	if len(dirs) > 0 {
		dir = dirs[0]
	}
	for _, name := range names {
		if strings.Contains(name, "://") {
			continue
		}
		if name = protect.Home(strings.Trim(name[strings.LastIndexAny(name, "=@")+1:], `"'`)); !filepath.IsAbs(name) {
			name = filepath.Join(dir, name)
		}
		files = append(files, filepath.Clean(name))
	}
	return files
}

// openedByTool lists the files whose content an edit, or a tool that is not known, may read or change.
func (c *Call) openedByTool(p *Part) []string {
	if c.Tool == Fetch || namingTool.MatchString(c.Tool) {
		return nil
	}
	var names []string
	for name, value := range c.Arguments {
		if c.Tool == Edit && name == "file_path" || p.about.Named && fileArgument.MatchString(name) {
			names = append(names, textsOf(value)...)
		}
	}
	return slices.Concat(p.Paths, asWritten([]string{c.reading.dir}, names))
}

// queryOf is what a command looks for below some files. Without a search, it only follows links.
func queryOf(p *Part, roots []string) places.Query {
	q := places.Query{Roots: roots, Hidden: true, Follow: p.about.Command.Follows, Tracked: isGit(p.Words)}
	if s := p.about.Command.Search; s != nil {
		q.Hidden, q.Ignored, q.Include = s.Hidden, s.Ignored, s.Include
		if p.about.Unknown == nil { // any such word may be the pattern
			q.Pattern = s.Pattern
		}
	}
	return q
}

// reading is how an agent's own tool treats the paths among its arguments.
type reading struct {
	dir   string        // in which relative paths start
	names bool          // it lists names, and prints no content
	query *places.Query // it prints lines of the files below a directory
}

// reading knows the agents' tools that list and search.
func (p Payload) reading() reading {
	r := reading{dir: protect.Resolve(p.Dir, cmp.Or(p.text("dir_path"), p.text("workdir"), "."))[0]}
	var globs []string
	for _, name := range []string{"glob", "include", "include_pattern", "includePattern", "paths"} {
		globs = append(globs, textsOf(p.Input[name])...)
	}
	switch p.Tool {
	case "Glob", "LS", "glob", "list_directory", "list_dir", "List", "file_search":
		r.names = true
	case "Grep", "grep", "rg", "grep_search", "search_file_content":
		r.query = &places.Query{
			Roots:   protect.Resolve(r.dir, cmp.Or(p.text("path"), ".")),
			Pattern: p.searchPattern(),
			Include: splitGlobs(globs),
			Hidden:  true,
			Ignored: p.Input["no_ignore"] == true || p.Input["includeIgnoredFiles"] == true,
			Tracked: p.Tool != "Grep", // without ripgrep, Gemini CLI uses git grep
		}
	case "read_many_files":
		r.query = &places.Query{Hidden: true, Ignored: p.Input["file_filtering_options"] != nil}
		for _, glob := range globs {
			fixed := glob
			if at := strings.IndexAny(glob, "*?[{("); at >= 0 {
				fixed = glob[:strings.LastIndex(glob[:at], "/")+1]
			} else {
				glob = "*"
			}
			if roots := protect.Resolve(r.dir, fixed); places.IsDir(roots[0]) {
				r.query.Roots, r.query.Include = append(r.query.Roots, roots...), append(r.query.Include, glob)
			}
		}
	}
	return r
}

// searchPattern matches at least the lines that a search tool prints. It is empty if that may be any.
func (p Payload) searchPattern() string {
	pattern := cmp.Or(p.text("pattern"), p.text("query"))
	if p.Input["fixed_strings"] == true || p.Input["isRegexp"] == false {
		pattern = regexp.QuoteMeta(pattern)
	}
	switch {
	case pattern == "", otherDialect.MatchString(pattern):
		return ""
	case p.Input["multiline"] == true:
		return "(?is)" + pattern
	case p.Tool == "Grep" && (p.Input["-i"] == nil || p.Input["-i"] == false):
		return pattern
	}
	return "(?i)" + pattern
}

// otherDialect matches what Go's regular expressions accept with another meaning than ripgrep's.
var otherDialect = lazyregexp.New(`\\[<>Az]|\\b\{|\[[^]]*(&&|--|~~|\[)`)

// splitGlobs adds the globs of each list, which Claude Code divides at spaces and commas.
func splitGlobs(lists []string) (globs []string) {
	for _, list := range lists {
		globs = append(globs, list)
		for glob := range strings.FieldsSeq(list) {
			if strings.Contains(glob, "{") {
				globs = append(globs, glob)
			} else {
				globs = append(globs, strings.Split(glob, ",")...)
			}
		}
	}
	return slices.DeleteFunc(slices.Compact(globs), func(glob string) bool { return glob == "" })
}

// describeRead returns the files whose content a tool that reads, or a redirection, may show.
func (c *Call) describeRead(p *Part, place *places.Project) []string {
	switch {
	case c.Tool != Read:
		return p.Paths
	case c.reading.names:
		return nil
	case c.reading.query == nil:
		return slices.Concat(p.Paths, asWritten([]string{c.reading.dir}, textsOf(c.Arguments["file_path"])))
	}
	if p == &c.Parts[0] {
		p.about.search = place.Search(*c.reading.query)
	}
	return slices.DeleteFunc(slices.Clone(p.Paths), func(path string) bool { return strings.ContainsAny(path, "*?{") })
}
