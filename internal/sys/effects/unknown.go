package effects

import (
	"path"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
	"github.com/deliberd/deliberd/internal/sys/forge"
)

// The bounds of the search for a command among another's arguments.
const (
	maxLevel  = 3
	maxBefore = 16 // words before it
)

var plainWord = lazyregexp.New(`^[a-z][a-z0-9]*([-_:][a-z0-9]+)*$`)

// describeUnknown judges a program by its name, by its subcommands, and by a known command among its arguments.
func (c *call) describeUnknown() {
	c.arguments = parse("* --message= --title= --body= --description= --prompt=", c.args)
	c.Files = slices.Concat(c.files, c.operands)
	script := among(path.Ext(c.name), ".sh .bash .zsh .py .rb .pl .js .mjs .cjs .ts .php .ps1")
	if !c.has("--help --dry-run") || script {
		if c.Does = ofTask(path.Base(c.Words[0])); script {
			c.Does = ofScript(c.Words[0])
		}
		for _, word := range c.sure[:min(2, len(c.sure))] {
			if !plainWord.MatchString(word) || among(word, harmlessVerbs) {
				break
			}
			c.Does |= ofTask(word)
		}
	}
	first := wordAt(c.operands, 0)
	switch {
	case c.has("-c -e --eval --command --exec"), first == "eval":
	case among(first, "run exec x"):
		c.runsCommand(1)
	case isKnown(first) && !among(first, ordinaryWords):
		c.runsCommand(0)
	case plainWord.MatchString(first):
		c.act(1)
	case script:
		c.act(0)
	}
	if among(first, "pr mr issue") { // a client of some forge
		c.Does |= c.inner(append([]string{"gh"}, c.args...)).Does & Risky
	}
	c.Does |= c.inner(forge.AsGH(c.name, c.args)).Does & Shared
	if !among(first, harmlessVerbs) || among(first, "run") {
		c.Does |= c.hidden(c.args)
	}
	if !script && c.asksHelp() {
		c.Class = &Class{Help, []string{c.spelling()}, c.args}
	}
}

// asksHelp reports whether an installed program gets only subcommands and --help. The program may ignore that
// option, so no subcommand may be named as a risky one or run a further command.
func (c *call) asksHelp() bool {
	n := len(c.args) - 1
	if n < 0 || !among(c.args[n], "--help --version") || !installed(c.Words[0]) || ofTask(c.name) != 0 {
		return false
	}
	return !slices.ContainsFunc(c.args[:n], func(word string) bool {
		return !plainWord.MatchString(word) || ofTask(word) != 0 || among(word, "run exec x eval") || isKnown(word)
	})
}

// ordinaryWords are programs whose names are more often subcommands or directories.
const ordinaryWords = `env set export declare test type file diff find date sort tree stat . source task service
	security pass help info open code wait exit break continue return read cd pushd popd kill typeset`

func isKnown(word string) bool {
	name := programName(word)
	return word != "" && (readerNamed(name) != nil || programNamed(name) != nil)
}

// inner describes a command that this one runs.
func (c *call) inner(words []string) Description {
	if c.level >= maxLevel || len(words) == 0 {
		return Description{}
	}
	command := c.Command
	command.Words = words
	inner := describe(call{Command: command, level: c.level + 1, plain: c.plain})
	c.Statements = c.Statements || inner.Statements // it inherits the input
	c.Runs = slices.Concat(c.Runs, inner.Runs)
	return inner
}

// hidden has the risky effects of the first known commands among words.
func (c *call) hidden(words []string) (does Set) {
	tries := 0
	for i, word := range words[:min(len(words), maxBefore)] {
		if strings.Contains(word, " ") && among(wordAt(words, i-1), "-c -lc -ec") {
			return does&Risky | c.hiddenInLine(word)
		}
		if isKnown(word) && !among(word, ordinaryWords) {
			does |= c.inner(words[i:]).Does
			if tries++; tries == 2 { // the first may be the name of a container
				break
			}
		}
	}
	return does & Risky
}

// hiddenInLine has the risky effects of a line for a shell behind an unknown program.
// It splits the line roughly, without regard to quotes.
func (c *call) hiddenInLine(line string) (does Set) {
	line = strings.NewReplacer(`"`, "", "'", "").Replace(line)
	commands := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(";&|\n", r) })
	for _, command := range commands[:min(len(commands), maxBefore)] {
		words := strings.Fields(command)
		for len(words) > 1 && (words[0] == "sudo" || strings.Contains(words[0], "=")) {
			words = words[1:]
		}
		does |= c.inner(words).Does
	}
	return does & Risky
}

// runsCommand describes a command whose first n operands a further command follows.
func (c *call) runsCommand(n int) {
	c.Known = false
	if c.act(n); n >= len(c.operands) {
		c.Action = nil
		return
	}
	words := c.args[c.at[n]:]
	if strings.Contains(words[0], " ") {
		c.Does, c.Action = c.Does|c.hiddenInLine(words[0]), nil
		return
	}
	d := c.inner(words)
	c.Does, c.Unusual = c.Does|d.Does&Risky, d.Unusual
	if c.dashes > n && (!d.Known || strings.Contains(words[0], "@")) { // as in mise exec node@22 -- npm publish
		c.Does |= c.inner(c.operands[c.dashes:]).Does & Risky
	} else if !d.Known {
		c.Does |= c.hidden(words[1:])
	}
	if d.Action == nil && !d.Known && len(words) == 1 {
		d.Action = words
	}
	if c.Action == nil || d.Action == nil || c.unlisted < c.at[n] {
		c.Action = nil
		return
	}
	c.Action = append(c.Action, d.Action...)
	c.Rest = slices.Concat(c.Rest[:c.at[n]-n], d.Rest)
}
