package effects

import (
	"path"
	"slices"
	"strings"
)

// arguments is a command's words, split into options and operands.
type arguments struct {
	options  []option
	operands []string
	at       []int    // the index of each operand among the words
	sure     []string // the operands that cannot be the value of an unlisted option
	dashes   int      // the number of operands before --, or -1
	files    []string // the values of options that may name files
	late     []string // the values after the first operand, which BSD's tools take for files
	unlisted int      // the index of the first option that the syntax lacks, or the number of words
	refused  bool     // an option is forbidden, or is unlisted in a syntax without *
}

type option struct {
	name, value string
	listed      bool
}

// The marks that end an option in a syntax.
const (
	flag      = ' ' // (no mark) takes no value
	text      = '=' // takes a value that names no file
	file      = '<' // takes a value that may name a file
	attached  = '?' // takes a value only in the same word
	forbidden = '!' // writes, or runs a program
)

// A syntax lists options with their marks, such as "-abc -n= --file< --output!". -abc stands for three
// options. There are also three modes: * accepts unlisted options, + ends the options at the first
// operand, and ~ reads -name as --name.
type syntax map[string]byte

func syntaxOf(list string) syntax {
	s := syntax{}
	for entry := range strings.FieldsSeq(list) {
		mark := byte(flag)
		if last := entry[len(entry)-1]; strings.IndexByte("=<?!", last) >= 0 {
			entry, mark = entry[:len(entry)-1], last
		}
		if len(entry) < 2 || entry[1] == '-' {
			s[entry] = mark
			continue
		}
		for _, letter := range entry[1:] {
			s["-"+string(letter)] = mark
		}
	}
	return s
}

// parse splits words as getopt_long does.
func parse(list string, words []string) arguments {
	s := syntaxOf(list)
	a := arguments{dashes: -1, unlisted: len(words)}
	ended, doubtful := false, false
	for i := 0; i < len(words); i++ {
		switch word := words[i]; {
		case ended || len(word) < 2 || word[0] != '-':
			a.operands, a.at = append(a.operands, word), append(a.at, i)
			if !doubtful {
				a.sure = append(a.sure, word)
			}
			ended, doubtful = ended || s["+"] != 0, false
		case word == "--":
			ended, doubtful, a.dashes = true, false, len(a.operands)
		default:
			i += a.readOption(s, words, i)
			doubtful = !a.options[len(a.options)-1].listed && !strings.Contains(word, "=")
		}
	}
	// An unlisted option may take -- for its value, and a listed one may take no value in some subcommand.
	for _, word := range words {
		if name, _, _ := strings.Cut(word, "="); s.forbids(name) {
			a.refused = true
		}
	}
	return a
}

// readOption reads the options in words[i], and returns how many further words it took.
func (a *arguments) readOption(s syntax, words []string, i int) int {
	word := words[i]
	if word[1] != '-' && s["~"] != 0 {
		word = "-" + word
	}
	if word[1] == '-' {
		name, value, given := strings.Cut(word, "=")
		return a.add(s, option{name: name, value: value}, given, words, i)
	}
	for at := 1; at < len(word); at++ {
		name := "-" + word[at:at+1]
		if mark := s[name]; mark == text || mark == file || mark == attached {
			return a.add(s, option{name: name, value: word[at+1:]}, at+1 < len(word), words, i)
		}
		if at > maxLetters {
			a.refused = true
			break
		}
		a.add(s, option{name: name}, false, words, i)
	}
	return 0
}

// maxLetters bounds the short options in one word.
const maxLetters = 64

func (a *arguments) add(s syntax, o option, given bool, words []string, i int) (taken int) {
	mark := s[o.name]
	if mark == 0 && len(o.name) == 2 && '0' <= o.name[1] && o.name[1] <= '9' {
		mark = flag // as in head -20
	}
	if o.listed = mark != 0; !o.listed {
		a.unlisted = min(a.unlisted, i)
		a.refused = a.refused || s["*"] == 0
	}
	a.refused = a.refused || mark == forbidden
	if (mark == text || mark == file) && !given && i+1 < len(words) {
		o.value, taken = words[i+1], 1
		if mark == text && len(a.operands) > 0 {
			a.late = append(a.late, o.value)
		}
	}
	if o.value != "" && (mark == file || mark == forbidden || mark == 0) {
		a.files = append(a.files, o.value)
	}
	a.options = append(a.options, o)
	return taken
}

// forbids reports whether a name is that of a forbidden long option, or its abbreviation.
func (s syntax) forbids(name string) bool {
	if mark, listed := s[name]; listed || !strings.HasPrefix(name, "--") {
		return mark == forbidden
	}
	for long, mark := range s {
		if mark == forbidden && shortens(name, long) {
			return true
		}
	}
	return false
}

func shortens(name, long string) bool { return len(name) > 2 && strings.HasPrefix(long, name) }

// values has the value of each use of the named options, also of an abbreviated one.
func (a arguments) values(names string) (found []string) {
	list := strings.FieldsFunc(names, isSeparator)
	for _, o := range a.options {
		means := func(name string) bool { return o.name == name || !o.listed && shortens(o.name, name) }
		if slices.ContainsFunc(list, means) {
			found = append(found, o.value)
		}
	}
	return found
}

func (a arguments) has(names string) bool { return len(a.values(names)) > 0 }

// last is the value of the last use of the named options.
func (a arguments) last(names string) string {
	values := a.values(names)
	return wordAt(values, len(values)-1)
}

func wordAt(words []string, i int) string {
	if i < 0 || i >= len(words) {
		return ""
	}
	return words[i]
}

func from(words []string, i int) []string { return words[min(i, len(words)):] }

func isSeparator(r rune) bool { return r == ' ' || r == '|' || r == '\n' || r == '\t' }

// among reports whether a word is in a list that spaces or bars separate. An entry may have a *.
func among(word, list string) bool {
	for entry := range strings.FieldsFuncSeq(list, isSeparator) {
		if entry == word || entry == "*" {
			return true
		}
		if strings.Contains(entry, "*") {
			if matched, _ := path.Match(entry, strings.ReplaceAll(word, "/", "_")); matched {
				return true
			}
		}
	}
	return false
}

func without(words []string, list string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return among(word, list) })
}

func anyAmong(words []string, list string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return among(word, list) })
}
