package agentcall

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/protect"
)

// This file keeps what a line tells of values that are not followed exactly: its arrays, the files that it
// writes, and the names that mktemp gives it.

const maxArrays = 8 // values of one array that are remembered

// rememberArray notes a value that an array may have.
func (l *line) rememberArray(a *syntax.Assign, at frame, s state) {
	var elements []*syntax.Word
	for _, element := range a.Array.Elems {
		if element.Value != nil {
			elements = append(elements, element.Value)
		}
	}
	words, all := l.expansions(elements, at, s)[0].words, l.arrays[a.Name.Value]
	if !a.Append || len(all) == 0 {
		all = append(all, words)
	} else {
		for _, before := range all {
			all = append(all, slices.Concat(before[:min(len(before), maxWords)], words))
		}
	}
	l.arrays[a.Name.Value] = all[max(0, len(all)-maxArrays):]
}

// hintElements gives an array that has just been assigned the patterns of its elements.
func (l *line) hintElements(a *syntax.Assign, s state) state {
	if all := l.arrays[a.Name.Value]; a.Array != nil && len(all) > 0 {
		s.hints = s.hints.with(a.Name.Value, s.hints.patterns(all[len(all)-1]...)...)
	}
	return s
}

// guessWrapped adds the call of a function as that of an unknown program, if the function has run a command that is
// not known. That command may be among the call's arguments. The function's parts start at the first.
func (l *line) guessWrapped(first int, words []value, at frame, s state) {
	unknown := func(p Part) bool { return slices.Contains(p.about.Unknown, 0) }
	at.wrapped = true
	if end := len(l.parts); len(words) > 1 && slices.ContainsFunc(l.parts[first:], unknown) && l.add(words, at, s.confused()) {
		guess := l.parts[end]
		l.parts = slices.Insert(l.parts[:end], first, guess) // the function's last part says what a pipe gets
	}
}

var wholeArray = lazyregexp.New(`^"?\$\{(\w+)\[[@*]\]\}"?$`)

// withArrays adds the commands that a call becomes with the values that the line has given to its arrays.
// They are opaque, and come besides the call's own part, so they can only make more rules apply.
func (l *line) withArrays(n *syntax.CallExpr, at frame, s state) {
	if len(l.arrays) == 0 {
		return
	}
	at.wrapped, at.pathsFrom = true, nil
	for round := range maxArrays {
		var words []value
		fresh := false
		for _, word := range n.Args {
			if m := wholeArray.FindStringSubmatch(at.source(word)); m != nil && l.arrays[m[1]] != nil {
				all := l.arrays[m[1]]
				words, fresh = append(words, all[min(round, len(all)-1)]...), fresh || round < len(all)
			} else {
				words = append(words, l.expansions([]*syntax.Word{word}, at, s)[0].words...)
			}
		}
		if !fresh {
			return
		} else if len(words) > 0 {
			l.program(words, at, s.confused())
		}
	}
}

// rememberWritten notes the text that cat, tee, echo or printf writes to files. The parts are those of its statement.
func (l *line) rememberWritten(parts []Part, at frame) {
	if len(parts) == 0 || len(parts[len(parts)-1].Words) == 0 {
		return
	}
	var text string
	var files []string
	switch command := parts[len(parts)-1]; command.Words[0] {
	case "tee":
		files = resolveAll(command.about.Dirs, command.Words[1:])
		fallthrough
	case "cat":
		if at.input != nil {
			text = at.input.text
		}
	case "echo", "printf":
		text = printedBy(command.Words)
	}
	if command := parts[len(parts)-1]; len(parts) == 2 && parts[0].about.Redirect == ">" && !command.Opaque {
		if slices.Equal(command.Words, []string{"cat"}) && !command.about.Piped {
			parts[0].about.Content = text
		} else if all := strings.Join(command.Words, " "); all == "echo "+text && !strings.ContainsAny(all, "$`\\") {
			parts[0].about.Content = text + "\n"
		}
	}
	for _, p := range parts {
		if p.about.Kind == Edit {
			files = append(files, p.Paths...)
		}
	}
	for _, file := range files {
		if text != "" && l.spend(len(l.written[file])+len(text)) {
			l.written[file] += strings.TrimSuffix(text, "\n") + "\n"
		}
	}
}

