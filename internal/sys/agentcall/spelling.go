package agentcall

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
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
	// Arguments has the words within its arguments, without those that are only text or patterns.
	Arguments []string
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
	arguments, inputs := runnable(c.Parts, index)
	s.Own, s.Arguments = p.Words, strings.Fields(strings.Join(withoutText(p), " "))
	s.Further, s.Input = wordsIn(arguments...), wordsIn(append(inputs, p.about.script)...)
	return s
}

// runnable returns those arguments and inputs of a command that may be a further command or code.
func runnable(parts []Part, index int) (arguments, inputs []string) {
	p := parts[index]
	command := p.about.Command
	runsCode := command.Action == nil || Interpreter(p.Words[0])
	if p.about.Wrapper || command.Does == effects.Read || command.Known && !runsCode {
		return nil, nil
	}
	inputs = []string{p.about.Input}
	for i := index; runsCode && i > max(0, index-maxSources) && parts[i].about.Piped; i-- {
		from := parts[i-1]
		if len(from.Words) > 0 && listed("echo printf", from.Words[0]) {
			inputs = append(inputs, printedBy(from.Words))
		} else {
			inputs = append(inputs, strings.Join(from.Words, " "), from.about.Input)
		}
	}
	return p.Words[1:], inputs
}

// textOptions take a message or a pattern in any program.
const textOptions = "--message --title --body --description --notes --prompt --grep"

// withoutText returns a command's arguments, but for its messages and patterns.
func withoutText(p Part) (kept []string) {
	command, name, options := p.about.Command, filepath.Base(p.Words[0]), textOptions
	var action string
	if len(command.Action) > 1 {
		action = command.Action[1]
	}
	searches := listed("grep egrep fgrep rg sed awk jq", name) || name == "git" && action == "grep" ||
		listed("find fd", name) && command.Does == effects.Read
	switch {
	case p.about.Wrapper, listed("echo printf which type man", name):
		return nil
	case searches:
		options += " -e --regexp"
	case name == "git" && listed("commit tag merge stash notes", action):
		options += " -m -am -qm -sm"
	case name == "git" && action == "log":
		options += " -S -G"
	case listed("gh glab", name) && listed("pr mr issue release", action):
		options += " -t -b"
	}
	ended := false
	for i, word := range p.Words[1:] {
		option, _, joined := strings.Cut(word, "=")
		isOption := strings.HasPrefix(word, "-") && !ended
		isText := listed(options, p.Words[i]) || joined && listed(options, option) ||
			searches && !isOption && !slices.Contains(command.Files, word)
		if ended = ended || word == "--"; !isText {
			kept = append(kept, word)
		}
	}
	return kept
}

// Interpreter reports whether a program runs the script that an argument names.
func Interpreter(program string) bool {
	name := filepath.Base(program)
	return interpreter.MatchString(name) ||
		slices.Contains([]string{"sh", "bash", "dash", "ksh", "zsh", "source", "."}, name)
}

// plainOption matches an interpreter's option that is too short to have code or a module's name attached.
var plainOption = lazyregexp.New(`^(-[a-zA-Z]{1,3}|--[\w-]+(=\w+)?)$`)

// RunsInputs reports whether a part is an interpreter whose script is in [Details.Inputs]. It is false for a shell
// with a redirection, whose script is a part of its own.
func RunsInputs(p Part) bool {
	if p.about.Inputs == nil || len(p.Words) == 0 {
		return false
	}
	rest := slices.DeleteFunc(slices.Clone(p.Words[1:]), plainOption.MatchString)
	if len(rest) > 0 && rest[0] != "-" {
		return false
	}
	shellRuns := p.about.Piped && Interpreter(p.Words[0]) && !slices.Contains(p.Words, "-n") // -n only checks the syntax
	return shellRuns || interpreter.MatchString(filepath.Base(p.Words[0]))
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
