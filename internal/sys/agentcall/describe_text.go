package agentcall

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/effects"
)

// This file finds the effects of the commands within a part's texts: what the parser has given up on, code,
// the quoted arguments of an unknown program, and a script that the line has written.

const (
	maxTextDepth = 3 // of texts within texts
	// maxTextWork bounds the names that are looked up and the words that are described, in all texts of a call.
	// What is left then may do anything.
	maxTextWork = 20_000
)

// within has the risky effects of the texts that a part may run.
func (d *describer) within(parts []Part, index int) (does effects.Set) {
	p := parts[index]
	if d.depth >= maxTextDepth {
		return 0
	}
	d.depth++
	defer func() { d.depth-- }()
	if p.about.text != "" {
		return d.ofUnparsed(p.about.text, p)
	}
	if script := p.about.script; isCode(p.Words[0], script) {
		does = d.ofCode(script, p)
	} else {
		does = d.ofLine(script, p)
	}
	if p.about.runs { // the parts after it say what
		return does
	}
	arguments, inputs := runnable(parts, index)
	for _, text := range slices.Concat(arguments, inputs) {
		does |= d.ofCode(text, p)
	}
	if listed(otherShells, filepath.Base(p.Words[0])) {
		return does | d.ofLine(strings.Join(inputs, "\n"), p) | d.ofQuoted(arguments, p)
	} else if !p.about.Command.Known {
		return does | d.ofQuoted(withoutText(p), p)
	}
	return does
}

// otherShells run the commands in their input, and the parser does not follow them.
const otherShells = "fish pwsh powershell nu csh tcsh su at batch"

var (
	codeFile    = lazyregexp.New(`\.(py|[cm]?[jt]s|rb|pl|php)$`)
	codeShebang = lazyregexp.New(`^#!.*(python|node|bun|deno|ruby|perl|php)`)
	optionName  = lazyregexp.New(`^--[\w-]+=`)
	assignment  = lazyregexp.New(`^\w+\+?=`)
	// redirection matches an operator with its file, after [roughCommands] has split at spaces.
	redirection = lazyregexp.New(`^\d?[<>]+`)
)

func isCode(file, text string) bool {
	return text != "" && (codeFile.MatchString(file) || codeShebang.MatchString(text))
}

// ofQuoted has the risky effects of the arguments that are shell lines.
func (d *describer) ofQuoted(arguments []string, around Part) (does effects.Set) {
	for _, text := range arguments {
		text = optionName.ReplaceAllString(text, "")
		if words := strings.Fields(text); len(words) > 1 && d.mayBeCommand(withoutPrefixes(words)) {
			does |= d.ofLine(text, around)
		}
	}
	return does
}

// ofLine has the risky effects of a shell line that a part may run.
func (d *describer) ofLine(text string, around Part) effects.Set {
	if text == "" {
		return 0
	} else if !d.spend(1 + len(text)/stepWork) {
		return effects.Risky
	}
	l := newLine()
	l.whole(text, d.stateAround(around))
	return d.ofParts(l.parts)
}

// ofUnparsed has the risky effects of all that looks like a command in a text.
func (d *describer) ofUnparsed(text string, around Part) (does effects.Set) {
	seen := map[string]bool{}
	for command := range roughCommands(text) {
		if !seen[command] {
			seen[command] = true
			does |= d.ofWords(withoutRedirections(strings.Fields(command)), around)
		}
	}
	return does
}

// ofWords has the risky effects of some words, if they look like a command.
func (d *describer) ofWords(words []string, around Part) effects.Set {
	if d.work < 0 {
		return effects.Risky
	} else if words = withoutPrefixes(words); !d.mayBeCommand(words) {
		return 0
	}
	l := newLine()
	l.program(exactly(words[:min(len(words), maxWords)]...), frame{}, d.stateAround(around))
	return d.ofParts(l.parts)
}

func (d *describer) ofParts(parts []Part) (does effects.Set) {
	c, earlier := Call{Tool: Shell, Parts: parts}, d.inner
	for i, p := range parts {
		if !d.spend(1 + len(p.Words)) {
			return effects.Risky
		}
		d.part(c, i)
	}
	c.describeFound(d.place)
	d.inner = append(earlier, parts...)
	for _, p := range parts {
		does |= Does(p)
	}
	return does & effects.Risky
}

func (d *describer) spend(work int) bool {
	d.work -= work
	return d.work >= 0
}

// stateAround is where the commands within a part start.
func (d *describer) stateAround(p Part) state {
	s := startIn(d.project)
	if s.lost = p.Opaque; len(p.about.Dirs) > 0 {
		s.dirs = p.about.Dirs
	} else if p.about.text == "" || d.project == "" {
		s.dirs = nil
	}
	return s
}

// proseWords follow a program's name in a sentence, as in "make the release".
const proseWords = "a an the this that these it is are was and or to of for in with sure"

// mayBeCommand reports whether words begin with a known program or with the path of a script.
func (d *describer) mayBeCommand(words []string) bool {
	if len(words) == 0 || len(words) > 1 && listed(proseWords, words[1]) {
		return false
	}
	name := words[0]
	if _, asked := d.known[name]; !asked && d.spend(1) {
		d.known[name] = KnownProgram(name) || strings.HasPrefix(name, "./") || strings.HasSuffix(name, ".sh")
	}
	return d.known[name]
}

// KnownProgram reports whether the list of effects has a program of this name.
func KnownProgram(name string) bool {
	return effects.Describe(effects.Command{Words: []string{name}}).Known
}

// withoutPrefixes drops the keywords and assignments before a command.
func withoutPrefixes(words []string) []string {
	for len(words) > 0 && (listed("if then elif else while until do ! {", words[0]) || assignment.MatchString(words[0])) {
		words = words[1:]
	}
	return words
}

// withoutRedirections drops the redirections of output. The file of an input stays, as an argument.
func withoutRedirections(words []string) (kept []string) {
	for i := 0; i < len(words); i++ {
		switch operator := redirection.FindString(words[i]); {
		case operator == "":
			kept = append(kept, words[i])
		case operator == words[i] && strings.Contains(operator, ">"):
			i++
		case operator == "<" && words[i] != "<":
			kept = append(kept, words[i][1:])
		}
	}
	return kept
}

// roughCommands splits a text wherever a command may end. It drops quotes, since they may not be paired.
func roughCommands(text string) func(yield func(string) bool) {
	text = strings.NewReplacer("\\\n", "", `"`, "", "'", "", ">&", ">").Replace(text)
	return strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(";&|\n()`", r) })
}
