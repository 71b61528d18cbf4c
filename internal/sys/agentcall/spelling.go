package agentcall

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/sys/effects"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

const (
	maxLookups = 64 // words of one part that are looked up in the file system
	maxSources = 8  // commands before a pipe whose words count as its content
)

// Spelling has the places in a part of a shell line where a command may stand.
type Spelling struct {
	// Own has the words of the part's command. It is empty if the part is no command.
	Own []string
	// Further has the words within its arguments, if those may be a command or code.
	Further []string
	// Input has the words of the text that it may run as code.
	Input []string

	dirs  []string
	files map[string][]string
}

// Spell reads a part of a call.
func Spell(c Call, index int) *Spelling {
	p := c.Parts[index]
	s := &Spelling{dirs: p.about.Dirs, files: map[string][]string{}}
	if p.about.Kind != "" || len(p.Words) == 0 {
		return s
	}
	if len(s.dirs) == 0 { // a line that cannot be parsed
		s.Further, s.dirs = wordsIn(p.Words...), []string{c.Project}
		return s
	}
	s.Own = p.Words
	command := p.about.Command
	runsCode := command.Action == nil || Interpreter(p.Words[0])
	if p.about.Wrapper || command.Does == effects.Read || command.Known && !runsCode {
		return s
	}
	s.Further, s.Input = wordsIn(p.Words[1:]...), wordsIn(p.about.Input)
	for i := index; runsCode && i > max(0, index-maxSources) && c.Parts[i].about.Piped; i-- {
		from := c.Parts[i-1]
		s.Input = append(append(s.Input, wordsIn(from.Words...)...), wordsIn(from.about.Input)...)
	}
	return s
}

// Interpreter reports whether a program runs the script that an argument names.
func Interpreter(program string) bool {
	name := filepath.Base(program)
	return interpreter.MatchString(name) ||
		slices.Contains([]string{"sh", "bash", "dash", "ksh", "zsh", "source", "."}, name)
}

// wordsIn splits texts at spaces, and at the punctuation that surrounds a command in a shell line or in code.
func wordsIn(texts ...string) (words []string) {
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(";&|()<>[]'\"`", r) }
	for _, text := range texts {
		for word := range strings.FieldsFuncSeq(strings.ReplaceAll(text, `\n`, " "), separates) {
			if word = strings.Trim(word, `,\`); word != "" {
				words = append(words, word)
			}
		}
	}
	return words
}

// Files lists the files that a word of the part may name as a script, with links and without.
func (s *Spelling) Files(word string) (files []string) {
	if known, ok := s.files[word]; ok {
		return known
	}
	path, lookUp := protect.Home(word), len(s.files) < maxLookups
	for _, dir := range s.dirs {
		file := filepath.Join(dir, path)
		if filepath.IsAbs(path) {
			file = filepath.Clean(path)
		}
		if !strings.ContainsAny(path, "/.") && !(lookUp && isFile(file)) {
			continue
		}
		if files = append(files, file); lookUp {
			files = append(files, protect.Resolve(dir, path)[0])
		}
	}
	if files = slices.Compact(files); lookUp {
		s.files[word] = files
	}
	return files
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}