// printedBy is roughly the output of echo or printf.
func printedBy(words []string) string {
	args, separator := words[1:], " "
	if len(args) > 0 && listed("-e -n --", args[0]) {
		args = args[1:]
	}
	if words[0] == "printf" {
		separator = "\n"
	}
	return strings.ReplaceAll(strings.Join(args, separator), `\n`, "\n")
}

// writtenTo returns what the line has written to the script that a word names.
func (l *line) writtenTo(word value, dirs []string) string {
	if len(l.written) == 0 || word.is == exact && !strings.Contains(word.text, "/") {
		return ""
	}
	for _, dir := range dirs {
		if text := l.written[protect.Resolve(dir, word.path())[0]]; text != "" {
			return text
		}
	}
	return ""
}

var (
	// makesScratch matches the uses of mktemp that create something new in the directory for scratch files. If mktemp
	// fails, the word is only the ending, which names no file that matters.
	makesScratch = lazyregexp.New(`^"?\$\(mktemp` +
		`( +(-[dq]+|--directory|--suffix=[\w.-]+|-d?t +\w[\w.-]*|/tmp/\w[\w.-]*XXX))* *\)(\.(md|txt|json|log|html|csv))?"?$`)
	wholeVariable = lazyregexp.New(`^("?)\$(?:(\w+)|\{(\w+)\})"?$`)
)

// fromMktemp reports whether a word is the name of a new scratch file, or else empty.
func (s state) fromMktemp(source string) bool {
	_, moved := s.variables["TMPDIR"]
	return strings.Contains(source, "mktemp") && makesScratch.MatchString(source) &&
		!moved && !s.redefined() && s.functions["mktemp"] == nil && !strings.ContainsAny(os.TempDir(), " \t\n*?[")
}

// scratchVariable returns the value of a word that is nothing but a variable with a name from mktemp.
func (s state) scratchVariable(source string) (v value, ok bool) {
	if !strings.Contains(start(source), "$") || s.doubtful() {
		return v, false
	}
	m := wholeVariable.FindStringSubmatch(source)
	if m == nil {
		return v, false
	}
	v = s.lookup(m[2] + m[3])
	v.splits = m[1] == ""
	return v, v.scratch
}

// atExit is what is known when a trap runs. A name from mktemp lasts if the script sets its variable only once.
func (s state) atExit(script string) state {
	return s.without(func(name string) bool {
		if !s.variables[name].scratch {
			return name != "HOME"
		}
		bare := 0
		for word := range strings.FieldsFuncSeq(strings.ReplaceAll(script, "${", "$"), endsName) {
			if word == name {
				bare++
			}
		}
		return bare != 1
	})
}

// endsName keeps an option or a path in one piece, so that mktemp -d does not count as setting d.
func endsName(r rune) bool {
	return !strings.ContainsRune("$_-/.", r) && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z')
}

// quotedVariable matches a variable that is a whole word of a script, once the shell has put its value there.
var quotedVariable = lazyregexp.New(` (\$\w+|\$\{\w+\}|'\$\w+'|'\$\{\w+\}')( |;|$)`)

// withScratchVariables makes a script exact if only names from mktemp are unknown in it, as in trap "rm -r $T" EXIT.
// They stay variables, so the state must be the one in which the script runs.
func (s state) withScratchVariables(script value) value {
	if script.is != produced || !strings.Contains(script.text, "$") {
		return script
	}
	unknown := strings.Count(script.text, "$") + strings.Count(script.text, "`")
	text := quotedVariable.ReplaceAllStringFunc(script.text, func(word string) string {
		if _, ok := s.scratchVariable(strings.Trim(word, " ;'")); ok {
			unknown--
		}
		return strings.ReplaceAll(word, "'", `"`)
	})
	if unknown > 0 {
		return script
	}
	return value{text: text}
}

// path is the file that a value names. For a name from mktemp, it is one that stands for it.
func (v value) path() string {
	if v.scratch {
		return filepath.Join(os.TempDir(), "mktemp."+strings.TrimLeft(v.text, "./$"))
	}
	return v.text
}
