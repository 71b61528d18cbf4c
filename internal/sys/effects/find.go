package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// The words of find's expressions that change nothing, by what follows them.
const (
	findFlags = `-a -and -ls -prune -quit -empty -true -false -depth -xdev -mount
		-readable -writable -executable -nouser -nogroup -daystart -noleaf`
	findTexts = `-path -ipath -wholename -iwholename -regex -iregex -regextype -lname -ilname -type -xtype
		-maxdepth -mindepth -size -perm -user -group -uid -gid -links -inum -mtime -mmin -atime -amin -ctime -cmin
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
	c.Found = &Found{Roots: slices.Clone(c.Files)}
	e := expression{call: c, words: words}
	names := e.alternatives(nil)
	for len(e.words) > 0 { // after a parenthesis too many
		names = e.alternatives(nil)
	}
	if len(e.acted) > 0 {
		names = anyOf(e.acted)
	}
	c.Found.Names = names
	c.Found.Disposable = !c.Follows && (c.disposable(c.Found.Roots...) || c.disposableByName(c.Found))
	if e.deletes && !c.Found.Disposable {
		c.Does |= Destroy
	}
}

// expression follows find's expression. Its lists of globs say which names a file can have at some point in it,
// and nil stands for any name.
type expression struct {
	call    *call
	words   []string   // the rest
	acted   [][]string // the names at each action
	deletes bool
}

func (e *expression) next() string {
	word := wordAt(e.words, 0)
	e.words = from(e.words, 1)
	return word
}

// alternatives reads up to a closing parenthesis, and returns the names of the files that pass.
func (e *expression) alternatives(given []string) []string {
	var branches [][]string
	names := given
	for len(e.words) > 0 {
		word := e.next()
		if word == ")" {
			break
		}
		if among(word, "-o -or ,") {
			branches, names = append(branches, names), given
		} else {
			names = e.primary(word, names)
		}
	}
	return anyOf(append(branches, names))
}

// primary reads one test or action, and returns the names of the files that pass it.
func (e *expression) primary(word string, names []string) []string {
	switch {
	case word == "(":
		return e.alternatives(names)
	case among(word, "! -not"):
		e.primary(e.next(), names)
	case among(word, "-name -iname"):
		return []string{e.next()}
	case among(word, findFlags):
	case among(word, findTexts):
		e.next()
	case among(word, findFiles):
		e.call.Files = append(e.call.Files, e.next())
	case word == "-follow":
		e.call.Follows = true
	case among(word, "-print -print0 -printf"):
		if e.acted = append(e.acted, names); word == "-printf" {
			e.next()
		}
	case among(word, "-exec -execdir"):
		for last := ""; len(e.words) > 0; {
			if word = e.next(); word == ";" || word == "+" && last == "{}" {
				break
			}
			last = word
		}
		e.acted, e.call.Action = append(e.acted, names), nil
	case word == "-delete":
		e.acted, e.deletes, e.call.refused = append(e.acted, names), true, true
	default:
		e.acted, e.call.Files, e.call.refused = append(e.acted, nil), append(e.call.Files, word), true
	}
	return names
}

// maxGlobs bounds a list of names.
const maxGlobs = 64

func anyOf(lists [][]string) (names []string) {
	for _, list := range lists {
		if names = append(names, list...); list == nil || len(names) > maxGlobs {
			return nil
		}
	}
	return names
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
