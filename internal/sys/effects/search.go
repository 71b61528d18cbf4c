package effects

import (
	"path"
	"slices"
	"strings"
)

const grepOptions = `-abcEFGhHiIlLnoPqrRsSUvwxzZ -ABemd= -C= -f< --regexp= --file< --include= --exclude= --exclude-dir=
	--exclude-from< --color? --colour? --context= --after-context= --before-context= --max-count= --binary-files=
	--directories= --recursive --dereference-recursive --line-number --ignore-case --invert-match --word-regexp
	--line-regexp --count --files-with-matches --files-without-match --only-matching --quiet --silent --no-messages
	--with-filename --no-filename --extended-regexp --fixed-strings --basic-regexp --perl-regexp --line-buffered --text
	--null --null-data --no-group-separator`

const rgOptions = `-0.abcFHiIlLnNopPqsSuUvwx -ABCdeEgjmMrtT= -f< --regexp= --file< --glob= --iglob= --type= --type-not=
	--after-context= --before-context= --context= --max-count= --max-depth= --max-columns= --max-filesize= --replace=
	--color= --colors= --sort= --sortr= --threads= --encoding= --engine= --context-separator= --ignore-file< --files
	--hidden --no-ignore --no-ignore-vcs --no-ignore-parent --no-ignore-dot --unrestricted --follow --line-number
	--no-line-number --ignore-case --smart-case --case-sensitive --fixed-strings --word-regexp --line-regexp
	--invert-match --count --count-matches --files-with-matches --files-without-match --only-matching --quiet
	--no-messages --with-filename --no-filename --heading --no-heading --column --vimgrep --json --stats --pcre2
	--multiline --multiline-dotall --text --null --trim --pretty --passthru --type-list --max-columns-preview
	--no-config --line-buffered --binary --crlf`

// takePattern returns a search's patterns, and leaves the other operands as its files.
func (c *call) takePattern() (patterns, paths []string) {
	patterns, paths = c.values("-e --regexp"), c.operands
	if len(patterns) == 0 && !c.has("-f --file --files --type-list") && len(paths) > 0 {
		patterns, paths = paths[:1], paths[1:]
	}
	if !c.refused { // else an unlisted option may have taken what looks like the pattern
		c.Files = slices.Concat(c.files, paths)
	}
	if c.refused || c.has("-f --file -v --invert-match --passthru --null-data --multiline") {
		patterns = nil
	}
	return patterns, paths
}

const onlyNames = "-l -c -q --files-with-matches --files-without-match --count --quiet"

func (c *call) grepDialect() dialect {
	chosen := map[string]dialect{"egrep": extended, "fgrep": fixed}[c.name]
	for _, o := range c.options {
		switch o.name {
		case "-G", "--basic-regexp":
			chosen = basic
		case "-E", "--extended-regexp":
			chosen = extended
		case "-F", "--fixed-strings":
			chosen = fixed
		case "-P", "--perl-regexp":
			chosen = perl
		}
	}
	return chosen
}

func readGrep(c *call) {
	patterns, paths := c.takePattern()
	for _, lines := range c.values("-C --context") { // older BSD versions take only an attached number
		c.refuseIf(strings.Trim(lines, "0123456789") != "")
	}
	if !c.has("-r -R --recursive --dereference-recursive -d --directories") {
		c.Follows = false
		return
	}
	if len(paths) == 0 {
		c.Files = append(c.Files, ".")
	}
	if c.has(onlyNames + " -L") {
		return
	}
	if c.has("-z") {
		patterns = nil
	}
	c.Search = &Search{Pattern: goPattern(patterns, c.grepDialect(), c.has("-i --ignore-case")), Hidden: true,
		Ignored: true}
	// If --exclude comes first, grep also reads the files that neither option names.
	first := slices.IndexFunc(c.options, func(o option) bool { return among(o.name, "--include --exclude --exclude-from") })
	if first >= 0 && c.options[first].name == "--include" {
		c.Search.Include = nameGlobs(c.values("--include"))
	}
}

// rgTypes has the most common of ripgrep's types.
const rgTypes = `go:*.go rust:*.rs py:*.{py,pyi} python:*.{py,pyi} js:*.{js,jsx,vue,cjs,mjs} ts:*.{ts,tsx,cts,mts}
	typescript:*.{ts,tsx,cts,mts} java:*.{java,jsp,jspx,properties} kotlin:*.{kt,kts} swift:*.swift`

func readRipgrep(c *call) {
	patterns, paths := c.takePattern()
	// With a pipe and no path, rg reads the pipe.
	if len(paths) == 0 && c.Piped && !c.has("--files") {
		return
	}
	if len(paths) == 0 {
		c.Files = append(c.Files, ".")
	}
	if c.has(onlyNames + " --files --count-matches --type-list") {
		return
	}
	language := perl
	if c.has("-F --fixed-strings") {
		language = fixed
	}
	if c.has("-U") {
		patterns = nil
	}
	globs := without(c.values("-g --glob --iglob"), "!*")
	loosened := len(c.values("-u --unrestricted"))
	// A glob outranks the rules for hidden and ignored files, and a type those for hidden ones.
	c.Search = &Search{
		Pattern: goPattern(patterns, language, c.has("-i -S --ignore-case --smart-case")),
		Hidden:  c.has("--hidden -. -t --type") || loosened > 1 || len(globs) > 0,
		Ignored: c.has("--no-ignore --no-ignore-vcs --no-ignore-parent --ignore-file") || loosened > 0 || len(globs) > 0,
	}
	for _, name := range c.values("-t --type") {
		glob := "*"
		for entry := range strings.FieldsSeq(rgTypes) {
			if rest, found := strings.CutPrefix(entry, name+":"); found {
				glob = rest
			}
		}
		globs = append(globs, glob)
	}
	if !c.has("--iglob") {
		c.Search.Include = nameGlobs(globs)
	}
}

// nameGlobs reduces globs to those for a file's name, without braces. It returns nil if any name may match.
func nameGlobs(globs []string) (names []string) {
	for _, glob := range globs {
		before, rest, braces := strings.Cut(glob, "{")
		choices, after, _ := strings.Cut(rest, "}")
		if strings.ContainsAny(choices+after, "{}") || strings.ContainsAny(glob, `[\`) || braces && len(glob) > maxName {
			return nil
		}
		for choice := range strings.SplitSeq(choices, ",") {
			name := path.Base(before + choice + after)
			if strings.Trim(name, "*") == "" {
				return nil
			}
			names = append(names, name)
		}
	}
	return names
}

const fdOptions = `-0aFgHiILlpsu1 -deEStc= --hidden --no-ignore --no-ignore-vcs --unrestricted --glob --fixed-strings
	--full-path --absolute-path --follow --ignore-case --case-sensitive --print0 --type= --extension= --exclude=
	--max-depth= --min-depth= --max-results= --size= --color= --changed-within= --changed-before= --search-path<`

func readFd(c *call) {
	if c.refused {
		at := slices.IndexFunc(c.args, func(word string) bool { return among(word, "-x -X --exec --exec-batch") })
		if c.Known = at < 0; at >= 0 && among(wordAt(c.args, at+1), "rm shred unlink") {
			c.Does = Destroy
		}
		return
	}
	if c.Files = slices.Concat(c.files, from(c.operands, 1)); len(c.Files) == 0 {
		c.Files = []string{"."}
	}
}
