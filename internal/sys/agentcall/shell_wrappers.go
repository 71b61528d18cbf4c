package agentcall

import (
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

// options is what comes before a command's operands.
type options struct {
	given   []option
	rest    []value
	strange bool // one is not listed or not exact, so the operands may begin elsewhere
}

type option struct {
	name string
	value
}

// readOptions reads options as getopt does, up to the first operand. The lists have those without and with a value.
func readOptions(args []value, flags, valued string) (o options) {
	for len(args) > 0 && len(args[0].text) > 1 && args[0].text[0] == '-' {
		word := args[0]
		args, o.strange = args[1:], o.strange || word.is != exact
		if word.text == "--" {
			break
		}
		name, attached, has := strings.Cut(word.text, "=")
		if word.text[1] != '-' && !listed(flags+" "+valued, word.text) { // joined letters
			letters := word.text[1:]
			for len(letters) > 1 && !listed(valued, "-"+letters[:1]) {
				o.strange = o.strange || !listed(flags, "-"+letters[:1])
				o.given, letters = append(o.given, option{name: "-" + letters[:1]}), letters[1:]
			}
			name, attached, has = "-"+letters[:1], letters[1:], len(letters) > 1
		}
		v := value{text: attached, is: word.is}
		if !listed(valued, name) {
			o.strange = o.strange || !listed(flags, name)
		} else if !has && len(args) > 0 {
			v, args, o.strange = args[0], args[1:], o.strange || args[0].splits
		}
		o.given = append(o.given, option{name, v})
	}
	o.rest = args
	return o
}

// get returns the last of some options.
func (o options) get(names string) (v value, ok bool) {
	for _, one := range o.given {
		if listed(names, one.name) {
			v, ok = one.value, true
		}
	}
	return v, ok
}

func (o options) has(names string) bool {
	_, ok := o.get(names)
	return ok
}

// operands returns the words after the first few operands.
func (o *options) operands(skip int) []value {
	skip = min(skip, len(o.rest))
	o.strange = o.strange || slices.ContainsFunc(o.rest[:skip], func(v value) bool { return v.splits })
	return o.rest[skip:]
}

// wrapping is a command that may run others.
type wrapping struct {
	line *line
	at   frame
	s    state
}

// run adds a wrapped program.
func (w wrapping) run(words []value, strange bool) {
	if w.s.unsure = w.s.unsure || strange; len(words) > 0 {
		w.line.program(words, w.at, w.s)
	}
}

// shell adds the commands of a script that a new shell of any kind runs.
func (w wrapping) shell(script value, strange bool) {
	w.s.unsure, w.at.posix, w.at.inFunction = w.s.unsure || strange, true, false
	w.line.script(script, w.at, w.s.child())
}

// systemDirs have the real timeout, env and bash. A program of such a name elsewhere may do anything.
const systemDirs = "/bin /usr/bin /usr/local/bin /opt/homebrew/bin"

// unwrap adds the commands that a command runs. Its own part has an index.
func (l *line) unwrap(own int, words []value, at frame, s state) {
	at.wrapped, at.pathsFrom = true, nil
	if at.depth++; at.depth > maxDepth {
		l.doubt(joined(words).text, at)
		return
	}
	w, name := wrapping{l, at, s}, filepath.Base(words[0].text)
	transparent, known := w.wrapper(name, words[1:])
	if !known {
		w.runner(name, words[1:])
	}
	genuine := name == words[0].text || listed(systemDirs, strings.TrimSuffix(words[0].text, "/"+name))
	l.parts[own].about.runs = len(l.parts) > own+1
	l.parts[own].about.Wrapper = transparent && genuine && len(l.parts) > own+1
}

// wrapper follows the commands that may do nothing but run another one, and reports whether this one does.
func (w wrapping) wrapper(name string, args []value) (transparent, known bool) {
	var o options
	skip := 0
	switch name {
	case "timeout", "gtimeout":
		o, skip = readOptions(args, "-v --verbose --foreground --preserve-status", "-k --kill-after -s --signal"), 1
	case "nice":
		o = readOptions(args, "-0 -1 -2 -3 -4 -5 -6 -7 -8 -9", "-n --adjustment")
	case "nohup", "exec":
		o = readOptions(args, "", "")
	case "time":
		o = readOptions(args, "-p -v -l -h --verbose --portability", "-f --format -o --output")
		w.run(o.rest, o.strange)
		return !o.strange && !o.has("-o --output"), true
	case "stdbuf":
		o = readOptions(args, "", "-i -o -e --input --output --error")
	case "caffeinate":
		o = readOptions(args, "-d -i -m -s -u", "-t -w")
	case "env":
		return w.env(args), true
	case "sh", "bash", "zsh", "dash", "ksh":
		return w.newShell(name, args), true
	default:
		return false, false
	}
	words := o.operands(skip)
	w.run(words, o.strange)
	return !o.strange, true
}

func (w wrapping) env(args []value) (transparent bool) {
	o := readOptions(args, "-i --ignore-environment", "-u --unset -C --chdir -S --split-string")
	if dir, ok := o.get("-C --chdir"); ok {
		w.s = w.s.moved(dir, false)
	}
	if script, ok := o.get("-S --split-string"); ok {
		w.shell(joined(append([]value{script}, o.rest...)), true)
		return false
	}
	if len(o.rest) > 0 && o.rest[0].text == "-" {
		o.rest, o.given = o.rest[1:], append(o.given, option{name: "-i"})
	}
	if o.has("-i --ignore-environment -u --unset") {
		w.s = w.s.with("HOME", value{is: produced})
		w.s.environment = possibleSettings(w.s.environment, nil)
	}
	words := w.assignments(o.rest)
	w.run(words, o.strange)
	return !o.strange && len(words) > 0
}

// assignments exports the leading words of the form NAME=VALUE, and returns the others.
func (w *wrapping) assignments(words []value) []value {
	for ; len(words) > 0 && strings.Contains(words[0].text, "="); words = words[1:] {
		name, text, _ := strings.Cut(words[0].text, "=")
		w.s = w.line.exportFor(name, value{text: text, is: words[0].is}, w.at, w.s)
		w.s.unsure = w.s.unsure || words[0].splits || !syntax.ValidName(name)
	}
	return words
}

// shellOption matches an option of a shell that does not change how it reads a script.
var shellOption = lazyregexp.New(`^(-[celsuvx]*o?|--login|--noprofile|--norc)$`)

// newShell follows sh -c SCRIPT, sh FILE, and a shell that reads its script from standard input.
func (w wrapping) newShell(name string, args []value) (transparent bool) {
	letters, strange := "", name == "ksh"
	for len(args) > 0 && strings.IndexAny(args[0].text, "-+") == 0 {
		word := args[0].text
		if args = args[1:]; word == "--" || word == "-" {
			break
		} else if listed("--version --help -n", word) && !strings.Contains(joined(args).text, "+") {
			return false // it runs nothing
		}
		if strange = strange || !shellOption.MatchString(word); !strings.HasPrefix(word, "--") {
			letters += word
		}
		valued := !strings.HasPrefix(word, "--") && strings.ContainsAny(word, "oO") || listed("--rcfile --init-file", word)
		if valued && len(args) > 0 {
			args, strange = args[1:], strange || !harmlessSet.MatchString(" -o "+args[0].text)
		}
	}
	s, at := w.s.child(), w.at
	s.unsure, at.posix, at.inFunction, at.fed = s.unsure || strange, name != "bash" && name != "zsh", false, false
	switch {
	case strings.Contains(letters, "c"):
		if len(args) > 0 {
			s = s.withArguments(args[min(2, len(args)):])
			if len(args) > 1 { // as in find -exec sh -c 'cp a "$0"' {}
				s.hints = s.hints.with("0", w.s.hints.patterns(args[1])...)
			}
			w.line.script(args[0], at, s)
		}
		return !strange
	case len(args) > 0 && !strings.Contains(letters, "s"):
		w.scriptFile(args, false)
	case at.input != nil:
		script := *at.input
		if at.shared {
			script.is = max(script.is, produced)
		}
		at.input, at.heredoc, at.piped, at.fed = nil, false, false, true
		w.line.script(script, at, s.withArguments(args))
		return !strange
	case at.file != nil:
		w.scriptFile(append([]value{*at.file}, args...), false)
	default: // it runs whatever it is given
		w.line.doubt("", at)
	}
	return false
}

// scriptFile adds a script as if it were run by its path.
func (w wrapping) scriptFile(words []value, strange bool) {
	if len(words) == 0 || words[0].text == "-" {
		return
	}
	if words = slices.Clone(words); !strings.Contains(words[0].text, "/") {
		words[0].text = "./" + words[0].text
	}
	w.run(words, strange || listed("/dev/stdin /dev/fd/*", words[0].text))
}

// inSameShell follows eval, command and builtin, whose commands can change the shell.
func (l *line) inSameShell(words []value, at frame, s state) outcome {
	own, name := len(l.parts), words[0].text
	o := readOptions(words[1:], "-p -v -V", "")
	if !l.add(words, at, s) || len(words) == 1 || name != "eval" && (o.has("-v -V") || len(o.rest) == 0) {
		return either(s)
	}
	at.wrapped, at.pathsFrom = true, nil
	if at.depth++; at.depth > maxDepth {
		l.doubt(joined(words).text, at)
		return either(s.confused())
	}
	var out outcome
	if s.unsure = s.unsure || o.strange || name == "eval" && len(o.given) > 0; name == "eval" {
		out = l.evaluated(joined(o.rest), at, s)
	} else { // in zsh, command runs a program even if there is such a builtin
		out = l.command(o.rest, at, s).or(either(s))
	}
	l.parts[own].about.Wrapper = len(l.parts) > own+1
	return out
}
