package agentcall

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// wildcards make a word a glob. The last two do so in zsh with the option extendedglob.
const wildcards = "*?[^#"

const maxName = 255 // bytes of a file's name

// glob lists the words that a pattern becomes. One that matches nothing stays as it is: bash passes
// it on, and zsh does not run the command. It reports false if the shells may find different files.
func (l *line) glob(c chars, s state) (names []string, ok bool) {
	text := c.String()
	if c.index(wildcards) < 0 || text == "[" {
		return []string{text}, true
	} else if len(s.dirs) != 1 || s.lost && !filepath.IsAbs(text) {
		return nil, false
	}
	names = []string{""}
	for rest, more := c, true; more; {
		end := slices.IndexFunc(rest, func(c char) bool { return c.b == '/' })
		segment, slash := rest, ""
		if more = end >= 0; more {
			segment, rest, slash = rest[:end], rest[end+1:], "/"
		}
		var found []string
		for _, parent := range names {
			matches, ok := l.match(segment, within(s.dirs[0], parent))
			if !ok || len(found)+len(matches) > maxWords {
				return nil, false
			}
			for _, name := range matches {
				found = append(found, parent+name+slash)
			}
		}
		names = found
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		_, err := os.Lstat(within(s.dirs[0], name))
		return err != nil
	})
	if len(names) == 0 {
		return []string{text}, true
	}
	slices.Sort(names)
	return names, l.spend(len(names)*stepWork) && !strings.Contains(text, "//")
}

// within joins paths without resolving "..", which the operating system does after links.
func within(dir, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return dir + "/" + path
}

// match lists the names in a directory that one segment of a pattern may stand for.
func (l *line) match(segment chars, dir string) (names []string, ok bool) {
	text, first := segment.String(), segment.index(wildcards+"~")
	if first < 0 {
		return []string{text}, true
	}
	entries, err := os.ReadDir(dir)
	if !l.spend(stepWork + len(entries)*(1+len(text)/stepWork)) {
		return nil, false
	} else if err != nil {
		return nil, true
	}
	all := []string{".", ".."} // bash before 5.2 matches them
	for _, entry := range entries {
		all = append(all, entry.Name())
	}
	// Whatever the segment means, a name that it matches begins with this prefix.
	prefix := text[:first]
	if segment.bareAt(first, "#") {
		prefix = strings.ToValidUTF8(prefix[:max(0, first-1)], "")
	}
	pattern, counts := globPattern(segment)
	for _, name := range all {
		switch {
		case !strings.HasPrefix(name, prefix), name[0] == '.' && text[0] != '.' && pattern != nil:
		case pattern == nil, counts && strings.ContainsFunc(name, func(r rune) bool { return r > unicode.MaxASCII }):
			return nil, false
		case !pattern.MatchString(name):
		case name == "." || name == "..":
			return nil, false
		default:
			names = append(names, name)
		}
	}
	return names, true
}

// plainSet matches the inside of [ and ] where it depends on neither the shell nor the locale.
var plainSet = lazyregexp.New(`^!?(\d-\d|[\w.,+@])+$`)

// globPattern is nil unless the shells agree on a segment. counts says that it matches single
// characters, whose length depends on the locale.
func globPattern(segment chars) (pattern *regexp.Regexp, counts bool) {
	if len(segment) > maxName || segment.index("^#~") >= 0 || strings.Contains(segment.String(), "**") {
		return nil, false
	}
	source := ""
	for {
		i := segment.index("*?[")
		if i < 0 {
			break
		}
		source += regexp.QuoteMeta(segment[:i].String())
		switch b := segment[i].b; b {
		case '*':
			source += ".*"
		case '?':
			source, counts = source+".", true
		default:
			set := segment[i+1 : i+1+max(0, segment[i+1:].index("]"))]
			if !plainSet.MatchString(set.String()) || slices.ContainsFunc(set, func(c char) bool { return !c.bare }) {
				return nil, false
			}
			source, counts, i = source+"["+strings.Replace(set.String(), "!", "^", 1)+"]", true, i+len(set)+1
		}
		segment = segment[i+1:]
	}
	source += regexp.QuoteMeta(segment.String())
	pattern, _ = regexp.Compile("(?s)^" + source + "$") // nil for a range such as [9-0]
	return pattern, counts
}

// numberRange matches the inside of {1..9}. The shells differ in other sequences.
var numberRange = lazyregexp.New(`^(0|[1-9]\d{0,5})\.\.(0|[1-9]\d{0,5})$`)

// braces expands {a,b} and {1..9}, and keeps {} and @{u}. It refuses what is nested or unbalanced.
func (l *line) braces(c chars) (all []chars, ok bool) {
	for all = []chars{nil}; ; {
		open, items := c.index("{}"), []chars{nil}
		end := open + 1 + c[open+1:].index("{}")
		if open < 0 {
			open, end = len(c), len(c)-1
		} else if !c.bareAt(open, "{") || end == open || !c.bareAt(end, "}") {
			return nil, false
		} else if items = alternativesIn(c[open : end+1]); items == nil {
			return nil, false
		}
		if len(items) == 1 && open < len(c) && c[end+1:].index(",") >= 0 && c[end+1:].index("}") >= 0 {
			return nil, false // bash may pair this opening brace with a later closing one
		}
		var longer []chars
		for _, before := range all {
			for _, item := range items {
				if !l.spend(1+len(before)+open) || len(longer) == maxWords {
					return nil, false
				}
				longer = append(longer, slices.Concat(before, c[:open], item))
			}
		}
		if all, c = longer, c[end+1:]; len(c) == 0 {
			return all, true
		}
	}
}

func alternativesIn(braced chars) (items []chars) {
	inside := braced[1 : len(braced)-1]
	if inside.index(",") >= 0 && (!strings.Contains(inside.String(), "..") || inside.index("/") >= 0) {
		for i := inside.index(","); i >= 0; i = inside.index(",") {
			items, inside = append(items, inside[:i]), inside[i+1:]
		}
		return append(items, inside)
	} else if !strings.Contains(inside.String(), "..") {
		return []chars{braced}
	}
	m := numberRange.FindStringSubmatch(inside.String())
	if m == nil || slices.ContainsFunc(inside, func(c char) bool { return !c.bare }) {
		return nil
	}
	from, _ := strconv.Atoi(m[1]) // they are short numbers
	to, _ := strconv.Atoi(m[2])
	for n := from; n <= to && to > from && to-from < maxWords; n++ {
		items = append(items, charsOf(strconv.Itoa(n), false))
	}
	return items
}
