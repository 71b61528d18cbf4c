package effects

import (
	"slices"
	"strconv"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The words of find's expressions that change nothing, by what follows them.
const (
	findFlags = `-a -and -ls -prune -quit -true -false -depth -xdev -mount
		-readable -writable -executable -nouser -nogroup -daystart -noleaf`
	findTexts = `-path -ipath -wholename -iwholename -regex -iregex -regextype -lname -ilname -xtype
		-mindepth -size -perm -user -group -uid -gid -links -inum -mtime -mmin -atime -amin -ctime -cmin
		-newermt -newerct -newerat`
	findFiles = "-newer -anewer -cnewer -samefile"
)

// readFind does not judge the command after -exec, which the caller describes by itself.
func readFind(c *call) {
	words := c.args
	c.Files, c.refused = nil, false
	for ; len(words) > 0 && among(words[0], "-H -L -P -E -x -s"); words = words[1:] {
		c.Follows = c.Follows || words[0] == "-L"
	}
	for ; len(words) > 0 && !strings.HasPrefix(words[0], "-") && !among(words[0], "( !"); words = words[1:] {
		c.Files = append(c.Files, words[0])
	}
	if len(c.Files) == 0 {
		c.Files = []string{"."}
	}
	c.Found = &Found{Roots: slices.Clone(c.Files), MaxDepth: -1}
	e := expression{call: c, words: words}
	passed := e.alternatives(Selection{})
	for len(e.words) > 0 { // after a parenthesis too many
		passed = e.alternatives(Selection{})
	}
	if len(e.acted) > 0 {
		passed = anyOf(e.acted)
	}
	if c.Follows { // a link may be a shorter way to a file
		c.Found.MaxDepth = -1
	}
	c.Found.Selection = passed
	c.Found.Disposable = !c.Follows && (c.disposable(c.Found.Roots...) || c.disposableByName(c.Found))
	if e.deletes && !c.Found.Disposable {
		c.Does |= Destroy
	}
}

// expression follows find's expression. Each [Selection] says what is known of a file at some point in it.
type expression struct {
	call    *call
	words   []string    // the rest
	acted   []Selection // at each action
	deletes bool
}

func (e *expression) next() string {
	word := wordAt(e.words, 0)
	e.words = from(e.words, 1)
	return word
}

// alternatives reads up to a closing parenthesis, and returns what is known of the files that pass.
func (e *expression) alternatives(given Selection) Selection {
	var branches []Selection
	files := given
	for len(e.words) > 0 {
		word := e.next()
		if word == ")" {
			break
		}
		if among(word, "-o -or ,") {
			branches, files = append(branches, files), given
		} else {
			files = e.primary(word, files)
		}
	}
	return anyOf(append(branches, files))
}

// primary reads one test or action, and returns what is known of the files that pass it.
func (e *expression) primary(word string, files Selection) Selection {
	switch {
	case word == "(":
		return e.alternatives(files)
	case among(word, "! -not"):
		e.primary(e.next(), files)
	case among(word, "-name -iname"):
		files.Names = []string{e.next()}
	case word == "-type":
		files.Directories = e.next() == "d"
	case word == "-empty":
		files.Empty = true
	case word == "-maxdepth": // it holds for the whole expression
		depth, err := strconv.Atoi(e.next())
		if e.call.Found.MaxDepth = depth; err != nil {
			e.call.Found.MaxDepth = -1
		}
	case among(word, findFlags):
	case among(word, findTexts):
		e.next()
	case among(word, findFiles):
		e.call.Files = append(e.call.Files, e.next())
	case word == "-follow":
		e.call.Follows = true
	case among(word, "-print -print0 -printf"):
		if e.acted = append(e.acted, files); word == "-printf" {
			e.next()
		}
	case among(word, "-exec -execdir"):
		for last := ""; len(e.words) > 0; {
			if word = e.next(); word == ";" || word == "+" && last == "{}" {
				break
			}
			last = word
		}
		e.acted, e.call.Action = append(e.acted, files), nil
	case word == "-delete":
		e.acted, e.deletes, e.call.refused = append(e.acted, files), true, true
	default:
		e.acted, e.call.Files, e.call.refused = append(e.acted, Selection{}), append(e.call.Files, word), true
	}
	return files
}

// maxGlobs bounds a list of names.
const maxGlobs = 64

// anyOf is what is known of a file that is in at least one of some selections.
func anyOf(selections []Selection) Selection {
	all := Selection{Directories: true, Empty: true}
	named := true
	for _, one := range selections {
		all.Directories = all.Directories && one.Directories
		all.Empty = all.Empty && one.Empty
		all.Names = append(all.Names, one.Names...)
		if named = named && one.Names != nil && len(all.Names) <= maxGlobs; !named {
			all.Names = nil
		}
	}
	return all
}

var nameOrEnding = lazyregexp.New(`^(\*\.)?[\w.-]+$`)

// disposableByName asks about a file of each name among sources, where its name alone can make it disposable.
func (c *call) disposableByName(found *Found) bool {
	if len(found.Roots) > maxGlobs {
		return false
	}
	for _, root := range found.Roots {
		for _, glob := range found.Names {
			file := root + "/src/" + strings.Replace(glob, "*", "x", 1)
			if !nameOrEnding.MatchString(glob) || !c.disposable(file) || c.disposable(root+"/src/x") {
				return false
			}
		}
	}
	return len(found.Names) > 0
}
